// Quick tests for rows of a table that are no data. The advice, which is loaded later, finds where the table starts and ends.
import { warnOnce } from "@tutti/stdx";
import { hideSecrets } from "../../base/hide-secrets.ts";
import type { ScanNode } from "../../plan/plan-node.ts";
import type { AdvisedOptions } from "../advice/advised-options.ts";
import { spellingOf, totalLabel } from "./spellings.ts";

type Cells = readonly (string | undefined)[];

export interface TableRow {
  /** The number of its first line. */
  readonly line: number;
  /** Number of line ends in its values. Default: 0. */
  readonly lineEnds?: number;
  readonly values: Cells;
  /** Set if the row is known to be as wide as the header, not empty, and no row of totals. Reading its values would parse it. */
  readonly plain?: unknown;
}

/** The differences between the table of a file and the rows that the reader takes. */
export interface TableLayout {
  readonly findings: readonly {
    readonly kind: "start" | "noHeader" | "totals" | "labeledTotals" | "strays" | "notes" | "emptyRows" | "syntax";
    readonly what: string;
  }[];
  /** Doubts that `options` leave open, each with its remedy. A read warns of the likely ones, and the printed call names all. */
  readonly remarks: readonly { readonly what: string; readonly isLikely: boolean }[];
  /** The first value of the table, and the number of its values. */
  readonly size: { readonly label: string; readonly cellCount: number };
  /** The same for the rest of the file if another table starts there, and the lines above it. */
  readonly next?: (TableLayout["size"] & { readonly skipRows: number }) | undefined;
  /** Number of lines above the last row of a joined header. undefined: no such row has a name for each column. */
  readonly lastHeaderRow?: number | undefined;
  /** The headers of tables above and below this one, with the lines above each. */
  readonly others: readonly { readonly label: string; readonly skipRows: number }[];
  /** The options that read the table, and the same as a sentence. */
  readonly options: AdvisedOptions;
  readonly advice: string;
  /** The options that confirm the present reading, as code. Empty: none do. */
  readonly refusal: string;
  /** The values of the rows that these options take out of the data. */
  readonly outside: ReadonlySet<string>;
  /** True if the rows can have no other meaning. */
  readonly isSure: boolean;
  /** The file. */
  readonly place?: string;
}

type FindingKind = TableLayout["findings"][number]["kind"];

/** Describes a layout with its options, if it has a finding of one of the kinds. Without kinds, each one counts. */
export function layoutHint(layout: TableLayout | undefined, ...kinds: readonly FindingKind[]): string | undefined {
  if (layout?.findings.some(({ kind }) => kinds.length === 0 || kinds.includes(kind)) !== true) return undefined;
  return [...layout.findings.map(({ what }) => what), layout.advice].join("; ");
}

/** Returns the layout that speaks for several files. undefined: none has anything to report. */
export function mainLayout(layouts: readonly (TableLayout | undefined)[]): TableLayout | undefined {
  return (
    layouts.find((layout) => layoutHint(layout) !== undefined) ??
    layouts.find((layout) => layout?.remarks.some(({ isLikely }) => isLikely))
  );
}

/** Warns of the findings that no other warning reports. Declared columns accept totals and empty rows, and have the names of the header. */
export function warnOfLayout(
  layout: TableLayout | undefined,
  { schema, options }: Pick<ScanNode, "schema" | "options">,
): void {
  if (layout === undefined || options["readsAsSpark"] === true) return;
  const isInferred = schema === undefined && options["inferSchema"] !== false;
  const ofSums: readonly FindingKind[] = isInferred ? ["totals", "strays"] : [];
  const hint =
    schema === undefined
      ? layoutHint(layout, "start", "notes", "emptyRows", "syntax", ...ofSums)
      : layoutHint(layout, "notes");
  // A malformed row has its own error or warning.
  if (["mode", "quote", "escape", "unescapedQuotes"].some((name) => layout.options[name] !== undefined)) return;
  warnOfFindings(layout, hint);
  for (const { what, isLikely } of layout.remarks)
    if (isLikely && isInferred)
      warnOfTable(layout, `${what}; declare the columns with read.schema to turn this warning off`);
}

function warnOfFindings(layout: TableLayout, hint: string | undefined): void {
  const refusal = layout.refusal && `; to keep the rows as they are, pass ${layout.refusal}`;
  if (hint !== undefined) warnOfTable(layout, hint + refusal);
}

