// npm run bench -- <name> [--rounds N] [--case TEXT] [--json] [--record]: runs a benchmark and its reference in alternating rounds.
// If several packages have a benchmark with this name, all of them run. --case leaves out cases without TEXT in their names.
// --record stores the results in docs/internals/measurements and updates the documents. With --case it keeps the other cases.
import { globSync } from "node:fs";
import { cpus } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { measureCase, type Benchmark, type CaseResult } from "@tutti/testkit";
import { formatCount, writeMeasuredFiles } from "../docs/measured-page.ts";
import { mergeResults, readResults, writeResults } from "../docs/recorded-results.ts";

const root = path.resolve(import.meta.dirname, "../..");
const files = globSync("packages/*/bench/*.bench.ts", { cwd: root });
const nameOf = (file: string): string => path.basename(file, ".bench.ts");

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: "string", default: "7" },
    case: { type: "string", default: "" },
    record: { type: "boolean", default: false },
    json: { type: "boolean", default: false },
  },
});
const [wanted = ""] = positionals;
const roundCount = Number(values.rounds);
const chosen = files.filter((one) => nameOf(one) === wanted);
if (chosen.length === 0 || !Number.isSafeInteger(roundCount) || roundCount < 1) {
  const names = [...new Set(files.map(nameOf))].join(", ");
  console.error(
    `usage: npm run bench -- <name> [--rounds N] [--case TEXT] [--json] [--record], where <name> is one of: ${names}`,
  );
  process.exit(2);
}

const results: CaseResult[] = [];
const groups = new Map<string, readonly number[]>();
for (const file of chosen) {
  const { benchmark } = (await import(path.join(root, file))) as { readonly benchmark: Benchmark };
  const open = await benchmark.open();
  for (const one of open.cases.filter(({ name }) => name.includes(values.case))) {
    const result = await measureCase(one, roundCount, open.processIds);
    results.push(result);
    if (one.group !== undefined) groups.set(one.group, [...(groups.get(one.group) ?? []), result.ratio]);
    const target = result.targetRatioMax === undefined ? "" : `, target at most ${result.targetRatioMax.toFixed(2)}x`;
    const figures = Object.entries(result.figures ?? {}).map(([heading, value]) => `${heading}: ${value.toFixed(2)}`);
    const remarks = [...figures, ...(result.note === undefined ? [] : [result.note])];
    const cpu = result.cpuRatio === undefined ? "" : `\n  ${result.cpuRatio.toFixed(2)}x its CPU time`;
    console.log(`${result.name}
  ${result.ratio.toFixed(2)}x of the ${result.reference} (${result.ratioMin.toFixed(2)} to ${result.ratioMax.toFixed(2)}${target})${cpu}
  ${formatCount(result.unitsPerSecond)} ${result.unit}/s, the reference ${formatCount(result.referenceUnitsPerSecond)}
${remarks.map((line) => `  ${line}\n`).join("")}`);
  }
  for (const note of (await open.notes?.()) ?? []) console.log(note);
  await open.close?.();
}
if (results.length === 0) throw new RangeError(`no case of ${wanted} has "${values.case}" in its name`);
const mean = (ratios: readonly number[]): string =>
  Math.exp(ratios.reduce((sum, ratio) => sum + Math.log(ratio), 0) / ratios.length).toFixed(2);
const cpuRatios = results.flatMap(({ cpuRatio }) => cpuRatio ?? []);
const cpuShare = cpuRatios.length === 0 ? "" : `, ${mean(cpuRatios)}x the CPU time`;
const shares = `${mean(results.map(({ ratio }) => ratio))}x the time${cpuShare}`;
for (const [group, ratios] of groups) console.log(`geometric mean of ${ratios.length} ${group}: ${mean(ratios)}x`);
if (results.length > 1) console.log(`geometric mean of ${results.length} cases: ${shares}`);
const machine = `${cpus().length} × ${cpus()[0]?.model ?? "unknown"}, Node ${process.versions.node}`;
console.log(`medians of ${roundCount} rounds; ${machine}`);
if (values.record) {
  const measured = results.map((result) => ({ ...result, machine }));
  const recorded = readResults(wanted);
  const kept = values.case === "" ? measured : mergeResults(recorded, measured);
  for (const { name } of recorded)
    if (!kept.some((one) => one.name === name)) console.log(`removed the result of: ${name}`);
  writeResults(wanted, kept);
  writeMeasuredFiles();
  console.log(`recorded in docs/internals/measurements/${wanted}.json, and in the documents that show it`);
}
if (values.json) console.log(JSON.stringify({ benchmark: wanted, machine, roundCount, results }));
console.log(`${results.length} passed, 0 failed`);
