import fc from "fast-check";
import { expect, test } from "vitest";
import { codePoint } from "../../testkit/test/code-point.ts";
import { decodeRows, encodeRows } from "../src/codec/rows-codec.ts";

const travel = (rows: readonly unknown[]): unknown[] => decodeRows(encodeRows(rows));

const scalar = fc.oneof(
  fc.integer(),
  fc.double(),
  fc.constantFrom(undefined, null, NaN, -0, 0, Infinity),
  fc.bigInt(),
  fc.boolean(),
  fc.string({ unit: codePoint }),
  fc.date(),
);
const plain = { noNullPrototype: true };
const shapes: readonly fc.Arbitrary<unknown>[] = [
  scalar,
  fc.tuple(fc.string(), fc.integer()),
  fc.record({ name: fc.string(), at: fc.record({ x: fc.double() }, plain) }, plain),
  fc.array(scalar),
  fc.dictionary(fc.string(), scalar, plain),
];

test("rows of any shape arrive unchanged and in order", () => {
  for (const shape of [...shapes, fc.oneof(...shapes)]) {
    const property = fc.property(fc.array(shape), (rows) => {
      expect(travel(rows)).toStrictEqual(rows);
    });
    fc.assert(property, { numRuns: 50 });
  }
});

test("minus zero, holes, lone surrogates and wide integers survive", () => {
  const rows = [-0, 1, NaN, 2 ** 40];
  expect(Object.is(travel(rows)[0], -0)).toBe(true);
  // oxlint-disable-next-line no-sparse-arrays
  expect(Object.keys(travel([[1, , 3]])[0] as object)).toEqual(["0", "2"]);
  expect(travel(["\ud800", "a"])).toEqual(["\ud800", "a"]);
  expect(travel([2n ** 70n, 1n])).toEqual([2n ** 70n, 1n]);
});

test("numbers on shared memory are read where the block has them", () => {
  const values = new Float64Array(new SharedArrayBuffer(24));
  values.set([1.5, -0, NaN]);
  const bytes = encodeRows([
    { width: 3, values },
    { width: 1, values: values.subarray(1, 2) },
  ]);
  const rows = decodeRows(bytes) as readonly { readonly width: number; readonly values: Float64Array }[];
  expect(rows.map((row) => [row.width, [...row.values]])).toEqual([
    [3, [1.5, -0, NaN]],
    [1, [-0]],
  ]);
  expect(rows.map((row) => row.values.buffer === bytes.buffer)).toEqual([true, true]);
});

test("an object that looks like a record but has a __proto__ key keeps it as a key", () => {
  const rows = [JSON.parse('{"__proto__": 1, "a": 2}') as object];
  expect(Object.keys(travel(rows)[0] as object)).toEqual(["__proto__", "a"]);
});

test("an instance of a class is refused by name instead of losing its methods", () => {
  class Point {
    readonly x: number = 1;
  }
  expect(() => encodeRows([new Point()])).toThrow("an instance of Point");
  expect(() => encodeRows([{ deep: [new Point()] }])).toThrow("an instance of Point");
  expect(() => encodeRows([() => 1])).toThrow("cannot-travel");
});

test("a damaged block is reported, never read past its end", () => {
  const bytes = encodeRows(Array.from({ length: 20 }, (_, index) => [`key${index}`, index]));
  fc.assert(
    fc.property(fc.nat(bytes.length - 1), (length) => {
      expect(() => decodeRows(bytes.slice(0, length))).toThrow();
    }),
  );
});

test("a Set and a Map with more entries than a call may have arguments travel", () => {
  const set = new Set(Array.from({ length: 200_000 }, (_, index) => index));
  const rows = travel([set, new Map(set.entries())]) as readonly { readonly size: number }[];
  expect(rows.map(({ size }) => size)).toEqual([set.size, set.size]);
});

test("an array with as many named properties as holes keeps both", () => {
  const row = Object.assign(new Array<number>(2), { 0: 1, name: 2 });
  expect(Object.keys(travel([row])[0] as object)).toEqual(["0", "name"]);
});
