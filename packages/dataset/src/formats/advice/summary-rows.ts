// Finds the rows at both ends of a table that describe its data, such as averages, shares and counts.
import { amountOf, decimalOf, hasTotalWord, statisticIn, unitOf } from "../text/odd-rows.ts";
import { cellKindOf, type Line, type Shape } from "./table-lines.ts";

/** `sure`: the printed call leaves a row out. `likely`: a read warns. `possible`: only a comment of the printed call names it. */
export type Certainty = "sure" | "likely" | "possible";

export interface Summary {
  /** undefined: the row looks like data. */
  readonly certainty: Certainty | undefined;
  /** True if the row has the label or the values of a total. The rules for sums judge it first. */
  readonly isTotal: boolean;
  /** True if its numbers are statistics of the data. */
  readonly isProven: boolean;
}

/** Maximum number of such rows at one end. */
const blockMax = 8;
/** Number of neighboring rows that show what is usual. */
const nearRows = 100;
/** Number of first columns of numbers that are compared. */
const columnsMax = 12;

interface Column {
  readonly at: number;
  readonly decimal: string;
  /** NaN: the cell has no number. */
  readonly amounts: readonly number[];
}

/** The rows of data, against which a row is judged. */
interface Body {
  readonly near: readonly Line[];
  readonly shape: Shape;
  /** Empty: rows are missing. */
  readonly statistics: readonly Statistics[];
}

interface Statistics extends Omit<Column, "amounts"> {
  readonly sum: number;
  readonly mean: number;
  readonly deviation: number;
  /** The minimum, maximum, median, count and standard deviation. A row of data may have them by chance. */
  readonly others: readonly number[];
}

/** Returns the block of such rows at one end. `isWhole`: no rows are missing between the lines. */
export function findSummaries(
  all: readonly Line[],
  shape: Shape,
  { end, isWhole }: { readonly end: "first" | "last"; readonly isWhole: boolean },
): ReadonlyMap<Line, Summary> {
  const lines = end === "last" ? all : all.toReversed();
  const numbers = [...shape.kinds.keys()].filter((at) => shape.kinds.get(at) === "number");
  const columns = (isWhole ? numbers.slice(0, columnsMax) : []).map((at) => columnOf(lines, at));
  const gaps = all.flatMap(({ isApart }, at) => (isApart && at > 0 ? [end === "last" ? at : all.length - at] : []));
  for (let start = Math.max(3, lines.length - blockMax); start < lines.length; start += 1) {
    const near = lines.slice(Math.max(0, start - nearRows), start);
    const body = { near, shape, statistics: columns.flatMap((column) => statisticsOf(column, start)) };
    const block = lines.slice(start);
    // Gaps inside the data separate groups.
    const isApart = Math.min(...gaps.slice(0, 1), ...gaps.slice(-1)) === start && start > 2 * block.length;
    const summaries: Summary[] = [];
    for (const line of block) {
      const isBeyond = summaries.some(({ certainty, isTotal }) => certainty === "sure" || (isTotal && end === "last"));
      summaries.push(judge(line, body, { isApart, isBeyond }));
    }
    if (summaries.every(({ certainty, isTotal }) => certainty !== undefined || isTotal))
      return new Map(block.map((line, at) => [line, summaries[at] as Summary]));
  }
  return new Map();
}

function columnOf(lines: readonly Line[], at: number): Column {
  const texts = lines.map(({ cells }) => cells[at] ?? "");
  const decimal = decimalOf(texts);
  return { at, decimal, amounts: texts.map((text) => (/\d/.test(text) ? amountOf(text, decimal) : Number.NaN)) };
}

/** Describes the first `count` rows of a column. Empty: they do not vary. */
function statisticsOf({ at, decimal, amounts }: Column, count: number): readonly Statistics[] {
  const sorted = Float64Array.from(amounts.slice(0, count).filter(Number.isFinite)).sort();
  const { length } = sorted;
  const sum = sorted.reduce((a, b) => a + b, 0);
  const mean = sum / length;
  const deviation = Math.sqrt(sorted.reduce((squares, one) => squares + (one - mean) ** 2, 0) / (length - 1));
  if (length < 3 || sorted[0] === sorted.at(-1)) return [];
  const median = ((sorted[(length - 1) >> 1] ?? 0) + (sorted[length >> 1] ?? 0)) / 2;
  const others = [sorted[0] ?? 0, sorted.at(-1) ?? 0, median, length, deviation];
  return [{ at, decimal, sum, mean, deviation, others }];
}

