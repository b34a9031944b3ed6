import { warnOnce } from "@tutti/stdx";
import { hideSecrets } from "../../../base/hide-secrets.ts";
import { objectBuilder } from "../../../base/object-builder.ts";
import { createTypeGuess } from "../../../formats/csv/guess-type.ts";
import { distinctNames } from "../../../formats/csv/sniff-csv.ts";
import { hintFor } from "../../../formats/text/text-hints.ts";
import { plainFormat } from "../../../plan/codecs/text-format.ts";
import {
  isMoment,
  isNumeric,
  nullType,
  stringType,
  typeText,
  type DataType,
  type Field,
} from "../../../plan/data-type.ts";
import type { RowFormat } from "../row-format.ts";
import { commonCellType, declaredNumber, type CellKind } from "./excel-cells.ts";
import { readSheet, type SheetRow, type Warn } from "./read-sheet.ts";
import { openParts } from "./workbook-parts.ts";

const defaultBytesMax = 256 * 1024 * 1024;
/** Number of rows among which the header is looked for. */
const headRows = 20;
/** More rows above a header may be data. */
const titleRowsMax = 2;
const batchCells = 50_000;

/** Finds the table in a sheet. All its cells decide the types. */
export const openSheet: RowFormat["open"] = async (file, options, declared) => {
  const { sheet, skipRows, header = true, nullValue, expandedBytesMax = defaultBytesMax } = options;
  const isInferred = declared === undefined && options["inferSchema"] !== false;
  const warn: Warn = (what) => warnOnce("TUTTI_GUESSED_DATA", hideSecrets(`${file.name}: ${what}`));
  const read = await openParts(file, Number(expandedBytesMax));
  const { rows: filled, is1904 } = await readSheet(read, sheet as string | undefined, warn);
  const rows = filled.splice(0).filter(({ line }) => line > Number(skipRows ?? 0));
  const head =
    header === true ? rows.splice(0, (skipRows === undefined ? titleCountOf(rows, warn) : 0) + 1).at(-1) : undefined;
  const kinds = new Map(head?.columns.map((column) => [column, new Set<CellKind>()]));
  for (const row of rows) {
    for (const [index, column] of row.columns.entries()) {
      if (!kinds.has(column)) kinds.set(column, new Set());
      if (row.texts[index] !== nullValue && row.texts[index]?.trim() !== "")
        kinds.get(column)?.add(row.kinds[index] ?? "string");
    }
  }
  // Without a header, only its position names a column, so empty ones count.
  const width = Math.max(Math.max(...kinds.keys()) + 1, declared?.length ?? 0);
  if (head === undefined && rows.length > 0 && !kinds.has(0)) warn("column A is empty, so the first column is NULL");
  const columns = Array.from({ length: width }, (_, index) => index).filter(
    (column) => head === undefined || kinds.has(column),
  );
  if (rows.length * columns.length > Number(expandedBytesMax))
    throw new Error(
      `the sheet expands to ${rows.length} rows of ${columns.length} columns; raise expandedBytesMax, or clear its stray cells`,
    );
  const names = distinctNames(columns.map((column) => head?.texts[head.columns.indexOf(column)]));
  const schema = names.map((name, index): Field => {
    const types = isInferred
      ? Array.from(kinds.get(columns[index] ?? 0) ?? [], (kind): DataType => ({ kind }))
      : [stringType];
    const type = types.reduce(commonCellType, nullType);
    if (type.kind === "string" && types.length > 1)
      warn(
        `column ${JSON.stringify(name)} is read as strings, because it mixes ${types.map(typeText).join(" and ")}; pass nullValue, or declare its type with read.schema`,
      );
    else if (type.kind === "string" && isInferred && looksTyped(rows, columns[index] ?? 0))
      warn(
        `column ${JSON.stringify(name)} has numbers or dates that are stored as text, and is read as strings; declare its type with read.schema, or convert it`,
      );
    return { name, type, nullable: true };
  });
  const positions = new Map(columns.map((column, index) => [column, index]));
  const wanted = names.map((name, index) =>
    head === undefined ? declared?.[index] : declared?.find((field) => field.name.toLowerCase() === name.toLowerCase()),
  );
  const spelled = (text: string, kind: CellKind | undefined, field: Field | undefined): string => {
    if (field === undefined || (kind !== "long" && kind !== "double")) return text;
    if (isMoment(field.type))
      warn(
        `column ${JSON.stringify(field.name)} has numbers without a date format, which are read as Excel's serial dates`,
      );
    return declaredNumber(text, field.type, is1904);
  };
  let isRead = false;
  return {
    schema,
    lines: Uint32Array.from(rows, ({ line }) => line),
    async *read(again) {
      // The first read releases the cells.
      if (isRead) return yield* (await openSheet(again, options, declared)).read(again);
      isRead = true;
      const [all, build, size] = [rows.splice(0), objectBuilder(names), Math.ceil(batchCells / names.length)];
      for (let start = 0; start < all.length; start += size) {
        const batch = all.slice(start, start + size);
        const values = names.map(() => new Array<string | undefined>(batch.length));
        for (const [at, row] of batch.entries())
          for (const [index, text] of row.texts.entries()) {
            const position = positions.get(row.columns[index] ?? 0) ?? 0;
            if (text !== nullValue) (values[position] ?? [])[at] = spelled(text, row.kinds[index], wanted[position]);
          }
        yield build(values, batch.length);
      }
    },
  };
};

