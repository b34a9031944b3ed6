import { expect, test } from "vitest";
import { measureRows, rowBytes } from "../../../src/rdd/tasks/row-bytes.ts";

/** It takes 100 bytes with its length. */
const text = "x".repeat(96);
const list = <T>(length: number, item: T) => Array<T>(length).fill(item);
const names = (length: number) => Array.from({ length }, (_, index) => String(index).padEnd(96));
const record = (length: number) => Object.fromEntries(names(length).map((name) => [name, text]));
const nested = (depth: number): unknown => (depth === 0 ? text.repeat(10) : [nested(depth - 1)]);

test.each<[string, number, unknown]>([
  ["an integer", 4, 1],
  ["a double", 8, 0.5],
  ["a bigint", 8, 1n],
  ["null", 1, null],
  ["a string", 100, text],
  ["a tuple", 104, [text, 1]],
  ["a record", 300, record(3)],
  ["a dictionary", 60_000, record(300)],
  ["a long list", 5200, [...list(50, 1), ...list(50, text)]],
  ["a set", 4000, new Set(names(40))],
  ["a map", 104, new Map([[1, text]])],
  ["a typed array", 80, new Float64Array(10)],
  ["a buffer", 80, new ArrayBuffer(80)],
  ["empty objects", 24, [{}, {}]],
  ["many tuples", 2000, list(20, [text])],
  ["a deep value", 964, nested(16)],
  ["a value below the deepest level", 136, nested(17)],
])("%s counts as %i bytes in each row", (_, bytes, row) => {
  expect(rowBytes([row])).toBe(bytes);
  expect(rowBytes(Array.from({ length: 128 }, () => structuredClone(row)))).toBe(128 * bytes);
});

test("the sample covers all parts of a batch", () => {
  expect([rowBytes([]), rowBytes([...list(500, 1), ...list(500, text)])]).toEqual([0, 52_000]);
});

test.each<[string, boolean, unknown]>([
  ["a tuple", false, list(32, text)],
  ["a list", true, list(33, text)],
  ["a record", false, record(256)],
  ["a dictionary", true, record(257)],
  ["a set", true, new Set([text])],
  ["bytes", true, new Uint8Array(100)],
  ["eight levels", false, nested(8)],
  ["nine levels", true, nested(9)],
])("rows that share %s count it once, as the codec does: %s", (_, sharesObjects, row) => {
  expect(measureRows([row, row, []])).toEqual({ bytes: rowBytes([row]) * (sharesObjects ? 1 : 2), sharesObjects });
});

test("an estimate calls no getter and no trap of a proxy", () => {
  const fail = () => expect.unreachable();
  const lazy = Object.defineProperty({}, "value", { enumerable: true, get: fail });
  expect(rowBytes([lazy, new Proxy({}, { ownKeys: fail })])).toBe(16);
});

test("an estimate visits only a few thousand values of a large graph", () => {
  const visitedCount = rowBytes([list(30, list(30, list(30, text)))]) / 100;
  expect(visitedCount).toBeGreaterThan(3000);
  expect(visitedCount).toBeLessThan(5000);
});
