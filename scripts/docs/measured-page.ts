// Generates the charts, tables and single figures of the documents from docs/internals/measurements. HACKING.md describes the markers.
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { drawBarChart, type BarChart } from "./bar-chart.ts";
import { readResults, recordedBenchmarks, type RecordedResult } from "./recorded-results.ts";

const root = path.resolve(import.meta.dirname, "../..");
const page = "docs/internals/measurements/index.md";
const chartFolder = "charts";
/** Fewer results get a table only. */
const barCountMin = 3;
/** The chart of a longer series beside one reference has all cases, and its table only three. */
const rowCountMax = 9;

const blockPattern = /^(<!-- results (\S+)(?: \/(.*)\/)? -->\n)[\s\S]*?^(<!-- end -->)/gm;
const figurePattern = /(<!-- (?:ratio|worst) (\S+): (.*?) -->).*?(<!-- end -->)/g;

type Column = readonly [heading: string, cellOf: (result: RecordedResult) => string | undefined];

/** Returns the contents of all files that depend on the recorded results, by path from the root of the repository. */
export function generateMeasuredFiles(): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  const results = new Map(recordedBenchmarks().map((benchmark) => [benchmark, readResults(benchmark)]));
  const unshown = new Map([...results].flatMap(([benchmark, all]) => all.map((one) => [one, benchmark] as const)));
  const blockCounts = new Map<string, number>();
  const fill = (_: string, start: string, benchmark: string, filter: string | undefined, end: string): string => {
    const chosen = (results.get(benchmark) ?? []).filter(
      (one) => unshown.has(one) && new RegExp(filter ?? "").test(one.name),
    );
    if (chosen.length === 0) throw new Error(`${page}: no recorded result belongs to ${start.trim()}`);
    for (const one of chosen) unshown.delete(one);
    const number = (blockCounts.get(benchmark) ?? 0) + 1;
    blockCounts.set(benchmark, number);
    const chart = chartOf(chosen);
    const image = `${chartFolder}/${benchmark}-${number}.svg`;
    if (chart !== undefined) files.set(`docs/internals/measurements/${image}`, drawBarChart(chart));
    const picture = chart === undefined ? [] : [`![${chart.title}](${image})`];
    return `${start}\n${[...picture, tableOf(tableRowsOf(chosen)), ...remarksOn(chosen)].join("\n\n")}\n\n${end}`;
  };
  files.set(page, read(page).replaceAll(blockPattern, fill));
  const [missing] = unshown.values();
  if (missing !== undefined) throw new Error(`${page} needs the lines <!-- results ${missing} --> and <!-- end -->`);

  for (const document of globSync(["README.md", "docs/*.md", "docs/{guide,how-to,reference}/*.md"], { cwd: root })) {
    const text = files.get(document) ?? read(document);
    if (!text.includes("<!-- ratio ")) continue;
    const quote = (_: string, start: string, benchmark: string, name: string, end: string): string => {
      const isMeant = (one: RecordedResult): boolean =>
        name.startsWith("/") ? new RegExp(name.slice(1, -1)).test(one.name) : one.name === name;
      const ratios = (results.get(benchmark) ?? []).filter(isMeant).flatMap(({ ratio }) => ratio ?? []);
      if (ratios.length === 0) throw new Error(`${document}: no recorded ratio belongs to ${start}`);
      const ratio = start.startsWith("<!-- worst ") ? Math.max(...ratios) : geometricMean(ratios);
      return `${start}${formatRatio(ratio)}${end}`;
    };
    files.set(document, text.replaceAll(figurePattern, quote));
  }
  return files;
}

export function writeMeasuredFiles(): void {
  const files = generateMeasuredFiles();
  for (const chart of globSync(`${root}/docs/internals/measurements/${chartFolder}/*.svg`)) rmSync(chart);
  for (const [file, text] of files) writeFileSync(path.join(root, file), text);
}

function read(file: string): string {
  return readFileSync(path.join(root, file), "utf8");
}

function chartOf(results: readonly RecordedResult[]): BarChart | undefined {
  const reference = shared(results.map((one) => one.reference));
  const ratios = results.flatMap(({ name, reference: own, ratio }) => {
    const label = reference !== undefined || name.includes("beside") ? name : `${name}, beside ${own}`;
    return ratio === undefined ? [] : [{ label, value: ratio, text: formatRatio(ratio) }];
  });
  if (ratios.length >= barCountMin) {
    const title = `Time ratio${reference === undefined ? "" : ` beside ${reference}`}. Below 1, Tutti is faster.`;
    return { title, bars: ratios, scale: "ratio" };
  }
  const unit = shared(results.map((one) => one.unit));
  const speeds = results.flatMap(({ name, unitsPerSecond: value }) =>
    value === undefined ? [] : [{ label: name, value, text: formatCount(value) }],
  );
  if (unit === undefined || speeds.length < barCountMin) return undefined;
  return { title: `Speed in ${unit} a second. Longer is faster.`, bars: speeds, scale: "linear" };
}

