import { globSync } from "node:fs";
import { createInProcessExecutor, type JobGraph } from "@tutti/runtime";
import { collectWarnings, scratchFolder } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext, type Rdd } from "../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const step = (pairs: Rdd<readonly [number, number]>) =>
  pairs.map(([key, value]) => [key + 1, value] as const).reduceByKey((a, b) => a + b);

test.each([false, true])("a loop with an action in each round warns once, unless it persists: %s", async (persists) => {
  let current = tutti.parallelize([[0, 1] as readonly [number, number]]);
  const warnings = await collectWarnings(async () => {
    for (let round = 0; round < 10; round += 1) {
      const next = persists ? step(current).persist() : step(current);
      await next.count();
      current.unpersist();
      current = next;
    }
  });
  expect(warnings).toEqual(persists ? [] : [expect.stringContaining("current.unpersist()")]);
});

test("repeated actions on one long lineage cause no warning", async () => {
  let current = tutti.parallelize([[0, 1] as readonly [number, number]]);
  for (let round = 0; round < 9; round += 1) current = step(current);
  const repeat = () => Promise.all(Array.from({ length: 9 }, () => step(current).count()));
  expect(await collectWarnings(repeat)).toEqual([]);
});

test("an accumulator that is changed in place gets the rows themselves", async () => {
  const row = { n: 1 };
  const rows = tutti.parallelize([row, row]).cache();
  type Sum = { originals: [number] };
  const zero: Sum = { originals: [0] };
  const functions = {
    add: (sum: Sum, one: typeof row) => ((sum.originals[0] += Number(one === row)), sum),
    merge: (sum: Sum, other: Sum) => ((sum.originals[0] += other.originals[0]), sum),
  };
  expect(await rows.aggregate(zero, functions)).toEqual({ originals: [2] });
  expect(await rows.treeAggregate(zero, functions)).toEqual({ originals: [2] });
  expect(
    await rows
      .keyBy(() => 0)
      .aggregateByKey(zero, functions)
      .lookup(0),
  ).toEqual([{ originals: [2] }]);
});

test("a function that is also used without a zero value leaves a cache alone", async () => {
  const cached = tutti
    .range(2)
    .map(() => [{ n: 1 }])
    .cache();
  const bump = (list: { n: number }[]) => (list.push({ n: 2 }), list);
  await cached.map(bump).fold([], bump);
  await cached.reduce(bump);
  await cached.treeReduce(bump);
  expect(await cached.collect()).toEqual([[{ n: 1 }], [{ n: 1 }]]);
});

test.each([3, 40])("a join pairs all %i values of a key on both sides, in order", async (count) => {
  const values = Array.from({ length: count }, (_, index) => index);
  const pairs = tutti.parallelize(values).keyBy(() => 0);
  expect(await pairs.join(pairs).values().collect()).toEqual(values.flatMap((one) => values.map((two) => [one, two])));
});

test("only the last stage of foreach tells its executor that it has side effects", async () => {
  const executor = createInProcessExecutor();
  const jobs: JobGraph[] = [];
  await using watched = createContext({ executor: { ...executor, run: (job) => (jobs.push(job), executor.run(job)) } });
  await watched
    .range(2)
    .distinct()
    .foreach(() => {});
  await watched.range(2).foreachPartition(() => {});
  await watched.range(2).count();
  const marks = jobs.map(({ stages }) => stages.map(({ hasEffects = false }) => hasEffects));
  expect(marks).toEqual([[false, true], [true], [false]]);
});

test("a cache does not repeat the objects that rows share, even if these rows are far apart", async () => {
  await using onThread = createContext({ threads: 1 });
  const vectors = Array.from({ length: 1009 }, () => new Float64Array(64));
  const rows = onThread
    .range(50_000, { partitionCount: 1 })
    .map((id) => ({ id, vector: vectors[id % 1009] }))
    .cache();
  const distinct = rows.glom().map((all) => new Set(all.map(({ vector }) => vector)).size);
  expect(await distinct.first()).toBeLessThan(10_000);
});

test("the blocks of a loop that unpersists each round do not grow with the rounds", async () => {
  const cwd = scratchFolder();
  await using own = createContext({ threads: 1, spillDirectory: cwd });
  const fileCount = () => globSync("**", { cwd, withFileTypes: true }).filter((one) => one.isFile()).length;
  const rounds = [own.range(10, { partitionCount: 2 }).persist("DISK_ONLY")];
  for (let round = 0; round < 10; round += 1) {
    rounds.push(rounds[round]!.repartition(2).persist("DISK_ONLY"));
    await rounds.at(-1)!.count();
    rounds[round]!.unpersist();
  }
  await expect.poll(fileCount).toBe(2);
});

test("shuffles side by side are no rounds, however often each has run", async () => {
  await using strict = createContext({ failOnWarnings: ["TUTTI_PERFORMANCE"] });
  const batches = [];
  for (let batch = 0; batch < 10; batch += 1) {
    batches.push(strict.parallelize([[batch, 1] as const]).reduceByKey((a, b) => a + b));
    const window = strict.union(batches).reduceByKey((a, b) => a + b);
    expect(await window.count()).toBe(batch + 1);
  }
});
