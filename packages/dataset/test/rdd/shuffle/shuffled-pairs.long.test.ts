import { scaled } from "@tutti/testkit";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { codePoint } from "../../../../testkit/test/code-point.ts";
import { createContext } from "../../../src/index.ts";
import { hashKey } from "../../../src/rdd/hash-key.ts";

// All blocks go through files.
const tutti = createContext({ threads: 1, memoryBytesMax: 64 });
afterAll(() => tutti.close());

const simple: readonly fc.Arbitrary<unknown>[] = [
  fc.integer(),
  fc.double(),
  fc.bigInt(),
  fc.string({ unit: codePoint }),
  fc.constantFrom("", "\ud800", "\udc00", "é".repeat(9000), "😀".repeat(9000)),
  fc.constantFrom(undefined, null, NaN, -0, true),
  fc.date({ noInvalidDate: true }),
  fc.tuple(fc.string(), fc.double()),
];
const keys = [...simple, fc.oneof(...simple)];
const values = [...keys, fc.uint8Array(), fc.sparseArray(fc.nat(), { maxLength: 2 }), fc.constant(/(a)/.exec("ba"))];

test("a shuffle returns odd keys and values exactly", async () => {
  const lists = fc
    .tuple(fc.constantFrom(...keys), fc.constantFrom(...values))
    .chain(([key, value]) => fc.array(fc.tuple(key, value)));
  const property = fc.asyncProperty(lists, async (pairs) => {
    const rdd = tutti.parallelize(pairs, { partitionCount: 2 }).map(([key, value]) => [key as string, value] as const);
    const expected = pairs.toSorted(([left], [right]) => (hashKey(left) % 3) - (hashKey(right) % 3));
    expect(await rdd.partitionBy(3).collect()).toStrictEqual(expected);
  });
  await fc.assert(property, { numRuns: scaled(60), seed: 1 });
});

test("a shuffle keeps the named properties of pairs and the lengths of arrays", async () => {
  const numbers = tutti.range(3, { partitionCount: 1 });
  const named = numbers.map((n) => Object.assign([n, n] as const, { name: n })).repartition(1);
  expect((await named.collect()).map(({ name }) => name)).toEqual([0, 1, 2]);
  const uneven = numbers.map((n) => (n === 1 ? [n, n, n] : [n, n])).repartition(1);
  expect((await uneven.collect()).map(({ length }) => length)).toEqual([2, 3, 2]);
});

test("shared numbers from a file stay unchanged when the next block is read", async () => {
  const arrays = tutti.range(3, { partitionCount: 3 }).map((n) => new Float64Array(new SharedArrayBuffer(8)).fill(n));
  expect((await arrays.repartition(1).collect()).map(([n]) => n)).toEqual([0, 1, 2]);
});
