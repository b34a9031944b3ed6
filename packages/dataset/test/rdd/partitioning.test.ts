import { afterAll, expect, test } from "vitest";
import { createContext, type Rdd } from "../../src/index.ts";
import { countStages } from "./count-stages.ts";
import { drain } from "./drain.ts";

const tutti = createContext();
afterAll(() => tutti.close());

type Pairs = Rdd<readonly [number, number]>;
const add = (a: number, b: number) => a + b;
const pairs = tutti.range(12, { partitionCount: 3 }).keyBy((n) => n % 4);
const placed = pairs.partitionBy(3);

test.each<[string, number, Pairs]>([
  ["partitionBy", 0, placed],
  ["reduceByKey", 0, pairs.reduceByKey(add)],
  ["subtractByKey", 0, pairs.subtractByKey(pairs.filter(([key]) => key === 0))],
  ["a filter that only reads", 0, placed.filter(([, n]) => n > 1)],
  ["a cache", 0, placed.mapValues((n) => n).cache()],
  ["a filter that changes keys", 1, placed.filter((pair) => Reflect.set(pair, 0, 1))],
  ["a partitioner", 1, pairs.partitionBy(3, { partitioner: () => 0 })],
  ["another number of partitions", 1, pairs.partitionBy(2)],
  ["repartition", 1, pairs.repartition(3)],
  ["a sort", 1, pairs.sortByKey()],
])("after %s, an aggregation by key adds %i stages", async (_, count, input) => {
  const sum = (rows: Pairs) => rows.reduceByKey(add, { partitionCount: 3 });
  expect(await countStages(sum(input))).toBe((await countStages(input)) + count);
  expect(await sum(input).glom().collect()).toEqual(
    await sum(input.map((pair) => pair))
      .glom()
      .collect(),
  );
});

test("a partitioner moves pairs that are partitioned by key already", async () => {
  const moved = placed.partitionBy(3, { partitioner: () => 2 });
  expect(await moved.mapPartitions((all) => [all.length]).collect()).toEqual([0, 0, 12]);
});

test.each([
  [8, 2],
  [9, 3],
])("a chain of %i aggregations has %i stages", async (length, count) => {
  const chain = Array.from({ length }).reduce<Pairs>((rows) => rows.reduceByKey(add), placed);
  expect([await countStages(chain), await chain.values().sum()]).toEqual([count, 66]);
});

test("each branch of a union runs only its own skipped shuffle", async () => {
  const calls = tutti.accumulator(0);
  const branch = (factor: number) => placed.mapValues((n) => (calls.add(1), n * factor)).groupByKey();
  const all = tutti.union([branch(1), branch(2), branch(3)]);
  const rows = await all.collect();
  expect(calls.value()).toBe(36);
  expect(rows).toEqual((await Promise.all([1, 2, 3].map((factor) => branch(factor).collect()))).flat());
  expect(await drain(all.toLocalIterator())).toEqual(rows);
});

test("two rounds of PageRank over cached links have three stages", async () => {
  const links = tutti
    .range(100, { partitionCount: 4 })
    .keyBy((n) => n % 10)
    .groupByKey()
    .cache();
  await links.count();
  let ranks = links.mapValues(() => 1);
  for (let round = 0; round < 2; round += 1) {
    ranks = links
      .join(ranks)
      .values()
      .flatMap(([targets, rank]) => targets.map((target) => [target % 7, rank / targets.length] as const))
      .reduceByKey(add)
      .mapValues((sum) => 0.15 + 0.85 * sum);
  }
  expect(await countStages(ranks)).toBe(3);
  expect(await ranks.count()).toBe(7);
});

test("a partitioned input of several joins is computed once", async () => {
  const drawn = tutti
    .range(20)
    .keyBy((n) => n)
    .partitionBy(3)
    .mapValues(() => Math.random());
  const rows = await drawn.join(drawn).join(drawn).values().collect();
  expect(rows.filter(([[one, two], three]) => one === two && two === three)).toHaveLength(20);
});

test("a union gives each task the rows of its own partition only", async () => {
  const first = tutti.parallelize([1, 2, 3], { partitionCount: 2 });
  const second = tutti.parallelize([4], { partitionCount: 1 });
  const keyed = tutti
    .parallelize([[5, 0] as const], { partitionCount: 1 })
    .reduceByKey((a, b) => a + b, { partitionCount: 1 })
    .keys();
  const parts = tutti.union([first, second, keyed, first, second]);
  expect(await parts.glom().collect()).toEqual([[1], [2, 3], [4], [5], [1], [2, 3], [4]]);
});
