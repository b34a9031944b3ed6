import { encodeRows } from "@tutti/runtime";
import type { KeyedTable } from "./shuffle/keyed-table.ts";

/** The sample must be large enough to include some long rows among many short ones. */
const sampledRows = 64;

/** Estimates the encoded size of rows from a sample. */
export function rowBytes(rows: readonly unknown[]): number {
  if (rows.length <= sampledRows) return encodedBytes(rows);
  const step = rows.length / sampledRows;
  const sample = Array.from({ length: sampledRows }, (_, index) => rows[Math.floor(index * step)]);
  return (encodedBytes(sample) / sampledRows) * rows.length;
}

/** Rows with so many bytes of typed arrays are measured without encoding, which would copy them. */
const bulkyBytesMin = 16 * 1024;

function encodedBytes(rows: readonly unknown[]): number {
  const bytes =
    typedArrayBytes(rows[0]) >= bulkyBytesMin ? rows.reduce((sum: number, row) => sum + typedArrayBytes(row), 0) : NaN;
  return Number.isNaN(bytes) ? encodeRows(rows).length : bytes;
}

/** NaN: the row is not a plain object of typed arrays and numbers. */
function typedArrayBytes(row: unknown): number {
  if (typeof row !== "object" || row === null || Object.getPrototypeOf(row) !== Object.prototype) return NaN;
  const bytesOf = (value: unknown): number =>
    ArrayBuffer.isView(value) ? value.byteLength : typeof value === "number" || value === undefined ? 8 : NaN;
  return Object.values(row).reduce((sum: number, value) => sum + bytesOf(value), 0);
}

/** Estimates the size of a growing table. Takes a new sample each time the table has doubled. */
export function tableMeter(table: KeyedTable): () => number {
  let pairBytes = 0;
  let lookAgainAt = 1;
  return () => {
    const size = table.size();
    if (size >= lookAgainAt) {
      const pairs = table.some(sampledRows);
      pairBytes = rowBytes(pairs) / pairs.length;
      lookAgainAt = size * 2;
    }
    return size * pairBytes;
  };
}