function warnOfTable({ place }: TableLayout, what: string): void {
  warnOnce("TUTTI_UNCLEAR_TABLE", hideSecrets(`${place}: ${what}`));
}

/** The sampled rows of one file. */
export interface SampledTable {
  readonly place: string;
  readonly names: Cells;
  readonly rows: readonly Pick<TableRow, "values" | "plain">[];
  /** True if the last row is that of the file. */
  readonly hasEnd: boolean;
  readonly layout?: TableLayout | undefined;
}

export function isFilled(text: string | undefined): text is string {
  return text !== undefined && text.trim() !== "";
}

/** True if a reader has an option that takes rows out of the data, other than `skipRows`. */
export function hasEdgeOptions(options: ScanNode["options"]): boolean {
  return options["headerRows"] !== undefined || hasRowOptions(options);
}

/** True if such an option applies to the rows below the header. */
export function hasRowOptions({ until, skipLastRows, skipEmptyRows, skipRowsWith }: ScanNode["options"]): boolean {
  return until !== undefined || Number(skipLastRows) > 0 || skipEmptyRows === true || Boolean(skipRowsWith);
}

/** Returns the strings of `skipRowsWith`. A scan has them as lines, and a proposal as a list. */
export function skippedLabels({ skipRowsWith = [] }: AdvisedOptions): readonly string[] {
  return [skipRowsWith].flat().flatMap((text) => String(text).match(/\S(?:[^\n]*\S)?/g) ?? []);
}

export function hasTotalWord(text: string | undefined): boolean {
  return /total|\bsum(?:me|a)?(?![\wÀ-ž])|gesamt|totaal|celkem|razem|итого|всего|[合总総][计計]/i.test(text ?? "");
}

const clearStatistic =
  /\b(?:averages?|avg|mean|median[ae]?|m[ai][xn]imum|st(?:andar)?d\.? ?dev\w*|mittelwert|moyenne|promedio|gemiddelde?)\b|durchschnitt|média\b|średnia|průměr|средн[ея]|平均|평균/i;
const vagueStatistic =
  /\b(?:min|max|count|number of|share|change|growth|difference|rank|ratio|range|variance|sd|per ?cent\w*|quartile|anteil|anzahl|media)\b|%/i;

/** Tells whether a label names a statistic. `vague`: data has such words too, as in the name Max. undefined: it names none. */
export function statisticIn(text: string = ""): "clear" | "vague" | undefined {
  return clearStatistic.test(text) ? "clear" : vagueStatistic.test(text) ? "vague" : undefined;
}

/** True if a row has most names of the header in their places. Formulas may have replaced the others. */
export function repeatsHeader(values: Cells, names: Cells): boolean {
  const count = names.filter((name, at) => name === values[at] && isFilled(name) && !/^[\d\W]+$/.test(name)).length;
  return count > 2 && 3 * count >= 2 * names.filter(isFilled).length;
}

/** Returns the value of the last digit of a number, as far as a double keeps it. */
export function unitOf(text: string = "", decimal: string = "."): number {
  const digits = (decimal === "," ? /,(\d+)/ : /\.(\d+)/).exec(text)?.[1] ?? "";
  return Math.max(10 ** -digits.length, 1e-12 * Math.abs(amountOf(text, decimal)));
}

/** Returns the number in a string with any symbols. 0: it has none. */
export function amountOf(text: string | undefined, decimal: string): number {
  if (decimal === "." && Number.isFinite(Number(text))) return Number(text);
  const number = Number(text?.replaceAll(decimal === "," ? /[^\d,-]/g : /[^\d.-]/g, "").replace(",", ".")) || 0;
  return text?.includes("(") === true ? -number : number;
}

export function decimalOf(texts: Cells): string {
  return texts.some((text) => /\d,\d\d?\D*$/.test(text ?? "")) ? "," : ".";
}

interface OddRowSearch {
  /** True if the last row is that of the file. */
  readonly hasEnd: boolean;
  /** False if only the start and the end of the table count, and signs of statistics do not. Default: true. */
  readonly looksInside?: boolean;
}

