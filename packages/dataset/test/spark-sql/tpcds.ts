import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Tally } from "@tutti/testkit";
import { createContext, type FrameSource } from "../../src/index.ts";
import { connectSpark } from "../../src/spark/index.ts";
import { startSpark } from "../spark/start-spark.ts";
import { differenceOf, resultOf, type TextResult } from "./text-result.ts";
import { makeTpcdsTables, tablesIn } from "./tpcds-tables.ts";

const withRowsMin = 90;
const bindMsMax = 20;

/** A result, or the code of an error. */
type Outcome = TextResult | string;

/** Runs Spark's texts of TPC-DS here, and compares them with the results of the same texts on real Spark. */
export async function checkTpcds(
  tally: Tally,
  { texts, scale, only }: { readonly texts: string; readonly scale: number; readonly only: string | undefined },
): Promise<void> {
  const directory = await makeTpcdsTables(scale);
  const names = readdirSync(texts).filter(
    (file) => only === undefined || only.split(",").includes(path.parse(file).name),
  );
  const queries = new Map(names.map((file) => [path.parse(file).name, readFileSync(path.join(texts, file), "utf8")]));
  await recordSpark(directory, queries);
  await using tutti = createContext();
  await createViews(tutti, directory);
  let withRowsCount = 0;
  for (const [name, sql] of queries) {
    const expected = JSON.parse(readFileSync(recordOf(directory, name), "utf8")) as Outcome;
    const found = await outcomeOf(() => resultOf(tutti.sparkSql(sql), "UTC"));
    if (typeof expected !== "string" && expected.rows.length > 0) withRowsCount += 1;
    tally.record(`TPC-DS ${name}`, problemOf(expected, found));
  }
  const times = [...queries].map(([name, sql]) => ({ name, ms: bindMsOf(tutti, sql) })).sort((a, b) => b.ms - a.ms);
  const [slowest, median] = [times[0], times[times.length >> 1]];
  console.log(`TPC-DS at scale ${scale}: ${withRowsCount} of ${queries.size} results have rows`);
  console.log(`parsing and binding: median ${median?.ms.toFixed(1)} ms, ${slowest?.name} ${slowest?.ms.toFixed(1)} ms`);
  await tally.check(`each query is parsed and bound in ${bindMsMax} ms`, () =>
    assert.ok(slowest && slowest.ms <= bindMsMax),
  );
  if (only === undefined)
    await tally.check(`at least ${withRowsMin} results have rows`, () => assert.ok(withRowsCount >= withRowsMin));
}

function problemOf(expected: Outcome, found: Outcome): string | undefined {
  if (typeof expected !== "string" && typeof found !== "string") return differenceOf(expected, found)?.message;
  const text = (one: Outcome): string => (typeof one === "string" ? `the error ${one}` : `${one.rows.length} rows`);
  return expected === found && found === "division-by-zero"
    ? undefined
    : `expected ${text(expected)}, got ${text(found)}`;
}

function outcomeOf(run: () => Promise<TextResult>): Promise<Outcome> {
  return Promise.resolve()
    .then(run)
    .catch((thrown: Error & { readonly code?: string }) =>
      thrown.code === "division-by-zero" ? thrown.code : thrown.message,
    );
}

/** The columns of the views are known, so that `sparkSql` binds the query before it returns. */
function bindMsOf(source: FrameSource, sql: string): number {
  const times = Array.from({ length: 7 }, () => {
    const start = performance.now();
    source.sparkSql(sql);
    return performance.now() - start;
  });
  return times.sort((a, b) => a - b)[3] ?? Infinity;
}

async function createViews(source: FrameSource, directory: string): Promise<void> {
  for (const table of tablesIn(directory)) {
    const frame = source.read.parquet(path.join(directory, table));
    await frame.schema();
    frame.createOrReplaceTempView(table);
  }
}

function recordOf(directory: string, name: string): string {
  return path.join(directory, `${name}.spark.json`);
}

/** Stores Spark's results beside the tables, unless an earlier run has. Spark parses the texts itself. */
async function recordSpark(directory: string, queries: ReadonlyMap<string, string>): Promise<void> {
  const missing = [...queries].filter(([name]) => !existsSync(recordOf(directory, name)));
  if (missing.length === 0) return;
  const server = await startSpark({}, []);
  try {
    await using spark = await connectSpark(server.address);
    for (const table of tablesIn(directory))
      await spark
        .sql(`create temporary view ${table} using parquet options (path '${path.join(directory, table)}')`, {})
        .collect();
    for (const [index, [name, sql]] of missing.entries()) {
      const outcome = await outcomeOf(() => resultOf(spark.sql(sql, {}), "UTC"));
      if (typeof outcome === "string" && outcome !== "division-by-zero")
        throw new Error(`${name} failed on Spark: ${outcome}`);
      writeFileSync(recordOf(directory, name), JSON.stringify(outcome));
      if (index % 10 === 9) console.log(`Spark has run ${index + 1} of ${missing.length} queries`);
    }
  } finally {
    await server.stop();
  }
}
