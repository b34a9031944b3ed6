import { expect, test } from "vitest";
import { callChecks, kinds, nearestName, type OptionRules, showValue } from "../src/index.ts";

interface Options {
  readonly size?: number;
  readonly color?: string;
  readonly signal?: AbortSignal;
}
const names = { size: true, color: true, signal: kinds.signal };
const rules: OptionRules<Options> = {
  foreign: { width: { use: "size" }, gloss: { remedy: "call polish" } },
  bare: "size",
};
const { checkOptions, checkArguments, checkMethods } = callChecks((message) => new RangeError(message));
const paint = (options: unknown) => () => checkOptions("paint", options as Options, names, rules);

test("one error names all unknown options, and the nearest right ones", () => {
  expect(paint({ size: 1, colour: "red", weight: null, gloss: true })).toThrow(
    new RangeError(
      "paint has no option colour (did you mean color?) or gloss (call polish) or weight; it has size, color, signal",
    ),
  );
});

test("known, undefined and inherited options are no mistake", () => {
  for (const options of [undefined, null, {}, { size: 1 }, { weight: undefined }, Object.create({ weight: 1 })])
    expect(paint(options)).not.toThrow();
});

test("an option named like a member of Object is unknown", () => {
  expect(paint({ constructor: 1 })).toThrow("has no option constructor;");
});

test("a foreign option gets its hint regardless of case, underscores and typos", () => {
  for (const name of ["width", "WID_TH", "widht"]) expect(paint({ [name]: 2 })).toThrow(`${name} (use size)`);
});

test.each([
  [4, "a number; did you mean { size: … }?"],
  ["secret", "a string;"],
  [[1], "an array;"],
  [new Map(), "a Map;"],
  [AbortSignal.abort(), "an AbortSignal; did you mean { signal: … }?"],
])("%o in place of options is an error", (value, text) => {
  expect(paint(value)).toThrow(`paint: the options must be an object, got ${text}`);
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

test("a hint does not suggest an option that is set", () => {
  expect(paint({ size: 1, sizes: 2 })).toThrow("paint has no option sizes; it has size, color, signal");
});

test("a surplus argument is an error, unless it is undefined or comes from an iteration", () => {
  const paintAll = (...args: unknown[]) => checkArguments("paintAll", args, 1);
  expect(() => paintAll("wall", "door", undefined)).toThrow(new RangeError("paintAll takes 1 argument, got 2"));
  expect(() => paintAll("wall", 0, ["door"])).toThrow("got 3");
  expect(() => paintAll("wall", () => {})).toThrow("it takes no callback there");
  paintAll("wall", undefined);
  for (const walls of [["wall", "door"], new Set(["wall"]), new Map([[1, "wall"]])]) walls.forEach(paintAll);
});

test("a method that is the callback of map does not take the index for its options", () => {
  const brush = checkMethods("brush", { paint: (wall: string, options?: unknown) => [wall, options] });
  expect(["wall", "door"].map(brush.paint)).toEqual([
    ["wall", undefined],
    ["door", undefined],
  ]);
  expect(brush.paint("wall", 1)).toEqual(["wall", 1]);
  expect(() => Reflect.apply(brush.paint, brush, ["wall", {}, 1])).toThrow("brush.paint takes 2 arguments, got 3");
});

test("values that look like a number are shown with their type", () => {
  const values = [5, "5", 5n, [5], Object.create(null), null];
  expect(values.map(showValue)).toEqual(["5", '"5"', "5n", "an array", "an object", "null"]);
});
