// A snapshot begins with the table of answers. A large table follows a head, in several chunks.

const pieceBytes = 8 * 1024 * 1024;
/** Shorter than a row, so that no release takes the head for a table. */
const headBytes = 4;

export function splitTable(table: Uint8Array, bytesMax: number = pieceBytes): Uint8Array[] {
  if (table.length <= bytesMax) return [table];
  const head = new Uint8Array(headBytes);
  const chunks: Uint8Array[] = [head];
  for (let start = 0; start < table.length; start += bytesMax) chunks.push(table.subarray(start, start + bytesMax));
  new DataView(head.buffer).setUint32(0, chunks.length - 1, true);
  return chunks;
}

/** Returns the number of chunks that the table takes, given the first one. */
export function countTableChunks(first: Uint8Array | undefined): number {
  return first?.length === headBytes ? 1 + new DataView(first.buffer, first.byteOffset).getUint32(0, true) : 1;
}

/** Returns the table from the chunks of a snapshot. */
export function tableOf(chunks: readonly Uint8Array[]): Uint8Array {
  const count = countTableChunks(chunks[0]);
  if (count === 1) return chunks[0] ?? new Uint8Array(0);
  const joined = Buffer.concat(chunks.slice(1, count));
  return new Uint8Array(joined.buffer, joined.byteOffset, joined.length);
}

export function machineChunksOf(chunks: readonly Uint8Array[]): Uint8Array[] {
  return chunks.slice(countTableChunks(chunks[0]));
}
