import { expect, onTestFinished, test } from "vitest";
import { createContext } from "../../../src/index.ts";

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