function tableRowsOf(results: readonly RecordedResult[]): readonly RecordedResult[] {
  const isSeries =
    shared(results.map((one) => one.reference)) !== undefined &&
    results.every((one) => one.ratio !== undefined) &&
    notesOn(results).numbered.length === 0;
  if (!isSeries || results.length <= rowCountMax) return results;
  const sorted = results.toSorted((a, b) => (a.ratio ?? 0) - (b.ratio ?? 0));
  return [0, sorted.length >> 1, -1].flatMap((index) => sorted.at(index) ?? []);
}

/**
 * Leaves out columns without any value. The speed of the reference is left out, too, because a ratio is the median of
 * the rounds, and not the quotient of the two speeds.
 */
function tableOf(results: readonly RecordedResult[]): string {
  const unit = shared(results.map((one) => one.unit));
  const reference = shared(results.map((one) => one.reference));
  const speed = (perSecond: number | undefined, own: string): string | undefined => {
    if (perSecond === undefined) return undefined;
    if (own === "runs") return `${Number((1 / perSecond).toPrecision(3))} s`;
    if (own === "bytes") return `${formatCount(perSecond / 1e6)} MB/s`;
    return unit === undefined ? `${formatCount(perSecond)} ${own}/s` : formatCount(perSecond);
  };
  const perSecond = unit === undefined || unit === "runs" || unit === "bytes" ? "" : `, ${unit}/s`;
  const ratio = (value: number | undefined): string | undefined => (value === undefined ? value : formatRatio(value));
  const figures = new Set(results.flatMap((one) => Object.keys(one.figures ?? {})));
  const { numbered } = notesOn(results);
  const marksOf = (one: RecordedResult): string => {
    const marks = numbered.flatMap((note, index) => (notesOf(one).includes(note) ? index + 1 : []));
    return marks.length === 0 ? "" : ` <sup>${marks.join(", ")}</sup>`;
  };
  const labels: readonly Column[] = [
    reference === undefined
      ? ["case", (one) => one.name.replace(/, beside .*/, "") + marksOf(one)]
      : [`beside ${reference}`, (one) => one.name + marksOf(one)],
    ...(reference === undefined ? [["beside", (one) => one.reference] satisfies Column] : []),
  ];
  const numbers: readonly Column[] = [
    ["time ratio", (one) => ratio(one.ratio)],
    ["CPU ratio", (one) => ratio(one.cpuRatio)],
    ...[...figures].map((heading): Column => [heading, (one) => ratio(one.figures?.[heading])]),
    [`Tutti${perSecond}`, (one) => speed(one.unitsPerSecond, one.unit)],
  ];
  const columns = [...labels, ...numbers.filter(([, cellOf]) => results.some((one) => cellOf(one) !== undefined))];
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  return [
    line(columns.map(([heading]) => heading)),
    line(columns.map((_, index) => (index < labels.length ? "---" : "--:"))),
    ...results.map((one) => line(columns.map(([, cellOf]) => cellOf(one) ?? ""))),
  ].join("\n");
}

/** Returns the paragraphs below a table, with the notes of the cases. */
function remarksOn(results: readonly RecordedResult[]): readonly string[] {
  const { common, numbered } = notesOn(results);
  return [
    ...common.map((note) => `All cases: ${note}.`),
    ...(numbered.length > 0 ? [numbered.map((note, index) => `<sup>${index + 1}</sup> ${note}.`).join("<br>\n")] : []),
  ];
}

/** Returns the notes that all results have, and the others, which become footnotes. */
function notesOn(results: readonly RecordedResult[]): Record<"common" | "numbered", readonly string[]> {
  const notes = [...new Set(results.flatMap(notesOf))];
  const isCommon = (note: string): boolean => results.every((one) => notesOf(one).includes(note));
  return { common: notes.filter(isCommon), numbered: notes.filter((note) => !isCommon(note)) };
}

/** The page states its method once, so only a case that falls short of it gets a note on its rounds. */
function notesOf({ roundCount, note }: RecordedResult): readonly string[] {
  return [roundCount === 1 ? "one round" : "", note?.replace(/\.$/, "") ?? ""].filter((one) => one !== "");
}

/** Returns the value that all have. undefined: they differ. */
function shared(values: readonly string[]): string | undefined {
  return new Set(values).size === 1 ? values[0] : undefined;
}

function geometricMean(ratios: readonly number[]): number {
  return ratios.reduce((product, ratio) => product * ratio ** (1 / ratios.length), 1);
}

function formatRatio(ratio: number): string {
  return ratio < 0.005 ? ratio.toPrecision(1) : ratio.toFixed(2);
}

export function formatCount(count: number): string {
  return count < 100 ? count.toPrecision(3) : Math.round(count).toLocaleString("en-US");
}

if (process.argv[1] === import.meta.filename) writeMeasuredFiles();
