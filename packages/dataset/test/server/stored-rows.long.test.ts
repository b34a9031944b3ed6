import { execFile } from "node:child_process";
import { readdir } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { afterAll, describe, expect, test } from "vitest";
import { startMembers } from "../../../runtime/test/cluster/member-processes.ts";
import { createContext, decimal, interval, struct, t, timestamp } from "../../src/index.ts";
import { openWithFolder } from "../open-with-folder.ts";
import { packageFolder } from "../rdd/on-workers.ts";

const { tutti: plain, directory } = await openWithFolder();
const cluster = await startMembers({ masterCount: 1, sessionTimeoutMs: 8000, cwd: packageFolder });
afterAll(() => cluster.close());

const schema = struct({
  id: t.int,
  text: t.string,
  ratio: t.double.nullable(),
  price: t.decimal(30, 2),
  at: t.timestamp,
  span: t.interval,
  nested: t.array(t.struct({ span: t.interval })),
});
/** Of four partitions, only the second is too large for the heap. */
const rows = Array.from({ length: 400 }, (_, id) => ({
  id,
  text: "é".repeat(id >= 100 && id < 200 ? 200_000 : 1),
  ratio: [NaN, null, -Infinity, 0.1][id % 4] ?? null,
  price: decimal(`-${id}.05`),
  at: timestamp(BigInt(id) - 7n),
  span: interval({ months: -id, days: 3, seconds: -0.000001 }),
  nested: [{ span: interval({ hours: 1000 * id }) }],
}));
const withoutText = rows.map(({ text: _, ...others }) => others);

describe.each([
  ["in process", {}],
  ["on threads", { threads: 2, partitionedPlans: "always" }],
  ["on workers", { executor: cluster.executor, ownsExecutor: false }],
] as const)("rows that leave the heap %s", (name, options) => {
  const spillDirectory = path.join(directory, name);
  const tutti = createContext({ ...options, spillDirectory });
  afterAll(async () => {
    await tutti.close();
    expect(await readdir(spillDirectory)).toEqual([]);
  });

  test("keep their values and their order through toDF, mapBatches, mapAsync, a cache and a sort, and are computed once", async () => {
    const calls = tutti.accumulator(0);
    const frame = tutti
      .parallelize(rows, { partitionCount: 4 })
      .map((row) => (calls.add(1), row))
      .toDF(schema);
    expect(await frame.collect()).toStrictEqual(rows);
    expect(await tutti.metrics()).toMatch(/stored_rows_bytes 2\d{7}\n/);
    for (const other of [
      frame.mapBatches((batch) => batch, schema),
      frame.mapAsync(async (row) => row, schema),
      frame.cache(),
    ])
      expect(await other.drop("text").collect()).toStrictEqual(withoutText);
    expect(await frame.drop("text").orderBy("span").collect()).toStrictEqual(withoutText.toReversed());
    const large = (one: typeof frame) => one.filter((c) => c.ratio.gt(1)).count();
    expect(await large(frame)).toBe(await large(plain.createDataFrame(rows, schema)));
    expect(calls.value()).toBe(rows.length);
  });

  test("are checked against the schema", async () => {
    const frame = tutti.parallelize([...rows, { id: "x" } as never], { partitionCount: 1 }).toDF(schema);
    await expect(frame.count()).rejects.toThrow(/^\[schema-mismatch\].*"id".*row 400/);
  });
});

test("rows that were lost with a worker are computed again", async () => {
  const tutti = createContext({ executor: cluster.executor, ownsExecutor: false });
  const frame = tutti.parallelize(rows, { partitionCount: 4 }).toDF(schema);
  await frame.count();
  cluster.workers[0]?.process.kill("SIGKILL");
  expect(await frame.drop("text").collect()).toStrictEqual(withoutText);
  await tutti.close();
});

test("queries that end early or are dropped release their functions and rows, and do not freeze the process", async () => {
  const args = ["--expose-gc", "--conditions=@tutti/source", path.join(import.meta.dirname, "collected.ts")];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 90_000, killSignal: "SIGKILL" });
  expect(stdout).toBe("released\n");
});
