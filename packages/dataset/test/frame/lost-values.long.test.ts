import { mkdtemp, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { expect, test } from "vitest";
import { connectEngine } from "../../src/duckdb/connection/duckdb.ts";
import { struct, t } from "../../src/index.ts";
import { collectWarnings } from "../collect-warnings.ts";
import { openWithFolder } from "../open-with-folder.ts";

const { tutti, directory } = await openWithFolder();

/** Creates a directory with the files `0`, `1` … */
async function folder(...contents: readonly (string | Uint8Array)[]): Promise<string> {
  const top = await mkdtemp(path.join(directory, "folder-"));
  for (const [index, content] of contents.entries()) await writeFile(`${top}/${index}`, content);
  return top;
}

/** The same with the results of queries, as Parquet files. */
async function parquetFolder(...queries: readonly string[]): Promise<string> {
  const top = await folder();
  const engine = await connectEngine();
  for (const [index, query] of queries.entries())
    await engine.run(`COPY (${query}) TO '${top}/${index}' (FORMAT parquet)`);
  engine.close();
  return top;
}

async function warningsOf(frame: { collect(): Promise<unknown> }): Promise<string[]> {
  return (await collectWarnings(() => frame.collect())).warnings;
}

const filler = (count: number): string =>
  `{"id":1,"user":{"name":"${"a".repeat(1000)}"},"items":[{"n":1}]}\n`.repeat(count);

test.each([
  ["error", '{"id":2,"error":"timeout"}'],
  ["user.age", '{"user":{"age":3}}'],
  ["items.price", '{"items":[{"n":2},{"price":1.5}]}'],
])("a JSON key after the sample causes a warning with the file and the option: %s", async (key, line) => {
  const top = await folder(filler(1), `${filler(300)}${line}\n`);
  const warning: unknown = expect.stringMatching(new RegExp(`${top}/1: .*"${key}".*read\\.schema`));
  expect(await warningsOf(tutti.read.json(top))).toEqual([warning]);
  expect(await warningsOf(tutti.read.schema(struct({ id: t.long.nullable() })).json(top))).toEqual([]);
});

test("late JSON keys are also reported in the first file, in arrays and for writes, and known keys are not", async () => {
  const array = await folder(`[${filler(4500).replaceAll("\n", ",")}{"late":1}]`);
  const { warnings } = await collectWarnings(() => tutti.read.json(array).write.parquet(`${array}-out`));
  expect(warnings).toEqual([expect.stringContaining('"late"')]);
  expect(await warningsOf(tutti.read.json(await folder(filler(1), filler(300))))).toEqual([]);
});

test("JSON lines with NaN and Infinity, as Python writes them, keep their keys", async () => {
  const top = await folder('{"level":NaN,"note":"NaN"}\n{"level":-Infinity,"id":2}\n');
  expect(await tutti.read.json(top).collect()).toEqual([
    { level: Number.NaN, note: "NaN", id: null },
    { level: -Infinity, note: null, id: 2n },
  ]);
});

test("a JSON integer that no double holds keeps its digits among fractions", async () => {
  const top = await folder('{"n":9007199254740993,"m":9007199254740993,"x":1e300}\n{"n":2.5,"m":1,"x":2.5}\n');
  expect(await warningsOf(tutti.read.json(top))).toEqual([expect.stringMatching(/"n" is read as a string/)]);
  expect(await tutti.read.json(top).first()).toEqual({ n: "9007199254740993", m: 9007199254740993n, x: 1e300 });
});

test("large doubles that JavaScript writes without an exponent stay doubles among fractions", async () => {
  const rows = [{ n: 1.5 }, { n: 1e20 }, { n: 2 ** 60 }, { n: -1.234_567_890_123_456_7e20 }];
  const top = await folder(rows.map((row) => JSON.stringify(row)).join("\n"));
  expect(await tutti.read.json(top).collect()).toEqual(rows);
});
