// The binding takes each string by a native call. So all strings of a block go to the vector's heap as one string, and
// the rows then point to their parts of it. `long-strings.ts` describes the 16 bytes of a row.
import bindings, { type Vector } from "@duckdb/node-bindings";
import { inlineBytesMax } from "./long-strings.ts";
import { encodeString } from "./encode-string.ts";

const blockRows = 2048;
/** A longer string gets a call of its own, which costs less than its second copy. */
const joinedLengthMax = 128;

/** A code unit takes at most three bytes. */
const joined = Buffer.allocUnsafeSlow(3 * joinedLengthMax * blockRows);
const rowBytes = new Uint8Array(16 * blockRows);
const rowWords = new Uint32Array(rowBytes.buffer);

/** Fills a vector of strings. The rows of NULL get empty ones. */
export function writeStrings(vector: Vector, values: readonly unknown[]): void {
  // The blocks go from the last to the first, because each one uses row 0 to learn the address of its bytes.
  for (let first = values.length - 1 - ((values.length - 1) % blockRows); first >= 0; first -= blockRows)
    writeBlock(vector, values, first);
}

function writeBlock(vector: Vector, values: readonly unknown[], first: number): void {
  const count = Math.min(blockRows, values.length - first);
  const longRows: number[] = [];
  let end = 0;
  rowWords.fill(0, 0, 4 * count);
  for (let row = 0; row < count; row += 1) {
    const value = values[first + row];
    if (typeof value !== "string") continue;
    if (value.length > joinedLengthMax) {
      longRows.push(first + row);
      continue;
    }
    const length = encodeString(value, joined, end);
    const isInline = length <= inlineBytesMax;
    rowWords[4 * row] = length;
    for (let at = isInline ? length : 4; at > 0; at -= 1) rowBytes[16 * row + 3 + at] = joined[end + at - 1] as number;
    if (isInline) continue;
    rowWords[4 * row + 2] = end;
    end += length;
  }
  if (end > 0) addAddress(store(vector, end), count);
  bindings.copy_data_to_vector(vector, 16 * first, rowBytes.buffer, 0, 16 * count);
  for (const row of longRows) bindings.vector_assign_string_element(vector, row, values[row] as string);
}

/** Copies the first joined bytes to the heap of a vector, which keeps them as long as its rows. Returns their row. */
function store(vector: Vector, length: number): DataView {
  bindings.vector_assign_string_element_len(vector, 0, joined.subarray(0, length));
  const { buffer, byteOffset } = bindings.vector_get_data(vector, 16);
  return new DataView(buffer, byteOffset, 16);
}

/** Turns the offsets of the rows that are not inline into addresses. */
function addAddress(stored: DataView, count: number): void {
  const low = stored.getUint32(8, true);
  const high = stored.getUint32(12, true);
  for (let row = 0; row < count; row += 1) {
    if ((rowWords[4 * row] as number) <= inlineBytesMax) continue;
    const sum = low + (rowWords[4 * row + 2] as number);
    rowWords[4 * row + 2] = sum;
    rowWords[4 * row + 3] = sum >= 2 ** 32 ? high + 1 : high;
  }
}
