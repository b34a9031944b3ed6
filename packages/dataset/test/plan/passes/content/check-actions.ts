// Runs random plans with ties and random values by two different actions, which must see the same rows.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import fc from "fast-check";
import { expect } from "vitest";
import { col, createContext, expr, struct, t, type Context, type DataFrame } from "../../../../src/index.ts";
import type { PlanRuns } from "../rules/check-plans.ts";

type Step = (frame: DataFrame, other: DataFrame) => DataFrame;

const column =
  (name: string, sql: string): Step =>
  (frame) =>
    frame.withColumn(name, expr(`int(${sql})`));

const ofGroups =
  (sql: string): Step =>
  (frame) =>
    frame.groupBy("a", "b").agg(() => ({ c: expr(`int(${sql})`) }));

/** Each step keeps the integer columns `a`, `b` and `c`. */
const steps: Readonly<Record<string, Step>> = {
  "one row for each b": (frame) => frame.dropDuplicates("b"),
  "one row for each a and b": (frame) => frame.dropDuplicates("a", "b"),
  "row numbers": column("c", "row_number() over (partition by a order by b)"),
  "row numbers over all rows": column("c", "row_number() over (order by a)"),
  "row numbers without an order": column("c", "row_number() over (partition by b order by 1)"),
  tiles: column("b", "ntile(40) over (order by a)"),
  "the previous value": column("c", "lag(c) over (partition by b order by a)"),
  "a running sum": column("c", "sum(c % 100) over (partition by a order by b rows 3 preceding)"),
  "the last value among peers": column("c", "last(c) over (partition by a order by b)"),
  "the first value of a partition": column("c", "first(c) over (partition by b)"),
  "the first of each group": (frame) => frame.groupBy("a", "b").agg(() => ({ c: expr("first(c)") })),
  "numbered groups": (frame) =>
    frame.groupBy("a", "b").agg(() => ({ c: expr("row_number() over (order by count(*))") })),
  "a page": (frame) => frame.orderBy("a").offset(7).limit(300),
  "all but the first rows": (frame) => frame.orderBy("b").offset(5),
  "the best row for each b": (frame) => frame.orderBy(col("a").desc()).dropDuplicates("b"),
  "the best values of each b": (frame) =>
    frame
      .orderBy("a")
      .groupBy("b")
      .agg(() => ({ a: expr("last(a)"), c: expr("first(c, true)") }))
      .select("a", "b", "c"),
  "a limit": (frame) => frame.limit(300),
  "a limit of distinct rows": (frame) => frame.distinct().limit(300),
  "a page of groups": (frame) =>
    frame
      .groupBy("a", "b")
      .agg(() => ({ c: expr("max(c)") }))
      .offset(3)
      .limit(100),
  "a limit after a join": (frame, other) => frame.join(other.select("a"), "a").limit(300),
  "a limit after a join from the small side": (frame, other) => other.select("a").join(frame, "a").limit(300),
  "a limit after a subquery": (frame, other) => frame.filter(expr("a").isIn(other.select("a"))).limit(300),
  "a limit of sorted distinct rows": (frame) => frame.orderBy("a").distinct().limit(300),
  "a limit after a sort and a join": (frame, other) => frame.orderBy("b").join(other.select("a"), "a").limit(300),
  "a limit after a sort and a union": (frame, other) => other.orderBy("a").union(frame.distinct()).limit(300),
  "the order of a list": ofGroups("hash(collect_list(c)) % 5000"),
  "the order of a set": ofGroups("hash(collect_set(c)) % 5000"),
  "joined strings": ofGroups("hash(listagg(string(c), ',')) % 5000"),
  "ties of extremes": ofGroups("max_by(c, c % 2) + min_by(c, c % 3)"),
  "ties of the mode": ofGroups("mode(c)"),
  "ties of extremes in a window": column("c", "max_by(c, b % 2) over (partition by a)"),
  "ties of the mode in a window": column("c", "mode(c) over (partition by a order by b)"),
  "a list in a window": column("c", "try_element_at(collect_list(c) over (partition by b), -1)"),
  "a loop of steps": (frame) =>
    ["a", "b", "c", "c", "b", "a", "a", "c"].reduce(
      (all, name, at) => all.withColumn(name, expr(`int(${at === 5 ? "b" : name} % 4000 + 1)`)),
      frame,
    ),
  "a sort": (frame) => frame.orderBy("a"),
  "a random column": column("c", "rand() * 5000"),
  "a normal column": column("b", "randn() * 20"),
  ids: column("c", "hash(uuid()) % 5000"),
  "a random filter": (frame) => frame.filter("rand() < 0.8"),
  "a random sample": (frame) => frame.orderBy(expr("rand()")).limit(400),
  "random groups": (frame) => frame.groupBy(expr("int(rand() * 9)").as("a"), "b").agg(() => ({ c: expr("max(c)") })),
  "random values in a lambda": column("c", "transform(array(c), x -> rand() * 5000)[0]"),
  "a random join": (frame, other) =>
    frame.join(other.select(expr("a").as("key")), expr("a = key and rand() < 0.8")).drop("key"),
  "cached random values": (frame) => frame.withColumn("c", expr("int(rand() * 5000)")).cache(),
  "a seeded sample": (frame) => frame.sample(0.8, 1),
  "a filter": (frame) => frame.filter("b is distinct from 2"),
  "a filter with a subquery": (frame, other) => frame.filter(expr("a").isIn(other.select("a"))),
  "a join": (frame, other) =>
    frame.join(other.select("a", expr("b").as("d")), "a", "left").selectExpr("a", "b", "c + d as c"),
  "a full join": (frame, other) =>
    frame.select("a", "c").join(other.select("a", "b"), "a", "full").select("a", "b", "c"),
  "a union": (frame, other) => frame.union(other),
  "a union with itself": (frame) => frame.union(frame.filter("a > 0")),
  "exploded values": (frame) => frame.selectExpr("a", "b", "explode(array(c, c + 1)) as c"),
  "distinct rows": (frame) => frame.distinct(),
  groups: (frame) => frame.groupBy("a", "b").agg(() => ({ c: expr("max(c)") })),
  "a difference": (frame, other) => frame.exceptAll(other),
};

