// Finds the data that `until` and `skipLastRows` cut off when an export changes. The options that the advice proposes lose none.
import { totalLabel } from "../text/spellings.ts";
import type { Gap } from "../text/table-edges.ts";
import { limitTest, namesSummary } from "./data-rows.ts";
import { findEnd } from "./table-end.ts";
import { cellKindOf, fitOf, isSolid, linesOf, shapeOf, type Line } from "./table-lines.ts";

/** Returns the line of the first skipped row that has a date or a code as the data does, and is no total or summary. */
export function findSkippedLine({ header, above, lastRows }: Gap, isWhole: boolean): number | undefined {
  const skipped = linesOf(lastRows());
  const data = linesOf(above.filter(({ line }) => line < (skipped[0]?.row.line ?? 0)));
  if (data.length === 0) return undefined;
  const lines = [...data, ...skipped];
  const { totals } = findEnd(lines, header && linesOf([header])[0], { hasEnd: true, isWhole });
  const limitOf = limitTest(data, shapeOf(data));
  return lines.slice(data.length, totals).find((line) => limitOf(line) === "keep" && !line.cells.some(namesSummary))
    ?.row.line;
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
