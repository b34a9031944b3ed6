import { expect, onTestFinished, test } from "vitest";
import { createContext } from "../../src/index.ts";

test("a loop of sixty joins runs as one job, with the partitions of its widest input", async () => {
  const tutti = createContext();
  onTestFinished(() => tutti.close());
  const ones = tutti.parallelize([["a", 1] as const], { partitionCount: 3 });
  let sums = tutti.parallelize<readonly ["a", number]>([["a", 0]], { partitionCount: 2 });
  for (let round = 0; round < 60; round += 1) sums = sums.join(ones).mapValues(([sum, one]) => sum + one);
  const partitions = await sums.glom().collect();
  expect(partitions).toHaveLength(3);
  expect(partitions.flat()).toEqual([["a", 60]]);
});
