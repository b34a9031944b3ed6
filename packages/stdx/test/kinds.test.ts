import { expect, test } from "vitest";
import { callChecks, kinds, showValue } from "../src/index.ts";

const values = [
  undefined,
  null,
  -1,
  0,
  0.5,
  1,
  2 ** 31,
  2 ** 53,
  Infinity,
  NaN,
  "1",
  "one",
  1n,
  false,
  "false",
  Math.abs,
  console,
];
const { checkOptions } = callChecks((message) => new RangeError(message));

test.each([
  ["a non-negative integer", kinds.count(), [undefined, 0, 1, 2 ** 31]],
  ["a positive integer", kinds.required(kinds.count(1)), [1, 2 ** 31]],
  ["a positive integer", kinds.limit(1), [undefined, 1, 2 ** 31, 2 ** 53, Infinity]],
  ["an integer from 0 to 65535", kinds.orNull(kinds.port), [undefined, null, 0, 1]],
  ["a number from 0 to 1", kinds.number(0, 1), [undefined, 0, 0.5, 1]],
  ["a non-negative number", kinds.duration, [undefined, 0, 0.5, 1, 2 ** 31, 2 ** 53, Infinity]],
  ["a finite positive number", kinds.finite(kinds.positive), [undefined, 0.5, 1, 2 ** 31, 2 ** 53]],
  ["a boolean", kinds.flag, [undefined, false]],
  ["a string", kinds.text, [undefined, "1", "one", "false"]],
  ["a function", kinds.callback, [undefined, Math.abs]],
  ["an AbortSignal", kinds.signal, [undefined, null]],
  ["an object with the methods debug, info, warn, error, as console is", kinds.logger, [undefined, null, console]],
  ['"1", "one" or "two"', kinds.oneOf("1", "one", "two"), [undefined, "1", "one"]],
])("an option that must be %s accepts only such values", (rule, kind, accepted) => {
  for (const size of values) {
    const check = () => checkOptions("open", { size }, { size: kind });
    if ((accepted as unknown[]).includes(size)) check();
    else expect(check, showValue(size)).toThrow(`open: size must be ${rule}, got `);
  }
});

test("one error names all wrong numbers, also those that a getter returns", () => {
  class Settings {
    size = -1;
    get timeoutMs() {
      return "5";
    }
  }
  const names = { size: kinds.count(), timeoutMs: kinds.duration };
  expect(() => checkOptions("open", new Settings(), names)).toThrow(
    'open: size must be a non-negative integer, got -1; timeoutMs must be a non-negative number, got "5"',
  );
});
