import { expect, onTestFinished, test } from "vitest";
import { createContext } from "../../../src/index.ts";
import { chooseBounds, createKeySampler } from "../../../src/rdd/shuffle/range-partition.ts";

test("a sort of one large and many small partitions gives even partitions", async () => {
  const tutti = createContext();
  onTestFinished(() => tutti.close());
  const rows = tutti.range(31_000, { partitionCount: 1 }).union(tutti.range(-9000, 0, { partitionCount: 9 }));
  const sizes = await rows
    .sortBy((n) => n)
    .mapPartitions((all) => [all.length])
    .collect();
  expect(sizes).toHaveLength(10);
  expect(Math.max(...sizes)).toBeLessThan(5000);
});

test.each([
  [[5, 4, 3, 2, 1, 0], 3, [2, 4]],
  [[1, 1, 1, 1, 1, 2], 3, [1]],
  [[1, 2], 5, [1, 2]],
  [[1, 2], 1, []],
  [[[3], [2], [1]], 2, [[2]]],
])("the keys %j are cut into %i slices at %j", (keys, sliceCount, bounds) => {
  expect(chooseBounds(keys, sliceCount)).toEqual(bounds);
});

test("the sample of a partition is bounded, and counts more only if the partition is much larger", () => {
  const sample = (count: number, key: string) => {
    const sampler = createKeySampler(() => key, 1);
    sampler.offer(Array<number>(count).fill(0));
    return sampler.keys();
  };
  expect([sample(1000, "a").length, sample(9000, "a").length]).toEqual([1000, 1001]);
  expect([1499, 1500].flatMap((count) => chooseBounds([...sample(1000, "b"), ...sample(count, "a")], 2))).toEqual([
    "b",
    "a",
  ]);
});

test("a key that equals a bound belongs to the lower partition", async () => {
  await using tutti = createContext();
  const sorted = tutti.range(6, { partitionCount: 3 }).sortBy((n) => n);
  expect(await sorted.glom().collect()).toEqual([[0, 1, 2], [3, 4], [5]]);
});