/** Compares the numbers of a row with the statistics of the data. `chance`: the probability that a row of data is as near to the means. */
function compare(
  { cells }: Line,
  statistics: readonly Statistics[],
): { readonly isSum: boolean; readonly isComputed: boolean; readonly chance: number } {
  const own = statistics
    .filter(({ at }) => /\d/.test(cells[at] ?? ""))
    .map((column) => {
      const amount = amountOf(cells[column.at], column.decimal);
      const unit = unitOf(cells[column.at], column.decimal);
      const equals = (value: number): boolean => Math.abs(amount - value) <= 0.51 * unit;
      return { ...column, equals, unit };
    });
  const means = own.filter(({ equals, mean }) => equals(mean));
  // Columns with the same values are one piece of evidence.
  const chances = new Map(means.map(({ mean, unit, deviation }) => [mean, Math.min(1, unit / deviation)]));
  return {
    isSum: own.some(
      ({ equals, sum, unit, others }) => equals(sum) && Math.abs(sum) > 300 * unit && !others.some(equals),
    ),
    isComputed: 2 * own.filter(({ equals, mean, others }) => [mean, ...others].some(equals)).length > own.length,
    chance: 3 * means.length < own.length ? 1 : [...chances.values()].reduce((a, b) => a * b, 1),
  };
}

/** `isApart`: the only gap of the table sets the row off. `isBeyond`: a total or a certain summary stands between the row and the data. */
function judge(
  line: Line,
  { near, shape, statistics }: Body,
  { isApart, isBeyond }: Readonly<Record<"isApart" | "isBeyond", boolean>>,
): Summary {
  const { cells } = line;
  const [first = 0] = shape.used;
  const isUsual = (at: number, fits: (cell: string) => boolean): boolean =>
    near.every((row) => fits(row.cells[at] ?? ""));
  const isWord = (cell: string | undefined): boolean => cellKindOf(cell) === "text";
  const labels = line.filled.filter((at) => isWord(cells[at]) && (cells[at]?.length ?? 0) < 60).slice(0, 2);
  const named = labels.flatMap((at) => {
    const word = statisticIn(cells[at]);
    return word !== undefined && isUsual(at, (cell) => statisticIn(cell) === undefined) ? word : [];
  });
  const keys = shape.used.filter((at) => at === first || shape.kinds.get(at) !== "number");
  const lacking = keys.filter((at) => !cells[at] && near.length > 4 && isUsual(at, Boolean));
  const hasOddKey = isWord(cells[first]) && isUsual(first, (cell) => cell !== "" && !isWord(cell));
  const hasOddNumber = line.filled.some(
    (at) =>
      shape.kinds.get(at) === "number" &&
      near.length > 4 &&
      [/%$/, /\d[.,]\d\d?$|\.\d{4}/].some(
        (form) => form.test(cells[at] ?? "") && isUsual(at, (cell) => /^-?\d+$/.test(cell)),
      ),
  );
  const { isSum, isComputed, chance } = compare(line, statistics);
  // A payment or a measurement has a date or a year. A named statistic may have the year, too.
  const isDated = [...shape.kinds].some(
    ([at, kind]) => (kind === "date" || (kind === "year" && named.length === 0)) && cellKindOf(cells[at]) === kind,
  );
  if (isDated && named.length === 0)
    return { certainty: isApart ? "possible" : undefined, isTotal: false, isProven: false };
  const isProven = isSum || isComputed || chance < 1e-3;
  const hasTotalLabel = labels.some((at) => hasTotalWord(cells[at]) && isUsual(at, (cell) => !hasTotalWord(cell)));
  const isTotal = !isDated && named.length === 0 && (isSum || hasTotalLabel);
  const signCount = [isApart, isBeyond, lacking.length > 0, hasOddKey, hasOddNumber].filter(Boolean).length;
  const isNamed = named.includes("clear")
    ? signCount > 0 || isComputed
    : named.length > 0 && signCount + Number(isComputed) > 1;
  if (!isDated && (isNamed || chance < 1e-5)) return { certainty: "sure", isTotal, isProven };
  const isLikely =
    named.includes("clear") ||
    (named.length > 0 && (signCount > 0 || isComputed)) ||
    signCount > 1 ||
    isApart ||
    (lacking.includes(first) && labels.every((at) => near.some((row) => row.cells[at] === cells[at]))) ||
    (hasOddKey && shape.kinds.get(first) !== "number") ||
    chance < 1e-3;
  if (isLikely && !isDated) return { certainty: "likely", isTotal, isProven };
  return { certainty: signCount > 0 || named.includes("clear") ? "possible" : undefined, isTotal, isProven };
}
