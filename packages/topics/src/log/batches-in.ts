import { batchBytesAt, type BatchHeader } from "../core/record-batch.ts";
import { readStoredHeader } from "./read-records.ts";

/** Returns the whole batches in bytes that the log has checked. */
export function* batchesIn(
  bytes: Uint8Array,
): Generator<{ readonly header: BatchHeader; readonly batch: Uint8Array }, void> {
  let at = 0;
  for (
    let size = batchBytesAt(bytes, 0);
    size !== undefined && at + size <= bytes.length;
    size = batchBytesAt(bytes, at)
  ) {
    const batch = bytes.subarray(at, at + size);
    yield { header: readStoredHeader(batch), batch };
    at += size;
  }
}
