import { expect, test } from "vitest";
import { BlockingBudget } from "../src/files/blocking-budget.ts";

function createLoop() {
  let nowMs = 0;
  const immediates: (() => void)[] = [];
  const budget = new BlockingBudget({ monotonicMs: () => nowMs, soon: (run) => void immediates.push(run) });
  return {
    /** Returns true if a call of this duration was allowed. */
    block: (callMs: number) => budget.tryRun(() => (nowMs += callMs)) !== undefined,
    turn: (idleMs: number) => {
      nowMs += idleMs;
      for (const run of immediates.splice(0)) run();
    },
  };
}

test.each([0, 0.5, 5])("quick calls block for 1 to 2 ms in each turn of the event loop, %d ms apart", (idleMs) => {
  const { block, turn } = createLoop();
  for (let round = 0; round < 100; round += 1) {
    const blockedMs = Array.from({ length: 40 }, () => block(0.125)).filter(Boolean).length * 0.125;
    expect(blockedMs).toBeGreaterThanOrEqual(1);
    expect(blockedMs).toBeLessThanOrEqual(2.125);
    turn(0);
    turn(idleMs);
  }
});

test("a slow disk blocks for a hundredth of the time, and is used directly again once it is quick", () => {
  const { block, turn } = createLoop();
  let blockedMs = 0;
  for (let idleMs = 0; idleMs < 100_000; idleMs += 10) {
    if (block(50)) blockedMs += 50;
    turn(10);
  }
  expect(blockedMs).toBeLessThanOrEqual(1050);
  turn(5000);
  expect([block(0.01), block(0.01)]).toEqual([true, true]);
});
