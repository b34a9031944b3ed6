import { writeFileSync } from "node:fs";
import path from "node:path";
import type { JobEvents, QueryProfile } from "@tutti/runtime";
import { scratchFolder } from "@tutti/testkit";
import { describe, expect, test, vi } from "vitest";
import {
  col,
  concat,
  createContext,
  lit,
  struct,
  sum,
  t,
  udf,
  type Context,
  type QueryProgress,
} from "../../../src/index.ts";
import { stream } from "../../../src/streaming/index.ts";

const file = path.join(scratchFolder(), "orders.csv");
writeFileSync(
  file,
  `id,home town,qty\n${Array.from({ length: 600 }, (_, id) => `${id},town ${id % 6},${id % 3}\n`).join("")}`,
);

const shout = udf([t.string], t.string, function shouted(text) {
  return text.toUpperCase();
});

function totalsOf(tutti: Context) {
  const weights = tutti.createDataFrame([0n, 1n, 2n].map((qty) => ({ qty, wéight: Number(qty) })));
  return tutti.read
    .csv(file)
    .filter(col("home town").ne("town 0"))
    .withColumn("loud", shout(col("home town")))
    .join(weights.filter(col("wéight").ge(0)), "qty")
    .groupBy("loud")
    .agg(sum(col("wéight")).as("total"));
}

const staged = { partitionedPlans: "always", partitionCount: 2 } as const;

describe.each([
  ["as a whole", {}, /^ +in the driver$/m],
  ["in stages", staged, /^ +stage \d, \d tasks?$/m],
])("a query that runs %s", (_, options, heading) => {
  test("has a profile in the user's names, with the rows of its operators and functions", async () => {
    await using tutti = createContext(options);
    const profile = (await totalsOf(tutti).explain({ analyze: true })).split("== Profile ==")[1];
    expect(profile).toMatch(heading);
    expect(profile).toMatch(/^ *600 +[\d.]+ +Scan csv \[.*orders\.csv\]/m);
    expect(profile).toMatch(/^ *500 +[\d.]+ +Filter \(home town != 'town 0'\)/m);
    expect(profile).toMatch(/Compute loud = shouted\(home town\)/);
    expect(profile).toMatch(/Aggregate by loud: sum\(wéight\)/);
    expect(profile).toMatch(/functions\n *500 +[\d.]+ +shouted\n/);
    expect(profile?.replaceAll(file, "")).not.toMatch(/\b[cv]\d+(?:\b|_)|tutti_|#\d/);
  });

  test("reports the same profile to a listener, and has the same rows", async () => {
    await using tutti = createContext(options);
    const totals = totalsOf(tutti).orderBy("loud");
    const plain = await totals.collect();
    let last: QueryProfile | undefined;
    tutti.events.on("queryProfiled", (event) => (last = event));
    expect(await totals.collect()).toEqual(plain);
    expect(last?.functions).toMatchObject([{ name: "shouted", rowCount: 500 }]);
    expect(last?.plan).toContainEqual(
      expect.objectContaining({ text: expect.stringMatching(/^Scan csv/) as string, rowCount: 600 }),
    );
  });
});

test("a union has the rows of its inputs, and each scan of a file has its own columns", async () => {
  await using tutti = createContext();
  const orders = tutti.read.csv(file);
  const both = orders
    .select("id")
    .union(orders.select(col("qty").as("id")))
    .agg(sum(col("id")));
  const profile = (await both.explain({ analyze: true })).split("== Profile ==")[1];
  expect(profile).toMatch(/^ *1,200 +[\d.]+ +Union$/m);
  expect(profile).toMatch(/\] \(id\b[^]*\] \((?:id, )?qty/);
  expect(profile).not.toMatch(/Execute|tutti:/);
});

test("a profile masks logins, and a query runs without one if no directory can hold it", async () => {
  await using tutti = createContext();
  const address = lit(`https://reports:${"secret".repeat(20)}@example.org/`);
  const frame = tutti.rangeFrame(3).select(concat(address, col("id").cast("string")).as("url"));
  expect((await frame.explain({ analyze: true })).split("== Profile ==")[1]).not.toContain("secret");
  vi.stubEnv("TMPDIR", path.join(file, "below a file"));
  tutti.events.on("queryProfiled", () => undefined);
  expect(await frame.collect()).toHaveLength(3);
});

test("an error of onProgress fails its query", async () => {
  await using tutti = createContext();
  const onProgress = (): never => {
    throw new Error("no terminal");
  };
  const endless = tutti.rangeFrame(1e13).agg(sum(col("id").mod(7)));
  await expect(endless.collect({ onProgress })).rejects.toThrow("onProgress has failed: no terminal");
});

test("a failed query keeps its plan, and the stack of its function", async () => {
  await using tutti = createContext();
  const events: object[] = [];
  tutti.events.on("queryProfiled", (event) => events.push(event)).on("queryFinished", (event) => events.push(event));
  const check = udf([t.long], t.long, function checked() {
    // oxlint-disable-next-line typescript/only-throw-error
    throw { status: 503 };
  });
  await expect(
    tutti
      .rangeFrame(3)
      .select(check(col("id")).as("id"))
      .collect(),
  ).rejects.toThrow("{ status: 503 }");
  expect(events.slice(-2)).toMatchObject([
    { plan: [{ depth: 0 }, { text: "Project checked(id) as id" }, { text: "Range 0 to 3 by 1" }] },
    { outcome: "failed" },
  ]);
});

test("the job of a loop over rows has the loop's line, and its stages name their files and joins", async () => {
  await using tutti = createContext({ ...staged, broadcastBytesMax: 0 });
  const jobs: JobEvents["jobStarted"][0][] = [];
  tutti.events.on("jobStarted", (job) => jobs.push(job)).on("queryStarted", () => undefined);
  for await (const _ of totalsOf(tutti));
  expect(jobs[0]?.label).toMatch(/^toLocalIterator at profiles\.test\.ts:\d+$/);
  expect(jobs[0]?.stages.map(({ label }) => label)).toEqual(
    expect.arrayContaining(["scan orders.csv → shuffle", "join → aggregate → shuffle"]),
  );
});

test("a query in stages reports the share of its tasks, and no rows", async () => {
  await using tutti = createContext({ ...staged, partitionCount: 4 });
  const reports: QueryProgress[] = [];
  const slow = udf([t.long], t.long, (id) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 210);
    return id;
  });
  await tutti
    .rangeFrame(4)
    .select(slow(col("id")))
    .collect({ onProgress: (report) => reports.push(report) });
  const shares = reports.map(({ share }) => share);
  expect(shares).toEqual(shares.toSorted((a, b) => a - b));
  expect(reports).toContainEqual({
    share: expect.toSatisfy((share) => share > 0 && share < 1) as number,
    rowsDone: 0,
    rowsTotal: 0,
  });
});