/** False if the rows are certainly one plain table. `names`: its header. */
export function mayHaveOddRows(
  names: Cells,
  rows: readonly TableRow[],
  { hasEnd, looksInside = true }: OddRowSearch,
): boolean {
  const usual = rows[rows.length >> 1]?.values ?? [];
  const last = hasEnd ? rows.at(-1)?.values : undefined;
  const hasWord = (values: Cells): boolean =>
    usual.some(
      (text, at) =>
        /^\W{0,2}\d[^a-z]*$/.test(text ?? "") &&
        // Spares numbers the large class of letters, which a literal would build when this file is compiled.
        /^[^\d-]/.test(values[at] ?? "") &&
        new RegExp(String.raw`^[^\d-]*\p{L}|^%`, "u").test(values[at] ?? "") &&
        spellingOf(values[at] ?? "") !== "missing" &&
        !/^[A-Z]*\W*\d/.test(values[at] ?? ""),
    );
  const isSparse = (values: Cells): boolean => {
    const count = values.filter((text) => isFilled(text) && text !== "NA").length;
    return count < names.length && (count <= 2 || 2 * count < usual.filter(isFilled).length);
  };
  if (usual.some((text, at) => at > 0 && isFilled(text) && !isFilled(names[at]))) return true;
  if (rows.slice(0, 3).some(({ values }) => hasWord(values))) return true;
  // The reader has added a suffix to a name that differs from another one only in case.
  const spellings = new Set(names.map((name) => name?.replace(/_1$/, "")));
  if (looksInside && new Set([...spellings].map((name) => name?.toLowerCase())).size < spellings.size) return true;
  // A repeated header, a total, a heading, or the continuation of another row.
  const isStray = (values: Cells): boolean =>
    isFilled(values[0])
      ? values[0] === names[0] || hasTotalWord(values[0]) || (names.length > 2 && values.findLastIndex(isFilled) === 0)
      : isSparse(values) || hasTotalWord(values[1]);
  const breaksOff = (row: TableRow, at: number): boolean => {
    const before = rows[at - 1];
    return (
      (row.plain === undefined &&
        (row.values.length !== usual.length || (looksInside ? isStray(row.values) : !row.values.some(isFilled)))) ||
      (before !== undefined && row.line > before.line + (before.lineEnds ?? 0) + 1)
    );
  };
  if (names.length > 1 && rows.some(breaksOff)) return true;
  const first = looksInside ? (rows[0]?.values ?? []) : [];
  if (first.some((text) => /balance$|saldo/i.test(text ?? ""))) return true;
  if (hasEnd && first.some((_, at) => mayBeSum(rows, at, "first"))) return true;
  const namesStatistic = (values: Cells): boolean =>
    values.slice(0, 3).some((text, at) => statisticIn(text) !== undefined && statisticIn(usual[at]) === undefined);
  if (namesStatistic(first)) return true;
  if (last === undefined) return false;
  if (repeatsHeader(last, names) || isSparse(last) || hasWord(last)) return true;
  if (last.some((text, at) => hasTotalWord(text) || mayBeSum(rows, at, "last"))) return true;
  // Every file of a clean folder may end with these signs, such as a row for the metric `max`.
  const lacksKey = !isFilled(last[0]) && isFilled(usual[0]);
  return looksInside && (namesStatistic(last) || lacksKey || last.some((_, at) => mayBeMean(rows, at)));
}

/** True if the last value of a column is the mean of the others. A long column is only added up if that value has more decimals than its neighbors. */
function mayBeMean(rows: readonly TableRow[], at: number): boolean {
  const own = rows.at(-1)?.values[at] ?? "";
  if (rows.length < 4 || !/^-?\d[\d.,]{3,}%?$/.test(own)) return false;
  const decimal = decimalOf([own]);
  const unit = unitOf(own, decimal);
  const isUsual = ({ values }: TableRow): boolean => unitOf(values[at], decimal) <= unit;
  if (own === rows.at(-2)?.values[at] || (rows.length > 20 && rows.slice(-20, -1).some(isUsual))) return false;
  const others = rows.slice(0, -1).filter(({ values }) => isFilled(values[at]));
  const mean = others.reduce((sum, { values }) => sum + amountOf(values[at], decimal), 0) / others.length;
  return Math.abs(mean - amountOf(own, decimal)) <= 0.51 * unit;
}

