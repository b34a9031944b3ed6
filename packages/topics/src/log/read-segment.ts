import { batchBytesAt, batchHeaderBytes, readHeader } from "../core/record-batch.ts";
import type { Segment } from "./segment.ts";

interface ReadLimits {
  readonly offset: number;
  readonly limit: number;
  readonly bytesMax: number;
}

/** Reads the batches with the offsets from `offset` to `limit`: at least one if there is any. */
export async function readFrom(segment: Segment, { offset, limit, bytesMax }: ReadLimits): Promise<Uint8Array> {
  let position = segment.positionOf(offset);
  let length = Math.max(bytesMax, batchHeaderBytes);
  for (;;) {
    const chunk = await segment.read(position, length);
    let start = 0;
    let size = batchBytesAt(chunk, 0);
    // Skip the batches between the entry of the index and the offset.
    while (size !== undefined && start + batchHeaderBytes <= chunk.length) {
      if (readHeader(chunk, start).lastOffset >= offset) break;
      start += size;
      size = batchBytesAt(chunk, start);
    }
    if (size !== undefined && start + size <= chunk.length)
      return takeBatches(segment, chunk, { start, position, limit });
    segment.recycle(chunk);
    position += start;
    if (position >= segment.byteCount) return new Uint8Array(0);
    length = Math.max(bytesMax, size ?? batchHeaderBytes);
  }
}

/** Cuts a chunk after its last whole batch that begins before the limit. */
function takeBatches(
  segment: Segment,
  chunk: Uint8Array,
  { start, position, limit }: { readonly start: number; readonly position: number; readonly limit: number },
): Uint8Array {
  let end = start;
  let nextOffset = -1;
  for (let size = batchBytesAt(chunk, end); size !== undefined && end + size <= chunk.length;) {
    const { baseOffset, lastOffset } = readHeader(chunk, end);
    if (baseOffset >= limit) break;
    end += size;
    nextOffset = lastOffset + 1;
    size = batchBytesAt(chunk, end);
  }
  if (nextOffset >= 0) segment.noteCursor(nextOffset, position + end);
  return chunk.subarray(start, end);
}
