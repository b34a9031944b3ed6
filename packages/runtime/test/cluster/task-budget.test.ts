import { expect, test } from "vitest";
import { limitsOf } from "../../src/cluster/worker/worker-options.ts";

const MiB = 1024 * 1024;

test("the smallest limit of a worker decides when its tasks spill, unless it has a budget", () => {
  const limits = { slotCount: 2, memoryBytesMax: 512 * MiB };
  expect(limitsOf(limits).workBytesMax).toBe(8 * MiB);
  expect(limitsOf({ ...limits, heapBytesMax: 64 * MiB }).workBytesMax).toBe(2 * MiB);
  expect(limitsOf({ ...limits, workBytesMax: 100 * MiB }).workBytesMax).toBe(100 * MiB);
});
