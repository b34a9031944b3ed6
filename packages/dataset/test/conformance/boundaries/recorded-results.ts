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

/** Runs the cases without a recorded result on a real Spark, and rewrites the file with the results of exactly these cases. */
export async function recordResults(cases: readonly BoundaryCase[]): Promise<void> {
  const results = readResults();
  const queries = [...new Set(cases.map(queryOf))];
  const missing = [...new Map(cases.map((one) => [queryOf(one), one]))].filter(([query]) => !results.has(query));
  const options = Object.entries(settings).map(([name, value]) => `-D${name}=${value}`);
  const program = ["-cp", sparkClassPath(), path.join(import.meta.dirname, "Record.java")];
  const child = spawn("java", ["-Xmx1500m", "-XX:TieredStopAtLevel=1", ...openedForSpark, ...options, ...program], {
    cwd: tmpdir(),
  });
  const output = keepOutput(child);
  // Spark computes a query over `values` while it plans, without a job.
  const texts = missing.map(([query, one]) => `select ${query}${isRowWise(one) ? " from values (1)" : ""}`);
  child.stdin.end(texts.map((text) => `${JSON.stringify(text)}\n`).join(""));
  let done = 0;
  for await (const line of createInterface({ input: child.stdout })) {
    results.set(missing[done]?.[0] ?? "", JSON.parse(line) as Answer);
    done += 1;
    if (done % 1000 === 0) console.log(`recorded ${done} of ${missing.length}`);
  }
  const known = queries.filter((query) => results.has(query));
  writeFileSync(file, known.map((query) => `${JSON.stringify([query, results.get(query)])}\n`).join(""));
  if (done < missing.length) throw new Error(`Spark ended at ${texts[done]}\n${output()}`);
}
