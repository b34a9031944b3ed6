import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Admission, shortMsMax } from "../../../src/duckdb/connection/admission.ts";
import { PinnedSlots } from "../../../src/duckdb/connection/pinned-slots.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function createPool() {
  const slots = new Int32Array(new SharedArrayBuffer(8));
  const admission = new Admission(new PinnedSlots(slots, 0), { callsMax: 3, restartsMax: 2 });
  const busy = { count: 0, countMax: 0 };
  /** Starts a call that needs its whole time in each attempt. */
  const start = (durationMs: number, isPinned: boolean = false) => {
    const call = { attemptCount: 0, outcome: "pending", controller: new AbortController() };
    let interrupt = (): void => undefined;
    const attempt = async (): Promise<void> => {
      call.attemptCount += 1;
      busy.countMax = Math.max(busy.countMax, (busy.count += 1));
      await new Promise((resolve, reject) => {
        interrupt = () => reject(new Error("interrupted"));
        if (durationMs < Infinity) setTimeout(resolve, durationMs);
      }).finally(() => (busy.count -= 1));
    };
    admission.run({ attempt, preempt: isPinned ? undefined : () => interrupt(), signal: call.controller.signal }).then(
      () => (call.outcome = "done"),
      () => (call.outcome = "failed"),
    );
    return call;
  };
  return { start, busy, slots };
}

test("all calls end, at most three run at once, and a pinned one runs once", async () => {
  const arrivals = fc.array(fc.record({ gapMs: fc.nat(300), durationMs: fc.nat(900), isPinned: fc.boolean() }), {
    minLength: 6,
  });
  const property = fc.asyncProperty(arrivals, async (all) => {
    const { start, busy, slots } = createPool();
    const calls = [];
    for (const { gapMs, durationMs, isPinned } of all) {
      calls.push({ isPinned, call: start(durationMs, isPinned) });
      await vi.advanceTimersByTimeAsync(gapMs);
    }
    await vi.runAllTimersAsync();
    for (const { isPinned, call } of calls) {
      expect(call.outcome).toBe("done");
      expect(call.attemptCount).toBeLessThanOrEqual(isPinned ? 1 : 3);
    }
    expect(busy.countMax).toBeLessThanOrEqual(3);
    expect([...slots]).toEqual([0, 0]);
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test("a short call ends beside any mix of endless calls", async () => {
  const property = fc.asyncProperty(fc.array(fc.boolean(), { minLength: 3, maxLength: 8 }), async (pinned) => {
    const { start } = createPool();
    for (const isPinned of pinned) start(Infinity, isPinned);
    const short = start(5);
    await vi.advanceTimersByTimeAsync((pinned.length + 2) * shortMsMax);
    expect(short.outcome).toBe("done");
    vi.clearAllTimers();
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test("the two oldest calls never restart, and a waiting call leaves by its signal", async () => {
  const { start } = createPool();
  const calls = Array.from({ length: 6 }, () => start(2000));
  calls[5]?.controller.abort();
  await vi.runAllTimersAsync();
  expect(calls.map(({ attemptCount }) => attemptCount)).toEqual([1, 1, 2, 2, 1, 0]);
  expect(calls[5]?.outcome).toBe("failed");
});

test("the main thread makes room for the calls of other threads", async () => {
  const { start, busy, slots } = createPool();
  for (let index = 0; index < 3; index += 1) start(Infinity);
  const other = new PinnedSlots(slots, 7);
  expect([other.take(), other.take(), other.take()]).toEqual([true, true, false]);
  await vi.advanceTimersByTimeAsync(2 * shortMsMax);
  expect(busy.count).toBe(1);
});

test("a preempted call ends beside two endless ones once no other call arrives", async () => {
  const { start } = createPool();
  const [, , medium] = [Infinity, Infinity, 2000, 5].map((durationMs) => start(durationMs));
  await vi.advanceTimersByTimeAsync(4000);
  expect(medium?.outcome).toBe("done");
});
