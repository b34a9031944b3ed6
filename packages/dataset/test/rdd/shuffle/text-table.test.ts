import { scaled } from "@tutti/testkit";
import fc from "fast-check";
import { expect, test } from "vitest";
import { codePoint } from "../../../../testkit/test/code-point.ts";
import { TextTable } from "../../../src/rdd/shuffle/text-table.ts";
import { createKeyedTable } from "../../../src/rdd/shuffle/keyed-table.ts";

function count(texts: readonly string[]): TextTable {
  const table = new TextTable();
  for (const text of texts) {
    const position = table.find(text);
    if (position < 0) table.add(text, 1);
    else table.values[position] = (table.values[position] as number) + 1;
  }
  return table;
}

function countByMap(texts: readonly string[]): [string, number][] {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  return [...counts];
}

const pairsOf = ({ keys, values }: TextTable) => keys.map((key, position) => [key, values[position]]);

test("texts are counted as by a Map, in the same order", () => {
  const text = fc.oneof(fc.string({ maxLength: 2 }), fc.string({ unit: codePoint, maxLength: 100 }));
  fc.assert(
    fc.property(fc.array(text, { maxLength: 3000, size: "max" }), (texts) => {
      expect(pairsOf(count(texts))).toEqual(countByMap(texts));
    }),
    { seed: 7, numRuns: scaled(12) },
  );
});

test("thousands of long texts that differ only in the middle are not compared with each other", () => {
  const texts = Array.from({ length: 5000 }, (_, index) => `${"a".repeat(40)}${index}${"b".repeat(40)}`);
  const table = count(texts);
  expect(pairsOf(table)).toEqual(countByMap(texts));
  let readCount = 0;
  Object.assign(table, {
    keys: new Proxy(table.keys, { get: (keys, name) => ((readCount += 1), Reflect.get(keys, name) as unknown) }),
  });
  expect(table.find(texts[4999]!)).toBe(4999);
  expect(readCount).toBeLessThan(300);
});

test("a table keeps the first of equal keys, and 0 for -0", () => {
  const table = createKeyedTable();
  const combine = { create: undefined, merge: (a: unknown, b: unknown) => (a as number) + (b as number) };
  for (const key of [-0, "a", 0, [1], "a", [1], null]) table.add(key, 1, combine);
  expect(table.drain()).toEqual([
    ["a", 2],
    [0, 2],
    [null, 1],
    [[1], 2],
  ]);
  expect(table.drain()).toEqual([]);
});
