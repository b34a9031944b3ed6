// Finds the data that `until` and `skipLastRows` cut off when an export changes. The options that the advice proposes lose none.
import { amountOf, decimalOf } from "../text/odd-rows.ts";
import { totalLabel } from "../text/spellings.ts";
import type { Gap } from "../text/table-edges.ts";
import { limitTest, namesSummary } from "./data-rows.ts";
import { findStrays } from "./stray-rows.ts";
import { findEnd } from "./table-end.ts";
import { cellKindOf, fitOf, isSolid, linesOf, shapeOf, type Line, type Shape } from "./table-lines.ts";

/** Number of rows below which the advice recognizes no totals without a label. */
const summedRowsMin = 3;

/** Returns the line of the first skipped row that has the shape of the data, and is no total or summary. */
export function findSkippedLine({ header, above, lastRows }: Gap, isWhole: boolean): number | undefined {
  const skipped = linesOf(lastRows());
  const data = linesOf(above.filter(({ line }) => line < (skipped[0]?.row.line ?? 0)));
  if (data.length === 0) return undefined;
  const lines = isWhole ? linesOf(above) : [...data, ...skipped];
  const heads = linesOf(header === undefined ? [] : [header]);
  const { totals } = findEnd(lines, heads[0], { hasEnd: true, isWhole });
  const shape = shapeOf(data);
  const limitOf = limitTest(data, shape);
  /** A row without a date or a code counts only directly below the data, and if the advice has no doubt about it. */
  const continuesData = (line: Line): boolean => {
    if (line !== lines[data.length] || line.isApart || data.length < summedRowsMin) return false;
    if (!isWhole && mayAddUp(line, data, shape)) return false;
    const strays = findStrays({ lines: [...data, line], header: heads[0], heads, isWhole, skipLastRows: 0 });
    return !strays.some((one) => one.lines.includes(line));
  };
  const isLost = (line: Line): boolean => {
    const limit = line.cells.some(namesSummary) ? "remove" : limitOf(line);
    return limit === "keep" || (limit === "offer" && continuesData(line));
  };
  return lines.slice(data.length, totals).find(isLost)?.row.line;
}

/** True if a number is large enough for the total of a long table, of which `data` has only the first rows. The first column may count rows. */
function mayAddUp({ cells }: Line, data: readonly Line[], { used, kinds }: Shape): boolean {
  return used.slice(1).some((at) => {
    if (kinds.get(at) !== "number") return false;
    const texts = data.map((line) => line.cells[at]);
    const decimal = decimalOf([cells[at], ...texts]);
    const sum = texts.reduce((total, text) => total + amountOf(text, decimal), 0);
    return 2 * Math.abs(amountOf(cells[at], decimal)) > Math.abs(sum);
  });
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
