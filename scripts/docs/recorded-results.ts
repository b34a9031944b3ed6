// Reads and writes docs/internals/measurements/NAME.json, the recorded results of `npm run bench -- NAME`.
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { CaseResult } from "@tutti/testkit";

const folder = path.resolve(import.meta.dirname, "../../docs/internals/measurements");

/** The result of a case and the machine that measured it. A figure is missing if the run did not keep it. */
export type RecordedResult = Pick<CaseResult, "name" | "reference" | "unit"> &
  Partial<CaseResult> & { readonly machine?: string };

export function recordedBenchmarks(): readonly string[] {
  return globSync("*.json", { cwd: folder })
    .map((file) => path.basename(file, ".json"))
    .toSorted();
}

/** Returns an empty list for a benchmark that was never recorded. */
export function readResults(benchmark: string): readonly RecordedResult[] {
  const file = path.join(folder, `${benchmark}.json`);
  if (!existsSync(file)) return [];
  return (JSON.parse(readFileSync(file, "utf8")) as { readonly results: readonly RecordedResult[] }).results;
}

export function writeResults(benchmark: string, results: readonly RecordedResult[]): void {
  const rounded = (_: string, value: unknown): unknown =>
    typeof value === "number" && !Number.isInteger(value) ? Number(value.toPrecision(7)) : value;
  writeFileSync(path.join(folder, `${benchmark}.json`), `${JSON.stringify({ benchmark, results }, rounded, 2)}\n`);
}

/** Replaces the recorded cases that were measured again, in their positions, and appends new cases. */
export function mergeResults(
  recorded: readonly RecordedResult[],
  measured: readonly RecordedResult[],
): readonly RecordedResult[] {
  // Cases with several references share a name, and `--case` always runs all of them.
  const byName = new Map([recorded, measured].flatMap((results) => [...Map.groupBy(results, ({ name }) => name)]));
  return [...byName.values()].flat();
}
