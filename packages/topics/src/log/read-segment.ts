import { repairRemedy } from "./find-damage.ts";
import { TopicsError } from "../topics-error.ts";
import { baseOffsetAt, batchBytesAt, batchHeaderBytes, lastOffsetAt } from "../core/record-batch.ts";
import { segmentName, type Segment } from "./segment.ts";

interface ReadLimits {
  readonly offset: number;
  readonly limit: number;
  readonly bytesMax: number;
}

/** Reads the batches with the offsets from `offset` to `limit`: at least one if there is any. */
export async function readFrom(segment: Segment, { offset, limit, bytesMax }: ReadLimits): Promise<Uint8Array> {
  let position = segment.positionOf(offset);
  let length = Math.max(bytesMax, batchHeaderBytes);
  segment.hold();
  try {
    for (;;) {
      const chunk = await segment.read(position, length);
      const start = skipBatches(chunk, offset);
      const size = batchBytesAt(chunk, start);
      const restBytes = segment.byteCount - position - start;
      if (
        restBytes !== 0 &&
        (restBytes < (size ?? batchHeaderBytes) || (size ?? batchHeaderBytes) < batchHeaderBytes)
      ) {
        const place = `${segmentName(segment.baseOffset, "log")} near offset ${offset}`;
        throw new TopicsError("storage-damaged", `corrupt batch length in ${place}; ${repairRemedy}`);
      }
      if (size !== undefined && start + size <= chunk.length) {
        return takeBatches(segment, chunk, { start, position, limit });
      }
      segment.recycle(chunk);
      position += start;
      if (position >= segment.byteCount) return new Uint8Array(0);
      length = Math.max(bytesMax, size ?? batchHeaderBytes);
    }
  } finally {
    const closing = segment.release();
    if (closing !== undefined) await closing;
  }
}

/** Returns the position after the batches between the entry of the index and the offset. It may be beyond the chunk. */
function skipBatches(chunk: Uint8Array, offset: number): number {
  let start = 0;
  while (start + batchHeaderBytes <= chunk.length && lastOffsetAt(chunk, start) < offset) {
    const size = batchBytesAt(chunk, start) as number;
    if (size < batchHeaderBytes) break;
    start += size;
  }
  return start;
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
    if (size < batchHeaderBytes || baseOffsetAt(chunk, end) >= limit) break;
    nextOffset = lastOffsetAt(chunk, end) + 1;
    end += size;
    size = batchBytesAt(chunk, end);
  }
  if (nextOffset >= 0) segment.noteCursor(nextOffset, position + end);
  return end - start === chunk.length ? chunk : chunk.subarray(start, end);
}
