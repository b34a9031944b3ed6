import { scaled } from "@tutti/testkit";
import fc from "fast-check";
import { expect, test } from "vitest";
import { codePoint } from "../../../../testkit/test/code-point.ts";
import { sortedPositions } from "../../../src/rdd/shuffle/sort-rows.ts";
import { compareKeys } from "../../../src/rdd/shuffle/sort-order.ts";

const scalar = fc.oneof(
  fc.string(),
  fc.double(),
  fc.bigInt({ min: -5n, max: 5n }),
  fc.boolean(),
  fc.date(),
  fc.constantFrom(null, undefined, NaN, -0, 0),
);
const key = fc.oneof(scalar, fc.array(scalar, { maxLength: 3 }));

test("the order is total: antisymmetric and transitive, over keys of any kinds", () => {
  const property = fc.property(key, key, key, (a, b, c) => {
    expect(Math.sign(compareKeys(a, b)) + Math.sign(compareKeys(b, a))).toBe(0);
    if (compareKeys(a, b) <= 0 && compareKeys(b, c) <= 0) expect(compareKeys(a, c)).toBeLessThanOrEqual(0);
    expect(compareKeys(a, a)).toBe(0);
  });
  fc.assert(property, { numRuns: scaled(300) });
});

test("types are ordered: undefined, null, booleans, numbers, dates, strings, arrays", () => {
  const sorted = [undefined, null, false, true, -Infinity, 1, 2n, 2.5, NaN, new Date(0), "", "a", [], [1], [1, 2]];
  // `Array.sort` would always put undefined last, so elements are wrapped in objects.
  const boxed = sorted.map((one) => ({ one }));
  expect(boxed.toReversed().sort((left, right) => compareKeys(left.one, right.one))).toEqual(boxed);
});

test("values without an order are refused", () => {
  expect(() => compareKeys({}, {})).toThrow("[unsupported-key]");
});

test("the sort is stable for keys of all types", () => {
  const keys = fc.oneof(
    fc.array(fc.string({ unit: codePoint, maxLength: 9 })),
    fc.array(fc.string({ unit: fc.constantFrom("a", "\u00ff", "\u0100", "\uffff", "\0"), maxLength: 9 })),
    // Tests the comparison of strings with a common prefix.
    fc.array(fc.string({ unit: "grapheme-ascii", maxLength: 8 }).map((text) => `same beginning ${text}`)),
    fc.array(fc.double()),
    fc.array(fc.oneof(fc.double({ noNaN: true }), fc.bigInt(), fc.string(), fc.constantFrom(null, undefined, NaN, -0))),
  );
  fc.assert(
    fc.property(keys, fc.boolean(), (all, isAscending) => {
      const expected = all
        .map((key, index) => ({ key, index }))
        .sort((left, right) => (isAscending ? 1 : -1) * compareKeys(left.key, right.key));
      expect([...sortedPositions(all, isAscending)]).toEqual(expected.map(({ index }) => index));
    }),
    { numRuns: scaled(150) },
  );
});

test("strings with long common parts are sorted as by their comparison, and ties keep their order", () => {
  const part = fc.constantFrom("", "a", "b", "\0", "\x7f", "\x80", "\uffff", "/pages/2027/", "aaaaaaa");
  const texts = fc.array(fc.string({ unit: part, maxLength: 5 }), { maxLength: 200, size: "max" });
  fc.assert(
    fc.property(texts, fc.constantFrom(1, -1), (keys, direction) => {
      const expected = [...keys.keys()].sort((left, right) => direction * compareKeys(keys[left], keys[right]));
      expect([...sortedPositions(keys, direction === 1)]).toEqual(expected);
    }),
  );
});

test.each([
  [new Date(1), new Date(2)],
  [[1, 9], [2]],
  [
    [1, 1],
    [1, 2],
  ],
  ["B", "a"],
])("%j comes before %j", (low, high) => {
  expect([compareKeys(low, high), compareKeys(high, low)].map(Math.sign)).toEqual([-1, 1]);
});
