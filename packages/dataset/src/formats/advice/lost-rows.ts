// Finds the data that `until` and `skipLastRows` cut off when an export changes. The options that the advice proposes lose none.
import { amountOf } from "../text/odd-rows.ts";
import { totalLabel } from "../text/spellings.ts";
import type { ColumnSum, Gap } from "../text/table-edges.ts";
import { limitTest, namesSummary } from "./data-rows.ts";
import { findStrays } from "./stray-rows.ts";
import { findEnd } from "./table-end.ts";
import { cellKindOf, fitOf, isSolid, linesOf, shapeOf, type Line } from "./table-lines.ts";

/** Minimum number of data rows from which the advice recognizes totals without a label. */
const summedRowsMin = 3;

/** Returns the line of the first skipped row that has the shape of the data, and is no total or summary. */
export function findSkippedLine({ header, above, lastRows, sums }: Gap, isWhole: boolean): number | undefined {
  const skipped = linesOf(lastRows());
  const data = linesOf(above.filter(({ line }) => line < (skipped[0]?.row.line ?? 0)));
  if (data.length === 0) return skipped.find(isBooking)?.row.line;
  const lines = isWhole ? linesOf(above) : [...data, ...skipped];
  const heads = linesOf(header === undefined ? [] : [header]);
  const { totals } = findEnd(lines, heads[0], { hasEnd: true, isWhole });
  const limitOf = limitTest(data, shapeOf(data));
  /** A row without a date or a code counts only directly below the data, and if the advice would not skip it. */
  const continuesData = (line: Line): boolean => {
    if (line !== lines[data.length] || line.isApart || data.length < summedRowsMin) return false;
    if (sums.some((column) => startsWithSum(skipped, column))) return false;
    const strays = findStrays({ lines: [...data, line], header: heads[0], heads, isWhole, skipLastRows: 0 });
    const own = strays.find((one) => one.lines.includes(line));
    return own === undefined || (own.certainty === "possible" && own.labels !== undefined);
  };
  const isLost = (line: Line): boolean => {
    const limit = line.cells.some(namesSummary) ? "remove" : limitOf(line);
    return limit === "keep" || (limit === "offer" && continuesData(line));
  };
  return lines.slice(data.length, totals).find(isLost)?.row.line;
}

/** Judges a row that has no data above it. */
function isBooking({ cells }: Line): boolean {
  const kinds = cells.map((cell) => cellKindOf(cell));
  return kinds.includes("date") && kinds.includes("number") && !cells.some(namesSummary);
}

/** True if the first skipped row has the sum of the rows above it. Subtotals count each of them twice, and tables round their numbers. */
function startsWithSum(skipped: readonly Line[], { at, decimal, sum }: ColumnSum): boolean {
  const amounts = skipped.map(({ cells }) => amountOf(cells[at], decimal));
  const ratio = amounts.reduce((rest, amount) => rest - amount, sum) / (amounts[0] ?? 0);
  return [1, 2].some((times) => Math.abs(ratio / times - 1) < 1e-3);
}

/** Returns the line of the first row after a gap that {@link findEnd} counts as data. */
export function findLineAfterGap({ header, above, below }: Gap, isWhole: boolean): number | undefined {
  const lines = linesOf([...above, ...below]);
  const shape = shapeOf(lines);
  const { totals } = findEnd(lines, header && linesOf([header])[0], { hasEnd: true, isWhole });
  const model = above.at(-1) ?? header;
  const isWord = (cell: string | undefined): boolean => cellKindOf(cell) === "text";
  const fits = (line: Line): boolean =>
    line.row.values.length === model?.values.length &&
    isSolid(line, shape) &&
    fitOf(line, shape).words === 0 &&
    !totalLabel.test(line.cells[line.filled[0] ?? 0] ?? "") &&
    // The shape of a single column has no kinds.
    (shape.width > 1 || isWord(line.cells[0]) === isWord(model.values[0]));
  return lines.slice(above.length, totals).find(fits)?.row.line;
}
