import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import fc from "fast-check";
import { expect, test } from "vitest";
import { extractRows } from "../../../src/formats/json/extract-rows.ts";
import { findRowsAt } from "../../../src/formats/json/rows-path.ts";

async function rowsOf(json: string, rowsAt: string, chunkBytes: number = 3): Promise<unknown[]> {
  const bytes = Buffer.from(json);
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, index) =>
    bytes.subarray(index * chunkBytes, (index + 1) * chunkBytes),
  );
  const lines = await text(extractRows(Readable.from(chunks), { file: "a.json", rowsAt }));
  return lines.split("\n").flatMap((line) => (line.trim() === "" ? [] : [JSON.parse(line) as unknown]));
}

test("the extracted rows are those that JSON.parse finds at the path, wherever the chunks end", async () => {
  const key = fc.oneof(fc.constantFrom("data", "0", "a.b", '"]\\', ""), fc.string({ unit: "grapheme", maxLength: 3 }));
  const other = fc.oneof(fc.jsonValue({ maxDepth: 2 }), fc.constant({ data: [{ wrong: '"],[' }] }), fc.constant([[1]]));
  const levels = fc.array(fc.tuple(fc.oneof(key, fc.nat(2)), other), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.asyncProperty(
      fc.array(other),
      levels,
      fc.nat(2),
      fc.integer({ min: 1, max: 40 }),
      async (rows, steps, indent, size) => {
        const document = steps.reduceRight<unknown>(
          (inner, [step, beside]) =>
            typeof step === "number"
              ? [...Array.from({ length: step }, () => beside), inner, beside]
              : { [`${step}<`]: beside, [step]: inner, [`${step}>`]: step },
          rows,
        );
        const path = steps.map(([step]) => `[${JSON.stringify(step)}]`).join("");
        const json = JSON.stringify(document, undefined, indent);
        expect(await rowsOf(`\uFEFF${json}\n${json}`, path, size)).toEqual(
          JSON.parse(JSON.stringify([...rows, ...rows])),
        );
      },
    ),
    { seed: 1, numRuns: 150 },
  );
});

test.each([
  ['{"data":[{"a":1},{"a":2', /byte 23: the file ends inside a value/],
  ['{"data":[{"a":1}],"next":', /the file ends inside a value/],
  ['{"data":[{"a":1,{"a":2}]}', /unexpected \]/],
  ['{"data":[{"a":"x},{"a":"y"}]}', /characters follow a closing quote/],
  ['{"data":[\n{"a":"x},\n{}]}', /line 2\n.*no closing quote/],
  ['callback({"data":[]})', /expected an object or an array/],
  ['{"data":{"items":[{}]}}', /no array at rowsAt: "data"\n.*pass rowsAt: "data.items"/],
  ['{"data":[{}]}\n{"error":"busy"}', /line 2\n.*\neach value of the file must have/],
])("%j is rejected", async (json, message) => {
  await expect(rowsOf(json, "data")).rejects.toThrow(message);
});

test("null in place of the array has no rows, and a key may have escapes", async () => {
  expect(await rowsOf(String.raw`{"data":null} {"d\u0061ta":[1]}`, "data")).toEqual([1]);
});

test.each([
  ['{"links":[{"a":1}],"data":[{"tags":[{"b":1}]},{"tags":[]}]}', ["data", "links"]],
  ['{"bbox":[1,2],"features":[{"geometry":{"coordinates":[[1,2],[3,4]]}}]}', ["features"]],
  ['[{"page":1},[{"year":2023},{"year":2024}]]', ["[1]"]],
  ['[{"meta":{"a":1}},{"boards":[{"a":1},{"a":"cut', ["[1].boards"]],
  ['{"a.b":{"series":[{"data":[{"x":1},{"x":2}]}]}}', ['["a.b"].series', '["a.b"].series[0].data']],
  ['{"series":[{"data":[{"x":1},{"x":"cut', ["series[0].data"]],
  ['{"data":[[1,2],[3,4]]}\n{"data":[[5,6]]}', ["data"]],
  ['[{"tags":[{"a":1}]},{"tags":[{"a":2}]}]', []],
  ['{"text":"[{}]","ids":[1,2]}', []],
])("the candidates of %j are %j", (json, paths) => {
  expect(findRowsAt(json)).toEqual(paths);
});