const rowsSql = `select int(nullif(id * 7919 % 11, 10) - 4) as a, int(nullif(id * 31 % 53, 52) - 4) as b,
  int(nullif(id * 104729 % 997, 5)) as c`;

/** The inputs have each kind of keys for their rows: positions, those of a Parquet file, and hashes. */
const inputs: Readonly<Record<string, (tutti: Context, directory: string) => DataFrame>> = {
  "several files": (tutti, directory) => tutti.read.parquet(path.join(directory, "files")),
  "one file": (tutti, directory) => tutti.read.parquet(path.join(directory, "file")),
  // From its third action on, the engine keeps a copy.
  objects: (tutti) =>
    tutti.createDataFrame(
      Array.from({ length: 2100 }, (_, id) => ({ a: (id * 7919) % 11, b: (id * 31) % 53, c: id % 997 || null })),
      struct({ a: t.int, b: t.int, c: t.int.nullable() }),
    ),
  "a large cache": (tutti) => tutti.sparkSql(`${rowsSql} from range(200000) where id < 2000`).cache(),
};

type Action = (frame: DataFrame, directory: string, tutti: Context) => Promise<readonly object[]>;

/** The second action. The first one collects the frame. */
const actions: Readonly<Record<string, Action>> = {
  "two filters": async (frame) =>
    (await Promise.all(["c < 500", "c >= 500 or c is null"].map((one) => frame.filter(one).collect()))).flat(),
  "a write": async (frame, directory, tutti) => {
    await frame.write.mode("overwrite").parquet(path.join(directory, "output"));
    return await tutti.read.parquet(path.join(directory, "output")).collect();
  },
  "a loop": async (frame) => {
    const rows: object[] = [];
    for await (const row of frame) rows.push(row);
    return rows;
  },
  "the last rows": (frame) => frame.tail(1_000_000),
  "a step that needs an order": (frame) => frame.sample(1, 1).collect(),
  "a profile": async (frame, _, tutti) => {
    const listener = (): void => undefined;
    tutti.events.on("queryProfiled", listener);
    return await frame.collect().finally(() => tutti.events.off("queryProfiled", listener));
  },
  "a cache": async (frame) => {
    const rows = await frame.cache().collect();
    await frame.unpersist();
    return rows;
  },
};

const plans = fc.record({
  input: fc.constantFrom(...Object.keys(inputs)),
  names: fc.array(fc.constantFrom(...Object.keys(steps)), { minLength: 1, maxLength: 4 }),
  action: fc.constantFrom(...Object.keys(actions)),
  // Stages are slow, so a tenth of the plans run in them.
  isStaged: fc.nat(9).map((number) => number === 0),
});

/** Returns how many plans had rows. */
export async function checkActions({ numRuns, seed = 1 }: PlanRuns): Promise<number> {
  await using whole = createContext({ engineThreads: 4 });
  await using staged = createContext({ engineThreads: 4, partitionedPlans: "always", partitionCount: 2 });
  const directory = await mkdtemp(path.join(tmpdir(), "tutti-"));
  let withRows = 0;
  try {
    const rows = whole.sparkSql(`${rowsSql} from range(2000)`);
    await rows.repartition(4).write.parquet(path.join(directory, "files"));
    await rows.write.parquet(path.join(directory, "file"));
    const [ofWhole, ofStaged] = [whole, staged].map((tutti) => ({
      tutti,
      starts: new Map(Object.entries(inputs).map(([name, open]) => [name, open(tutti, directory)])),
      other: tutti.sparkSql("select int(id % 9 - 4) as a, int(id * 2 % 9) as b, int(id) as c from range(12)"),
    }));
    // A race does not repeat reliably, so a failed plan is not shrunk.
    for (const { input, names, action, isStaged } of fc.sample(plans, { numRuns, seed, unbiased: true })) {
      const { tutti, starts, other } = (isStaged ? ofStaged : ofWhole) as NonNullable<typeof ofWhole>;
      const label = `seed ${seed}, ${action}${isStaged ? " in stages" : ""}: ${[input, ...names].join("; ")}`;
      const compare = async (): Promise<readonly string[]> => {
        const frame = names.reduce((all, name) => (steps[name] as Step)(all, other), starts.get(input) as DataFrame);
        return [linesOf(await frame.collect()), linesOf(await (actions[action] as Action)(frame, directory, tutti))];
      };
      const [first, second] = await compare().catch((cause: unknown) => Promise.reject(new Error(label, { cause })));
      expect(second === first, label).toBe(true);
      if (first !== "") withRows += 1;
    }
  } finally {
    await rm(directory, { recursive: true });
  }
  return withRows;
}

function linesOf(rows: readonly object[]): string {
  return rows
    .map((row) => Object.values(row).join(" "))
    .sort()
    .join("\n");
}
