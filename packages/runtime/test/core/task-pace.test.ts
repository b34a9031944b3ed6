import { expect, test } from "vitest";
import { createTaskPace } from "../../src/core/task-pace.ts";

const times = (count: number, ms: number): number[] => new Array<number>(count).fill(ms);

test.each([
  ["seven short tasks", false, times(7, 1)],
  ["eight short tasks", true, times(8, 1)],
  ["tasks of five milliseconds", false, times(8, 5)],
  ["one slower task", true, [...times(8, 4), 11]],
  ["one long task", false, [...times(8, 1), 100]],
  ["a slow start", true, [100, ...times(30, 1)]],
])("after %s, a stage is brisk: %s", (_, isBrisk, durationsMs) => {
  const pace = createTaskPace();
  for (const ms of durationsMs) pace.ended("j1.0", ms);
  expect([pace.isBrisk("j1.0"), pace.isBrisk("j1.1"), pace.isBrisk(undefined)]).toEqual([isBrisk, false, false]);
  pace.forget(["j1.0"]);
  expect(pace.isBrisk("j1.0")).toBe(false);
});
