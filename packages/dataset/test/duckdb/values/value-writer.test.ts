import { createPrng, type Prng } from "@tutti/stdx";
import { scaledSeeds } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext, decimal, struct, t, timestamp, udf } from "../../../src/index.ts";
import { jsonText, jsonValue } from "../../../src/values/json-rows.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const schema = {
  text: t.string.nullable(),
  flag: t.boolean.nullable(),
  tiny: t.byte.nullable(),
  small: t.short.nullable(),
  big: t.long.nullable(),
  half: t.float.nullable(),
  real: t.double.nullable(),
  day: t.date.nullable(),
  at: t.timestamp.nullable(),
  price: t.decimal(30, 2).nullable(),
  bytes: t.binary.nullable(),
  lines: t.array(t.struct({ words: t.array(t.string.nullable()).nullable() }).nullable()).nullable(),
  counts: t.map(t.string, t.int.nullable()).nullable(),
};

/** The lengths lie around the limits of inline and of joined strings. */
function drawText(prng: Prng): string {
  const length = [0, 3, 11, 31, 127][prng.nextBelow(5)]! + prng.nextBelow(3);
  const letters = [
    ["a", "b", "\0"],
    ["a", "é", "€", "😀", "\ufeff"],
  ][prng.nextBelow(2)]!;
  return Array.from({ length }, () => letters[prng.nextBelow(letters.length)]).join("");
}

/** Rows from `nullsEnd` on have no NULL, so that a vector with a mask is used again without one. */
function drawRows(prng: Prng, { count, nullsEnd }: { readonly count: number; readonly nullsEnd: number }) {
  return Array.from({ length: count }, (_, id) => {
    const maybe = <T>(value: T): T | null => (id < nullsEnd && prng.nextBelow(5) === 0 ? null : value);
    const some = <T>(draw: () => T): T[] => Array.from({ length: prng.nextBelow(4) }, draw);
    const number = prng.nextBelow(200) - 100;
    const value = {
      text: maybe(drawText(prng)),
      flag: maybe(number > 0),
      tiny: maybe(number),
      small: maybe(number * 300),
      big: maybe(BigInt(number) * 2n ** 46n),
      half: maybe(number / 2),
      real: maybe([number / 7, -0, Number.NaN, -Infinity][id % 4]!),
      day: maybe(new Date(number * 86_400_000)),
      at: maybe(timestamp(`2024-05-17T10:00:00.00${1100 + number}Z`)),
      price: maybe(decimal(`${BigInt(number) * 10n ** 22n}.25`)),
      bytes: maybe(new TextEncoder().encode(drawText(prng))),
      lines: maybe(some(() => maybe({ words: maybe(some(() => maybe(drawText(prng)))) }))),
      counts: maybe(new Map(some(() => [drawText(prng), maybe(number)] as const))),
    };
    return { id, value: maybe(value) };
  });
}

test.each(scaledSeeds(1))("values come back unchanged from rows and from a function, with seed %i", async (seed) => {
  const rows = drawRows(createPrng(seed), { count: 2300, nullsEnd: 2048 });
  const type = t.struct(schema).nullable();
  const frame = tutti.createDataFrame(rows, struct({ id: t.int, value: type }));
  const expected = rows.map((row) => jsonText(row));
  expect((await frame.collect()).map((row) => jsonText(row))).toEqual(expected);
  const valueAt = udf([t.int], type, (id) => rows[id]!.value);
  const computed = frame.select("id", (c) => valueAt(c.id).as("value"));
  expect((await computed.collect()).map((row) => jsonText(row))).toEqual(expected);
  // The engine compares prefixes and padding, which a reader ignores.
  const copied = frame.selectExpr("value.text as a", "string(binary(value.text)) as b", "concat(value.text, '') as c");
  expect(await copied.filter("not (a <=> b and a <=> c)").count()).toBe(0);
});

test("a lone surrogate becomes the replacement character at any length", async () => {
  const texts = ["\ud800", `${"a".repeat(20)}\ud800`, `\udc00${"a".repeat(200)}`];
  const rows = await tutti.createDataFrame(texts.map((text) => ({ text }))).collect();
  expect(rows.map(({ text }) => text)).toEqual(texts.map((text) => text.toWellFormed()));
});

test.each(scaledSeeds(1))("the JSON value of a row is its parsed JSON text, with seed %i", (seed) => {
  const rows = drawRows(createPrng(seed), { count: 200, nullsEnd: 200 });
  expect(jsonValue(rows)).toEqual(JSON.parse(jsonText(rows)));
});
