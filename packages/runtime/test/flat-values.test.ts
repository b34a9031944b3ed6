import { scaled } from "@tutti/testkit";
import fc from "fast-check";
import { expect, test } from "vitest";
import { codePoint } from "../../testkit/test/code-point.ts";
import { FlatItems, flatten, Flattened, unflatten } from "../src/codec/flat-values.ts";
import { move } from "../src/index.ts";
import { AnswerBoard } from "../src/threads/answer-board.ts";

const text = fc.oneof(
  fc.string({ unit: codePoint }),
  fc.constantFrom("", "\ud800", "é".repeat(3000), "x".repeat(5000)),
);
const { plain } = fc.letrec((tie) => ({
  plain: fc.oneof(
    { maxDepth: 4 },
    fc.oneof(fc.double(), fc.bigInt(), text, fc.constantFrom(undefined, null, true, false), fc.date()),
    fc.array(tie("plain")),
    fc.dictionary(fc.constantFrom("a", "b", "1", "", "toString"), tie("plain"), { noNullPrototype: true }),
  ),
}));

const textOf = (root: unknown): string =>
  JSON.stringify(root, (_, value: unknown) => (typeof value === "bigint" ? `${value}n` : value));

test("plain data arrives as after structuredClone, in a message and on a board", () => {
  const board = new AnswerBoard();
  fc.assert(
    fc.property(fc.array(plain), (values) => {
      board.clear();
      const unwritten = values.findIndex((value) => !board.write(value));
      expect(board.read()).toEqual(unwritten === -1 ? values : values.slice(0, unwritten));
      const copy = unflatten(structuredClone(flatten(values)!));
      expect(copy).toStrictEqual(structuredClone(values));
      // The order of keys.
      expect(textOf(copy)).toBe(textOf(values));
    }),
    { seed: 1, numRuns: scaled(80) },
  );
});

test("values that were flattened apart arrive together as each would alone", () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(plain, fc.boolean())), (pairs) => {
      const values = pairs.map(([value]) => [value, value]);
      const parts = values.map((value, index) => (pairs[index]![1] ? new Flattened(flatten(value)!) : value));
      expect(unflatten(flatten(parts)!)).toStrictEqual(structuredClone(values));
    }),
    { seed: 1, numRuns: scaled(40) },
  );
});

test("the items of a list arrive as each would alone, and one that is not flat leaves no trace", () => {
  fc.assert(
    fc.property(fc.array(plain), plain, (values, last) => {
      const items = values.flatMap((value) => [value, [value, value]]);
      const list = new FlatItems();
      for (const item of items) list.add(item, Infinity);
      expect(list.add({ last, other: new Map() }, Infinity)).toBe(false);
      const [copies, after] = unflatten(flatten([new Flattened(list.finish()), "after"])!) as [unknown[][], string];
      expect([copies, after]).toStrictEqual([structuredClone(items), "after"]);
      for (const [at, value] of values.entries()) {
        const [one, other] = copies[2 * at + 1]!;
        expect([Object.is(one, other), Object.is(one, copies[2 * at])]).toEqual([true, Object(value) !== value]);
      }
    }),
    { seed: 1, numRuns: scaled(40) },
  );
});

test("small buffers and their views arrive as after structuredClone, and a Buffer has memory of its own", () => {
  const types = [Uint8Array, Int16Array, Float32Array, Float64Array, BigInt64Array];
  const view = fc.record({ type: fc.constantFrom(...types), at: fc.nat(1), start: fc.nat(3), length: fc.nat(4) });
  fc.assert(
    fc.property(fc.uint8Array({ minLength: 128, maxLength: 128 }), fc.array(view), text, (bytes, views, beside) => {
      const buffers = [bytes.slice(0, 64).buffer, bytes.slice(64).buffer];
      const all = views.map(({ type, at, start, length }) => new type(buffers[at]!, 8 * start, length));
      const pooled = Buffer.from(bytes);
      const given = [pooled, beside, ...all, pooled, ...buffers, all[0]];
      const copy = unflatten(structuredClone(flatten(given)!)) as typeof given;
      const expected = structuredClone(given).map((one, at) => (given[at] === pooled ? pooled : one));
      expect(copy).toStrictEqual(expected);
      const sharingOf = (list: readonly unknown[]): unknown =>
        list.map((one) => [list.indexOf(one), list.indexOf((one as Uint8Array | undefined)?.buffer ?? list)]);
      expect(sharingOf(copy)).toEqual(sharingOf(given));
      expect((copy[0] as Buffer).buffer.byteLength).toBe(128);
    }),
    { seed: 1, numRuns: scaled(40) },
  );
});

test("shared objects and cycles stay", () => {
  const first = { next: {} };
  const second = { next: {} };
  first.next = first;
  const copy = unflatten(flatten([first, second, first, second])!) as (typeof first)[];
  expect(copy.map((one) => copy.indexOf(one))).toEqual([0, 1, 0, 1]);
  expect(copy[0]!.next).toBe(copy[0]);
});

test("many shapes and shared objects arrive as they are, also when the kept shapes are renewed", () => {
  const records = Array.from({ length: 1200 }, (_, n) => ({ [`key ${n % 1100}`]: n, ['"\ud800'.repeat(n % 3)]: n }));
  for (const count of [7, 8, 9, 1200]) {
    const values = [...records.slice(0, count), ...records.slice(0, count)];
    const copy = unflatten(flatten(values)!) as unknown[];
    expect(JSON.stringify(copy)).toBe(JSON.stringify(values));
    expect(new Set(copy).size).toBe(count);
  }
});

test("the first and the later records of a shape are equal, also within each other", () => {
  const nested = { inner: { inner: { inner: 1, 2: 2 }, 2: 3 }, 2: 4 };
  for (let round = 0; round < 2; round += 1)
    expect(JSON.stringify(unflatten(flatten(nested)!))).toBe(JSON.stringify(nested));
});

test("other values are left to the serializer", () => {
  const others: unknown[] = [
    new Array(2),
    /a/.exec("a"),
    Object.assign(new Array(1), { name: 1 }),
    JSON.parse('{ "__proto__": 1 }'),
    { [Symbol.iterator]: 1 },
    new Proxy({}, {}),
    Object.assign(new Date(), { name: 1 }),
    new Map(),
    Symbol.iterator,
    new Uint8Array(1_000_000).subarray(0, 1),
    new Uint8Array(new SharedArrayBuffer(1)),
    new ArrayBuffer(1, { maxByteLength: 2 }),
    new DataView(new ArrayBuffer(1)),
    new (class extends Uint8Array {})(1),
    move(new Uint8Array(1)),
    JSON.parse("[".repeat(200) + "]".repeat(200)),
  ];
  expect(others.map((value) => flatten({ value }))).toEqual(others.map(() => undefined));
});
