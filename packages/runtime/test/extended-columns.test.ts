import { deserialize, serialize } from "node:v8";
import { scaled } from "@tutti/testkit";
import fc from "fast-check";
import { expect, test } from "vitest";
import { codePoint } from "../../testkit/test/code-point.ts";
import { decodeRows, encodeRows } from "../src/codec/rows-codec.ts";
import { readBlock, shareRows } from "../src/blocks/stored-block.ts";

const plain = { noNullPrototype: true };
const few = { maxLength: 3 };
const leaves: readonly fc.Arbitrary<unknown>[] = [
  fc.integer(),
  fc.double(),
  fc.bigInt(),
  fc.boolean(),
  fc.string({ unit: codePoint, ...few }),
  fc.constantFrom("info", "größe 😀", ""),
  fc.date({ noInvalidDate: false }),
  fc.float32Array(few),
  fc.bigInt64Array(few),
  fc.uint8Array(few).map((bytes) => bytes.subarray(1)),
  fc.uint8Array(few).map((bytes) => Buffer.from(bytes)),
  fc.sparseArray(fc.integer(), few),
  fc.array(fc.nat(), few).map((items) => Object.assign([...items], { unit: "m" })),
  fc.nat().map((key) => new Map([[key, new Date(key)]])),
];

/** Generates the type of a column, as a generator of its values. */
function types(depth: number): fc.Arbitrary<fc.Arbitrary<unknown>> {
  const leaf = fc.nat(leaves.length - 1).map((index) => leaves[index]!);
  if (depth === 0) return leaf;
  const two = fc.tuple(types(depth - 1), types(depth - 1));
  return fc.oneof(
    leaf,
    two.map(([a]) => fc.array(a, few)),
    two.map(([a]) => fc.oneof(a, fc.constantFrom(null, undefined))),
    two.map(([a, b]) => fc.oneof(a, b)),
    two.map(([a, b]) => fc.tuple(a, b)),
    two.map(([a, b]) => fc.record({ a, 'b"\n': b }, plain)),
    two.map(([a, b]) => fc.record({ b, a }, { requiredKeys: [], ...plain })),
  );
}

test("generated rows arrive as they do through V8's serializer", () => {
  const property = fc.property(types(3), fc.constantFrom(9, 40, 130), fc.nat(), (type, numRuns, seed) => {
    const rows = fc.sample(type, { numRuns, seed });
    expect(readBlock(shareRows(rows))).toStrictEqual(deserialize(serialize(rows)));
  });
  fc.assert(property, { numRuns: scaled(150) });
});

const rowsOf = <T>(row: (index: number) => T): T[] => Array.from({ length: 64 }, (_, index) => row(index));

test.each<[string, (index: number) => unknown]>([
  ["dates", (index) => new Date(index)],
  ["typed arrays", (index) => Float32Array.of(index)],
  ["lists", (index) => [0.5, 1, "a"].slice(0, index % 4)],
  ["nullable values", (index) => (index % 2 ? index : null)],
  ["optional fields", (index) => (index % 2 ? { a: 1, b: 2 } : { b: 2 })],
])("%s bypass the serializer, except in a block that earlier releases read", (_, row) => {
  const header = serialize(0).subarray(0, 2);
  expect(Buffer.from(shareRows(rowsOf(row))).includes(header)).toBe(false);
  expect(Buffer.from(encodeRows(rowsOf(row))).includes(header)).toBe(true);
  expect(readBlock(shareRows(rowsOf(row)))).toStrictEqual(rowsOf(row));
});

test("the fields of each row keep their order", () => {
  const rows = rowsOf((index) => (index % 2 ? { a: 1, b: 2 } : { b: 3, a: 4 }));
  expect(JSON.stringify(readBlock(shareRows(rows)))).toBe(JSON.stringify(rows));
});

test.each([[new Date(1)], [new Float64Array(500)], [rowsOf(String)], [new Map()], [{ name: "a" }]])(
  "an object that rows share stays one object: %#",
  (shared) => {
    const rows = rowsOf((index) => (index % 2 ? { first: [shared] } : { second: shared }));
    for (const copies of [readBlock(shareRows(rows)), decodeRows(encodeRows(rows))] as (typeof rows)[])
      expect(new Set(copies.map((row) => row.first?.[0] ?? row.second)).size).toBe(1);
  },
);

test("a cycle within an irregular column survives", () => {
  const rows = rowsOf((index) => new Array<unknown>(index % 3).fill(0));
  rows[5]!.push({ owner: rows[5] });
  const copy = readBlock(shareRows(rows))[5] as { owner: unknown }[];
  expect(copy.at(-1)?.owner).toBe(copy);
});

test.each([() => new Date(0), () => new Int8Array(1), () => [1], () => rowsOf(Number)])(
  "a symbol key is rejected instead of being lost: %#",
  (make) => {
    const rows = [null, ...rowsOf(() => Object.assign(make(), { [Symbol("unit")]: 1 }))];
    expect(() => shareRows(rows)).toThrow("symbol keys");
  },
);