/** True if the first or last value of a column may be the sum of the others. A few rows disprove that, unless they have negative numbers. */
function mayBeSum(rows: readonly TableRow[], at: number, end: "first" | "last"): boolean {
  const own = rows.at(end === "first" ? 0 : -1)?.values[at];
  if (rows.length < 3 || !/^\W*\d[^a-z/:-]*$/.test(own ?? "")) return false;
  const near = (end === "first" ? rows.slice(0, 20).reverse() : rows.slice(-20)).map(({ values }) => values[at]);
  const decimal = decimalOf(near);
  const total = amountOf(own, decimal);
  const amounts = near.slice(0, -1).map((text) => amountOf(text, decimal) / total);
  const sumOf = (parts: readonly number[]): number => parts.reduce((a, b) => a + b, 0);
  const hasOneSign = amounts.every((part) => part >= 0);
  if (total === 0 || (hasOneSign && sumOf(amounts) > 1.001)) return false;
  if (end === "first" && amounts.some((part) => Math.abs(part) >= 1)) return false;
  const share = sumOf(rows.map(({ values }) => amountOf(values[at], decimal))) / total - 1;
  // A table may list the parts of its first row at several levels.
  if (end === "first") return [1, 2, 3, 4].some((levels) => Math.abs(share / levels - 1) < 1e-3);
  // The rows may be only the end of a long table.
  return Math.abs(share - 1) < 1e-3 || (hasOneSign && share > 0 && share < 1 && rows.length >= 40);
}

/** Returns the start of the remedy for a row of totals. Empty: no option removes the row. */
export function totalsRemedy(table: SampledTable | undefined): string {
  return layoutHint(table?.layout, "totals", "labeledTotals") === undefined ? "" : `${table?.layout?.advice}, or `;
}

/** Returns the only row that starts with a label such as `Total`, if it is the last row with numbers or has the sum of a column. */
function labeledTotalOf({ rows, hasEnd }: SampledTable, decimal: string): SampledTable["rows"][number] | undefined {
  const [row, second] = rows.filter(
    (one) => one.plain === undefined && totalLabel.test(one.values.find(isFilled)?.trim() ?? ""),
  );
  if (row === undefined || second !== undefined) return undefined;
  const isNumber = (text: string | undefined): text is string => spellingOf(text?.trim() ?? "") === "number";
  const numberOf = (text: string | undefined): number =>
    Number(text?.replaceAll(decimal === "," ? /[^\d,-]/g : /[^\d.-]/g, "").replace(",", ".")) || 0;
  const isSum = (text: string | undefined, index: number): boolean => {
    const parts = rows.map((one) => (one === row ? 0 : numberOf(one.values[index]))).filter((part) => part !== 0);
    return isNumber(text) && parts.length > 1 && Math.abs(parts.reduce((a, b) => a + b) / numberOf(text) - 1) < 1e-9;
  };
  const isLast = hasEnd && rows.length > 2 && rows.findLast(({ values }) => values.some(isNumber)) === row;
  return isLast || row.values.some(isSum) ? row : undefined;
}

/** Warns of totals with a label such as `Total`. Those that only the advice finds get its code. */
export function warnOfTotals(table: SampledTable, decimal: string): void {
  const { place, layout } = table;
  const row = labeledTotalOf(table, decimal);
  if (row === undefined) return layout && warnOfFindings(layout, layoutHint(layout, "labeledTotals"));
  const what = `the row ${JSON.stringify(row.values.find(isFilled))} looks like a row of totals, which a sum would count again`;
  const remedy = `${totalsRemedy(table)}filter it out; declare the columns with read.schema to turn this warning off`;
  warnOnce("TUTTI_AMBIGUOUS_INPUT", hideSecrets(`${place}: ${what}; ${remedy}`));
}

/** Returns the words that the first row has above numbers, by column. Empty: the row does not look like units. */
export function unitsOf({ names, rows }: SampledTable): ReadonlyMap<string | undefined, string> {
  const spelled = (values: Cells = []): string[] => values.map((text) => spellingOf(text?.trim() ?? ""));
  const first = rows[0]?.values ?? [];
  const top = spelled(first);
  const below = spelled(rows[Math.min(rows.length - 1, 5)]?.values);
  const units = first.flatMap((text, index) =>
    isFilled(text) && top[index] === "text" && below[index] === "number" ? [[names[index], text] as const] : [],
  );
  const isCertain = !top.includes("number") && (units.length > 1 || /^units?$/i.test(first[0] ?? ""));
  return new Map(isCertain ? units : []);
}