test("the tasks of an RDD count the rows that they read", async () => {
  await using tutti = createContext();
  const counts: number[][] = [[], []];
  tutti.events.on("taskStarted", () => undefined);
  tutti.events.on("taskFinished", ({ stage, inputRowCount = NaN }) => counts[stage]?.push(inputRowCount));
  await tutti
    .range(100, { partitionCount: 2 })
    .map((id) => ["guest", id] as const)
    .groupByKey({ partitionCount: 2 })
    .count();
  expect(counts.map((one) => one.toSorted((a, b) => a - b))).toEqual([
    [50, 50],
    [0, 100],
  ]);
});

describe("in a notebook", () => {
  const display = (frame: object) =>
    (Reflect.get(frame, Symbol.for("Jupyter.display")) as () => Promise<Record<string, string>>).call(frame);

  test("a frame shows its first rows and its types, and its text stays text", async () => {
    await using tutti = createContext();
    const frame = tutti.createDataFrame(Array.from({ length: 21 }, (_, n) => ({ "<i>": n ? "<script>&" : null, n })));
    const { "text/html": html = "", "text/plain": text } = await display(frame);
    expect(html.match(/<tr>/g)).toHaveLength(21);
    expect(html).toContain("&#60;i&#62;<br><small>string</small>");
    expect(html).toContain(">&#60;script&#62;&#38;</td>");
    expect(html).toContain("<i>NULL</i>");
    expect(text).toMatch(/\| <script>& \|.*only the first 20 rows$/s);
  });

  test("a stream shows its columns, and does not wait for rows", async () => {
    await using tutti = createContext();
    const clicks = stream(tutti)
      .schema(struct({ page: t.string }))
      .json(path.dirname(file));
    expect((await display(clicks))["text/html"]).toMatch(/page<br>.*start it with writeTo/);
  });
});
