import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Tally } from "@tutti/testkit";
import { QueryScope } from "../../../src/base/queries/query-scope.ts";
import { sessionOf } from "../../../src/frame/data-frame-handle.ts";
import { planOf } from "../../../src/frame/frame-plan.ts";
import { createContext, type DataFrame, type FrameSource } from "../../../src/index.ts";
import type { Resolved, ResolvedPlan } from "../../../src/plan/nodes/resolved-plan.ts";
import { connectSpark } from "../../../src/spark/index.ts";
import { startSpark } from "../../spark/start-spark.ts";
import { differenceOf, resultOf, type TextResult } from "./text-result.ts";
import { makeTpcdsTables, tablesIn } from "./tpcds-tables.ts";

const withRowsMin = 90;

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
    tally.record(`TPC-DS ${name}`, problemOf(expected, found, await sortKeysOf(tutti.sparkSql(sql))));
  }
  const times = [...queries].map(([name, sql]) => ({ name, ms: bindMsOf(tutti, sql) })).sort((a, b) => b.ms - a.ms);
  const slowest = times[0];
  const median = times[times.length >> 1];
  console.log(`TPC-DS at scale ${scale}: ${withRowsCount} of ${queries.size} results have rows`);
  console.log(`parsing and binding: median ${median?.ms.toFixed(1)} ms, ${slowest?.name} ${slowest?.ms.toFixed(1)} ms`);
  if (only === undefined)
    await tally.check(`at least ${withRowsMin} results have rows`, () => assert.ok(withRowsCount >= withRowsMin));
}

/** Returns the positions of the columns that order a result. undefined: a key is no column of it. */
async function sortKeysOf(frame: DataFrame): Promise<readonly number[] | undefined> {
  const positionOf = (value: Resolved | undefined): number => (value?.kind === "column" ? value.index : -1);
  const keysOf = (plan: ResolvedPlan): readonly number[] => {
    if (plan.kind === "sort") return plan.keys.map(({ input }) => positionOf(input));
    if (plan.kind === "limit") return keysOf(plan.input);
    if (plan.kind !== "project") return [];
    return keysOf(plan.input).map((key) => (key === -1 ? key : plan.columns.map(positionOf).indexOf(key)));
  };
  const keys = keysOf(await sessionOf(frame).analyze(planOf("TPC-DS", frame), QueryScope.root()));
  return keys.includes(-1) ? undefined : keys;
}

/** Rows with equal sort keys can have any order. */
function orderedDifference(
  expected: TextResult,
  found: TextResult,
  keys: readonly number[] | undefined,
): string | undefined {
  if (keys === undefined) return differenceOf(expected, found)?.message;
  const keysOf = ({ schema, rows }: TextResult): TextResult => ({
    schema,
    rows: rows.map((row) => keys.map((key) => row.split("\t")[key]).join("\t")),
  });
  return (differenceOf(expected, found, false) ?? differenceOf(keysOf(expected), keysOf(found)))?.message;
}

function problemOf(expected: Outcome, found: Outcome, keys: readonly number[] | undefined): string | undefined {
  if (typeof expected !== "string" && typeof found !== "string") return orderedDifference(expected, found, keys);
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

/** The columns of the views are known, so that `sparkSql` binds the query before it returns. Returns the median CPU time. */
function bindMsOf(source: FrameSource, sql: string): number {
  const times = Array.from({ length: 15 }, () => {
    const start = process.threadCpuUsage();
    source.sparkSql(sql);
    const { user, system } = process.threadCpuUsage(start);
    return (user + system) / 1000;
  });
  return times.sort((a, b) => a - b)[7] ?? Infinity;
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
