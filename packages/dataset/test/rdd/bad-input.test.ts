import { threadId } from "node:worker_threads";
import { collectWarnings } from "@tutti/testkit";
import { describe, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";
import { refusal, testBadInput } from "./bad-input.ts";

/** `npm run test:long` checks the same on threads and worker processes. */
describe("in process", () => {
  testBadInput(() => createContext());
});

test("a context refuses invalid and contradictory options", async () => {
  expect(await refusal(() => createContext({ threads: -1 }))).toMatchObject({ code: "invalid-argument" });
  expect(await refusal(() => createContext({ memoryBytesMax: 1 }))).toMatchObject({ code: "invalid-argument" });
});

test("strings and array-like objects still work as pairs, with a warning", async () => {
  await using tutti = createContext();
  const pairs = tutti.parallelize(["ab", Uint8Array.of(1, 2)] as never as (readonly [string, string])[]);
  const warnings = await collectWarnings(async () => expect(await pairs.keys().collect()).toEqual(["a", 1]));
  expect(warnings).toEqual([
    expect.stringMatching(/not-a-pair.*got a string/),
    expect.stringMatching(/not-a-pair.*got an array-like object/),
  ]);
  expect(await refusal(() => pairs.collectAsMap())).toMatchObject({ code: "not-a-pair" });
});

test("a context rejects the promise of an executor", async () => {
  const error = await refusal(() => createContext({ executor: Promise.resolve() as never }));
  expect(error.message).toContain("got a promise; await it");
});

test("zero threads mean that jobs run in this thread, as in an executor", async () => {
  const tutti = createContext({ threads: 0 });
  expect(
    await tutti
      .parallelize([1])
      .map(() => threadId)
      .first(),
  ).toBe(threadId);
  await tutti.close();
});

test("an instance within a zero value causes a warning, and built-in classes cause none", async () => {
  class Tally {
    count = 1;
  }
  await using tutti = createContext();
  const fold = (zero: object) =>
    collectWarnings(() => tutti.range(2).aggregate(zero, { add: (sum) => sum, merge: (sum) => sum }));
  expect(await fold({ at: new Date(), sums: new Map([[1, new Float64Array(2)]]) })).toEqual([]);
  expect(await fold({ all: [new Tally()] })).toEqual([
    expect.stringContaining("Tally in the initial value of aggregate"),
  ]);
});
