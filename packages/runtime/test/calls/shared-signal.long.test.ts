import { countSignalWork } from "@tutti/testkit";
import { expect, test } from "vitest";
import { createExecutor } from "../../src/index.ts";

const twice = (x: number): number => 2 * x;

test("50,000 calls on one signal take linear work, and leave no listener", async () => {
  await using executor = createExecutor({ threads: 0 });
  const work = await countSignalWork(50_000, (signal, index) => executor.withOptions({ signal }).submit(twice, index));
  expect(work.stepsPerCall).toBeLessThanOrEqual(1);
  expect(work.listenersLeft).toBe(0);
});
