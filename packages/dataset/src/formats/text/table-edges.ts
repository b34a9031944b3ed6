// The options `headerRows`, `until`, `skipLastRows` and `skipEmptyRows`, for CSV files and sheets alike.
import type { ScanNode } from "../../plan/plan-node.ts";

/** Takes the next row below the header. `isApart`: an empty row that is not passed precedes it. */
export type RowFilter<Row> = (row: Row, traits: { readonly isEmpty: boolean; readonly isApart: boolean }) => void;

/** Passes on the rows of the table. It holds rows back until enough others have followed them. */
export function createRowFilter<Row>(options: ScanNode["options"], keep: (row: Row) => void): RowFilter<Row> {
  const endsAtGap = options["until"] === "emptyRow";
  const skippedCount = Number(options["skipLastRows"] ?? 0);
  const held: { readonly row: Row; readonly isEmpty: boolean }[] = [];
  let filledCount = 0;
  let hasStarted = false;
  let hasEnded = false;
  return (row, { isEmpty, isApart }) => {
    hasEnded ||= endsAtGap && hasStarted && (isEmpty || isApart);
    if (hasEnded || (isEmpty && (endsAtGap || options["skipEmptyRows"] === true))) return;
    hasStarted = true;
    if (skippedCount === 0) return keep(row);
    held.push({ row, isEmpty });
    if (isEmpty || ++filledCount <= skippedCount) return;
    for (const kept of held.splice(0, held.findIndex((one) => !one.isEmpty) + 1)) keep(kept.row);
  };
}

/** Joins the rows of a header. The name of a group also stands for the empty cells to its right, as long as names follow below them. */
export function joinedNames(rows: readonly (readonly (string | undefined)[])[]): readonly (string | undefined)[] {
  const last = rows.at(-1) ?? [];
  const recurs = (column: number): boolean =>
    last[column] !== undefined && last.indexOf(last[column]) < last.lastIndexOf(last[column]);
  let groups: readonly string[] = [];
  return Array.from({ length: Math.max(...rows.map(({ length }) => length)) }, (_, column) => {
    const own = rows.map((row) => row[column]?.trim().replaceAll(/\s+/g, " ") ?? "");
    const first = own.findIndex((name) => name !== "");
    const parts = first < 0 ? [] : [...groups.slice(0, first), ...own.slice(first)];
    // The first column has the labels of the rows, and is no group unless its last name recurs.
    // Between tables that stand side by side, the name of a group may be above an empty column.
    const isGroup = (at: number): boolean =>
      at < own.length - 1 && (column === 0 ? recurs(0) : own.slice(at + 1).some(Boolean) || recurs(column + 1));
    groups = own.map((_, at) => (isGroup(at) ? (parts[at] ?? "") : ""));
    return parts.filter((name) => name !== "").join(" ") || undefined;
  });
}
