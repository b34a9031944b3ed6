import { spawn } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { keepOutput } from "@tutti/testkit";
import { openedForSpark, sparkClassPath } from "../../spark/start-spark.ts";
import type { Answer } from "../run-case.ts";
import { isRowWise, withColumns, withLiterals, type BoundaryCase } from "./generate-cases.ts";

const file = path.join(import.meta.dirname, "spark-results.jsonl");

/** Returns the query that Spark runs for a case. It is the key of the recorded result. */
export function queryOf(one: BoundaryCase): string {
  if (isRowWise(one)) return withLiterals(one);
  const { call, input } = withColumns(one);
  return `${call} from ${input}${one.isEmpty === true ? " where false" : ""}`;
}

/** Returns Spark's results by their queries. */
export function readResults(): Map<string, Answer> {
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n").filter(Boolean) : [];
  return new Map(lines.map((line) => JSON.parse(line) as [string, Answer]));
}

const settings = {
  "spark.ui.enabled": "false",
  "spark.driver.host": "127.0.0.1",
  "spark.driver.bindAddress": "127.0.0.1",
  "spark.sql.session.timeZone": "UTC",
  "spark.sql.datetime.java8API.enabled": "true",
  // These only save time.
  "spark.sql.shuffle.partitions": "1",
  "spark.sql.adaptive.enabled": "false",
  "spark.sql.codegen.wholeStage": "false",
  "spark.sql.codegen.factoryMode": "NO_CODEGEN",
};

/** Runs queries on a real Spark, and returns their results. */
export async function askSpark(texts: readonly string[]): Promise<readonly Answer[]> {
  const options = Object.entries(settings).map(([name, value]) => `-D${name}=${value}`);
  const program = ["-cp", sparkClassPath(), path.join(import.meta.dirname, "Record.java")];
  const child = spawn("java", ["-Xmx1500m", "-XX:TieredStopAtLevel=1", ...openedForSpark, ...options, ...program], {
    cwd: tmpdir(),
  });
  const output = keepOutput(child);
  child.stdin.end(texts.map((text) => `${JSON.stringify(text)}\n`).join(""));
  const results: Answer[] = [];
  for await (const line of createInterface({ input: child.stdout }))
    if (results.push(JSON.parse(line) as Answer) % 1000 === 0)
      console.log(`Spark ran ${results.length} of ${texts.length}`);
  if (results.length < texts.length) throw new Error(`Spark ended at ${texts[results.length]}\n${output()}`);
  return results;
}

/** Runs the cases without a recorded result on a real Spark, and rewrites the file with the results of exactly these cases. */
export async function recordResults(cases: readonly BoundaryCase[]): Promise<void> {
  const results = readResults();
  const byQuery = [...new Map(cases.map((one) => [queryOf(one), one]))];
  const missing = byQuery.filter(([query]) => !results.has(query));
  // Spark computes a query over `values` while it plans, without a job.
  const found = await askSpark(
    missing.map(([query, one]) => `select ${query}${isRowWise(one) ? " from values (1)" : ""}`),
  );
  for (const [index, [query]] of missing.entries()) results.set(query, found[index] as Answer);
  writeFileSync(file, byQuery.map(([query]) => `${JSON.stringify([query, results.get(query)])}\n`).join(""));
}