function looksTyped(rows: readonly SheetRow[], column: number): boolean {
  const texts = rows.slice(0, headRows).flatMap((row) => row.texts[row.columns.indexOf(column)] ?? []);
  const guess = createTypeGuess(plainFormat);
  for (const text of texts) guess.add(text);
  return isNumeric(guess.type) || isMoment(guess.type) || hintFor(texts, plainFormat) !== undefined;
}

/** Counts the rows above the header: those with one cell, or narrower ones that an empty row sets apart. Warns if they may be data. */
function titleCountOf(all: readonly SheetRow[], warn: Warn): number {
  const rows = all.slice(0, headRows);
  const widths = rows.map(({ columns }) => columns.length);
  const isApart = (index: number): boolean => (rows[index]?.line ?? 0) > (rows[index - 1]?.line ?? Infinity) + 1;
  const hasNames = (row: SheetRow | undefined): boolean => row?.kinds.every((kind) => kind === "string") === true;
  const afterBlock = rows.findIndex(
    (row, index) =>
      isApart(index) &&
      hasNames(row) &&
      widths.slice(0, index).every((width) => width <= 2 && width < row.columns.length),
  );
  const count =
    afterBlock > 0
      ? afterBlock
      : Math.max(
          0,
          widths.findIndex((width) => width > 1),
        );
  const [top, header] = [rows[0], rows[count]];
  if (top === undefined || header === undefined) return 0;
  // One name above two columns is the header of a column with an index or a note beside it.
  const isData =
    header.columns.length === 2 &&
    !isApart(count) &&
    (!hasNames(header) || top.columns[0] !== header.columns[0] || widths[count + 1] !== 2);
  // A last row below a list is a note.
  const taken = isData || (count > titleRowsMax && count === all.length - 1) ? 0 : count;
  const named = new Set(rows[taken]?.columns);
  // An index to the left of the names needs none.
  const namesAll = rows
    .slice(taken + 1)
    .every(({ columns }) =>
      columns.every((column) => named.has(column) || column === (rows[taken]?.columns[0] ?? 0) - 1),
    );
  const isCertain =
    taken === 0
      ? !(hasNames(rows[1]) && (isApart(1) || (widths[1] ?? 0) > top.columns.length + 1))
      : hasNames(header) &&
        count <= titleRowsMax &&
        count < all.length - 1 &&
        widths.slice(0, count).every((width) => width === 1) &&
        (isApart(count) || !hasNames(rows[count + 1]));
  if (!isCertain || !namesAll)
    warn(
      `row ${rows[taken]?.line} is taken for the header; to choose, pass skipRows with the number of rows above the header`,
    );
  return taken;
}
