import { expect, test } from "vitest";
import { drawLateWork, judgeLateWork, type WorkBehavior, type WorkEvent } from "../src/index.ts";

/** `steps` has the form "start 0 a, stop a, lost 0". */
function judge(items: readonly WorkBehavior[], steps: string, concurrency: number = 2): string[] {
  const trace = steps.split(", ").map((step) => {
    const [kind, first, host] = step.split(" ");
    if (kind === "kill" || kind === "stop") return { kind, host: first };
    return host === undefined
      ? { kind: "outcome", item: Number(first), outcome: kind }
      : { kind, item: Number(first), host };
  });
  const work = { ...drawLateWork(1), items, concurrency, attemptsMax: 2 };
  return judgeLateWork(work, trace as WorkEvent[], { concurrencyOf: "all" });
}

test("a seed always draws the same case, and the seeds cover all behaviors and kills", () => {
  const cases = Array.from({ length: 40 }, (_, seed) => drawLateWork(seed));
  expect(JSON.stringify(drawLateWork(7))).toBe(JSON.stringify(cases[7]));
  expect(new Set(cases.flatMap(({ items }) => items)).size).toBe(6);
  expect(new Set(cases.map(({ killsAtStarts }) => killsAtStarts.length))).toEqual(new Set([0, 1, 2]));
});

test("a blocked thread excuses a second start of its other items, but an item that only waits does not", () => {
  const steps = "start 1 a, start 0 a, timed-out 0, stop a, start 1 b, end 1 b, succeeded 1";
  expect(judge(["block", "return"], steps)).toEqual([]);
  expect(judge(["hang", "return"], steps)).toEqual(["item 1 (return) started 2 times, but may start 1 times"]);
});

test("late work counts as running until it ends", () => {
  expect(judge(["finish-late"], "start 0 a, start 0 a, timed-out 0", 1)).toEqual([
    "item 0 (finish-late) ran beside itself",
    "2 items ran at once, at a concurrency of 1",
    "item 0 (finish-late) started 2 times, but may start 1 times",
  ]);
});

test("an item may be lost only in its last attempt, and may not fail without a start", () => {
  expect(judge(["return"], "start 0 a, kill a, start 0 b, kill b, lost 0")).toEqual([]);
  expect(judge(["return", "return"], "start 0 a, kill a, lost 0, timed-out 1")).toEqual([
    "item 0 (return) has the outcome lost, but must have succeeded",
    "item 1 (return) has the outcome timed-out without a start",
  ]);
});
