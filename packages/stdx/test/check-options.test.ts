import { collectWarnings } from "@tutti/testkit";
import { expect, test } from "vitest";
import { checkOptions, type OptionRules, showValue } from "../src/index.ts";
import { nearestName } from "../src/nearest-name.ts";

interface Options {
  readonly size?: number;
  readonly color?: string;
  readonly signal?: AbortSignal;
}
const names = { size: true, color: true, signal: true };
const rules: OptionRules<Options> = {
  toError: (message) => new RangeError(message),
  foreign: { width: { use: "size", isHarmful: (value) => value !== 1 }, gloss: { remedy: "call polish" } },
  bare: "size",
};
const check = (caller: string, options: unknown, given = rules) =>
  collectWarnings(() => checkOptions(caller, options as Options, names, given));

test("unknown options cause one warning that names the nearest option, also in a loop", async () => {
  expect(await check("paint", { size: 1, colour: "red", weight: 2, gloss: true })).toEqual([
    "paint has no option colour (did you mean color?) or gloss (call polish) or weight; it has size, color, signal",
  ]);
  expect(await check("paint", { colour: "blue", weight: 3, gloss: false })).toEqual([]);
});

test("known, undefined and inherited options cause no warning", async () => {
  for (const options of [undefined, null, {}, { size: 1 }, { weight: undefined }, Object.create({ weight: 1 })])
    expect(await check("quiet", options)).toEqual([]);
});

test("an option named like a member of Object is unknown", async () => {
  expect(await check("inherit", { constructor: 1 })).toEqual([expect.stringContaining("has no option constructor;")]);
});

test("a foreign option throws only if ignoring it does harm", async () => {
  await expect(check("draw", { width: 2, weight: 1 })).rejects.toThrow(
    new RangeError("draw has no option width (use size); it has size, color, signal"),
  );
  expect(await check("drawDefault", { width: 1 })).toHaveLength(1);
  expect(await check("drawBoth", { width: 2, size: 2 })).toHaveLength(1);
});

test("a strict function throws for every unknown option", async () => {
  await expect(check("read", { weight: 1 }, { ...rules, isStrict: true })).rejects.toThrow("read has no option weight");
});

test.each([
  [4, "a number, because its options must be an object; did you mean { size: … }?"],
  ["secret", "a string, because"],
  [[1], "an array, because"],
  [new Map(), "a Map, because"],
  [AbortSignal.abort(), "an AbortSignal, because its options must be an object; did you mean { signal: … }?"],
])("%o in place of options causes a warning", async (value, text) => {
  expect(await check("bare", value)).toEqual([expect.stringContaining(`bare ignores ${text}`)]);
});

test.each([
  ["singal", "signal"],
  ["maxDepth", "depthMax"],
  ["max_depth", "depthMax"],
  ["numPartitions", "partitionCount"],
  ["dataDir", "directory"],
  ["timeout", "timeoutMs"],
  ["TIMEOUT_MS", "timeoutMs"],
  ["timeot", "timeoutMs"],
  ["maxIter", undefined],
  ["x", undefined],
])("the nearest name to %s is %s", (given, expected) => {
  const known = ["signal", "depthMax", "binsMax", "partitionCount", "directory", "sessionTimeoutMs", "timeoutMs", "k"];
  expect(nearestName(given, known)).toBe(expected);
});

test("a foreign option throws regardless of case and underscores, but not if it is misspelled or null", async () => {
  await expect(check("snake", { WID_TH: 2 })).rejects.toThrow("WID_TH (use size)");
  expect(await check("typo", { widht: 2 })).toEqual([expect.stringContaining("widht (use size)")]);
  expect(await check("absent", { width: null })).toHaveLength(1);
});

test("a hint does not suggest an option that is set", async () => {
  expect(await check("both", { size: 1, sizes: 2 })).toEqual(["both has no option sizes; it has size, color, signal"]);
});

test("values that look like a number are shown with their type", () => {
  const values = [5, "5", 5n, [5], Object.create(null), null];
  expect(values.map(showValue)).toEqual(["5", '"5"', "5n", "an array", "an object", "null"]);
});
