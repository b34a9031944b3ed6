import { warnOnce } from "@tutti/stdx";
import { DatasetError } from "../../../base/dataset-error.ts";
import { missingPeer } from "../../../base/missing-peer.ts";
import type { RowFormat } from "../row-format.ts";
import { encodeCell, encodeString, sheetColumnsMax, sheetRowsMax, type WrittenCell } from "./excel-cells.ts";
import { excelPeers } from "./workbook-parts.ts";

/** The library builds the whole sheet in the heap. */
const cellsMax = 5_000_000;

/** Returns how many rows a written sheet may have, besides its header. */
export function writtenRowsMax(columnCount: number, hasHeader: boolean): number {
  return columnCount > sheetColumnsMax
    ? 0
    : Math.min(sheetRowsMax - Number(hasHeader), Math.floor(cellsMax / columnCount));
}

export const writeSheet: RowFormat["write"] = async function* (
  { schema, rowCount, batches },
  { header = true, sheet = "Sheet1" },
) {
  const rowsMax = writtenRowsMax(schema.length, header);
  if (rowCount > rowsMax) {
    const rule = `a sheet must have at most ${sheetRowsMax} rows, ${sheetColumnsMax} columns and ${cellsMax} cells, got more than ${rowsMax} rows of ${schema.length} columns`;
    throw new DatasetError(
      "invalid-argument",
      `write.excel: ${rule}; divide them with partitionBy or repartition, or write CSV`,
    );
  }
  const { default: writeWorkbook } = await importWriter();
  const rows: WrittenCell[][] = [];
  // Excel shows a date or a number that is wider than its column as ####.
  const widths = schema.map(({ name }) => name.length);
  for await (const { columns, rowCount: count } of batches) {
    for (let row = 0; row < count; row += 1) {
      const cells = schema.map((field, index) => {
        const text = columns[index]?.[row] as string | null;
        widths[index] = Math.max(widths[index] ?? 0, text?.length ?? 0);
        return text === null ? null : encodeCell(text, field);
      });
      if (cells.every((cell) => cell === null))
        warnOnce("TUTTI_DROPPED_DATA", "write.excel: a row of only NULL is an empty row, which read.excel skips");
      rows.push(cells);
    }
  }
  const names = schema.map(({ name }) => ({ value: encodeString(name, name), fontWeight: "bold" as const }));
  const columns = widths.map((width) => ({ width: Math.min(60, Math.max(10, width + 2)) }));
  yield await writeWorkbook(header ? [names, ...rows] : rows, { sheet, columns }).toBuffer();
};

async function importWriter(): Promise<typeof import("write-excel-file/node")> {
  try {
    return await import("write-excel-file/node");
  } catch (thrown) {
    throw missingPeer("Excel", excelPeers, thrown);
  }
}
