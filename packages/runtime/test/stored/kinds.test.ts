// A detached job stores its zero values, its accumulators and the rows of its result.
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { cloneValue, decodeRows, deserializeValue, type PackedValue } from "../../src/internal.ts";

const sample = JSON.parse(readFileSync(new URL("kinds.json", import.meta.url), "utf8")) as Record<string, string>;
const bytesOf = (name: string) => new Uint8Array(Buffer.from(sample[name]!, "base64"));

test.each([
  ["value", () => cloneValue(deserializeValue(bytesOf("value")) as PackedValue)],
  ["block", () => decodeRows(bytesOf("block"))[0]],
])("a stored %s has an object without a prototype", (_, read) => {
  const counts = read();
  expect([Object.getPrototypeOf(counts), counts]).toEqual([null, { word: 2 }]);
});

test("a block of release 0.2.0 has a column of records without a prototype", () => {
  const rows = decodeRows(bytesOf("column"));
  expect(rows.map((row) => [Object.getPrototypeOf(row), row])).toEqual(
    Array.from({ length: 100 }, (_, index) => [null, { word: index }]),
  );
});
