// Finds rows that have the sums of other rows, wherever they stand in a table.
import { amountOf, decimalOf, hasTotalWord } from "../text/odd-rows.ts";
import type { Line, Shape } from "./table-lines.ts";

export interface SumRows {
  /** The row with the sums of all others. undefined: there is none. */
  readonly total: Line | undefined;
  /** The rows with the sums of their neighbors, uncertain totals, and a first row whose parts the table lists at several levels. */
  readonly subtotals: readonly Line[];
}

/** A column of numbers in thousandths, so that sums are exact. */
interface Column {
  readonly amounts: readonly number[];
  /** The sum of the amounts before each position, and the number of those that are not zero. */
  readonly sums: readonly number[];
  readonly counts: readonly number[];
  /** The last position at which `sums` has a value. */
  readonly positions: ReadonlyMap<number, number>;
}

/** Number of first columns of numbers that are compared. */
const columnsMax = 8;
/** Maximum number of levels, such as regions and districts, that each add up to the first row. */
const levelsMax = 4;
/** Number of digits that must agree before chance is ruled out, for a row in a given place. */
const digitsMin = 4;

/** `isWhole`: no rows are missing between the lines. */
export function findSumRows(lines: readonly Line[], { kinds }: Shape, isWhole: boolean): SumRows {
  const numbers = [...kinds.keys()].filter((at) => kinds.get(at) === "number");
  const columns = numbers.slice(0, columnsMax).map((at) => columnOf(lines.map(({ cells }) => cells[at])));
  /** `digitsIn` returns the number of digits in which a column agrees, or 0. Rates and means do not add up, so a third suffices. */
  const agrees = (at: number, digitsIn: (column: Column) => number): boolean => {
    const own = columns.filter(({ amounts }) => amounts[at] !== 0);
    const fitting = own.filter((column) => digitsIn(column) > 0);
    if (fitting.length === 0 || 3 * fitting.length < own.length) return false;
    // Columns with the same values are one piece of evidence.
    const distinct = new Map(fitting.map((column) => [column.amounts[at], digitsIn(column)]));
    const digits = [...distinct.values()].reduce((a, b) => a + b);
    return digits >= (lines[at]?.cells.some(hasTotalWord) === true ? 1 : digitsMin + Math.log10(at + 1));
  };
  const sumsAll = (at: number, levels: number): boolean =>
    isWhole && agrees(at, (column) => digitsOfTotal(column, at, levels));
  const sumsNeighbors = (at: number): boolean =>
    columns.some(({ amounts, sums, positions }) => {
      const amount = amounts[at] ?? 0;
      const from = positions.get((sums[at] ?? 0) - amount) ?? at;
      const to = positions.get((sums[at + 1] ?? 0) + amount) ?? at;
      return (
        (from < at - 1 && agrees(at, (column) => digitsOfRun(column, at, [from, at]))) ||
        (to > at + 2 && agrees(at, (column) => digitsOfRun(column, at, [at + 1, to])))
      );
    });
  /** A round total has too few digits to be certain. */
  const maySumAll = (at: number): boolean =>
    isWhole &&
    2 * columns.filter((column) => (column.counts.at(-1) ?? 0) > 4 && digitsOfTotal(column, at, 1) > 0).length >
      columns.length;
  const total = lines.find((_, at) => sumsAll(at, 1));
  const hasLevels = Array.from({ length: levelsMax - 1 }, (_, at) => at + 2).some((levels) => sumsAll(0, levels));
  return {
    total,
    subtotals: lines.filter(
      (line, at) => line !== total && ((at === 0 && hasLevels) || maySumAll(at) || sumsNeighbors(at)),
    ),
  };
}

/** Returns those candidates that have the sum of the other rows of their date, in any column. */
export function findDailySums(candidates: readonly Line[], lines: readonly Line[], { kinds }: Shape): readonly Line[] {
  const date = [...kinds.keys()].find((at) => kinds.get(at) === "date");
  if (date === undefined || candidates.length === 0) return [];
  const numbers = [...kinds.keys()].filter((at) => kinds.get(at) === "number").slice(0, columnsMax);
  const days = Map.groupBy(lines, ({ cells }) => cells[date]);
  const wanted = new Set(candidates);
  return [...new Set(candidates.map(({ cells }) => cells[date]))].flatMap((day) => {
    const own = days.get(day) ?? [];
    const columns = numbers.map((at) => columnOf(own.map(({ cells }) => cells[at])));
    return own.filter((line, at) => wanted.has(line) && columns.some((column) => digitsOfTotal(column, at, 1) > 0));
  });
}

function columnOf(texts: readonly (string | undefined)[]): Column {
  const decimal = decimalOf(texts);
  const amounts = texts.map((text) => Math.round(1000 * amountOf(text, decimal)));
  const sums = [0];
  const counts = [0];
  for (const [at, amount] of amounts.entries()) {
    sums.push((sums[at] ?? 0) + amount);
    counts.push((counts[at] ?? 0) + Number(amount !== 0));
  }
  return { amounts, sums, counts, positions: new Map(sums.map((sum, at) => [sum, at])) };
}

function digitsOf(amount: number): number {
  return String(Math.abs(amount)).replace(/0+$/, "").length;
}

function digitsOfTotal({ amounts, sums, counts }: Column, at: number, levels: number): number {
  const amount = amounts[at] ?? 0;
  const deviation = Math.abs(((sums.at(-1) ?? 0) - amount) / levels / amount - 1);
  // Published tables round each number by itself.
  if (!(deviation < 1e-3) || (counts.at(-1) ?? 0) <= 3 * levels ** 2) return 0;
  return deviation === 0 ? digitsOf(amount) : Math.min(3, digitsOf(amount));
}

/** Some run fits any amount more easily the longer it may be, so its length counts against the digits. */
function digitsOfRun({ amounts, sums, counts }: Column, at: number, [from, to]: readonly [number, number]): number {
  const amount = amounts[at] ?? 0;
  const count = (counts[to] ?? 0) - (counts[from] ?? 0);
  if (count < 2 || (sums[to] ?? 0) - (sums[from] ?? 0) !== amount) return 0;
  return Math.max(0, digitsOf(amount) - Math.log10(count - 1));
}
