import { batchesIn } from "../log/batches-in.ts";
import type { Partition } from "../broker/partition.ts";
import { isCommitMarker } from "../core/record-batch.ts";
import type { TopicPartition } from "../core/transaction.ts";

/** Records of another member. */
export interface CopiedRecords {
  /** Whole batches. The first one may begin before the offset. Empty: the member has none from the offset on. */
  readonly bytes: Uint8Array;
  /** First offset that the member still has. */
  readonly startOffset: number;
  readonly endOffset: number;
}

/** Reads records of any other member that has them. Tries until there is one, or until the signal is aborted. */
export type ReadFromOthers = (place: TopicPartition, offset: number, signal: AbortSignal) => Promise<CopiedRecords>;

/**
 * Copies the records up to an offset from other members, because this member has missed them and the log of the ensemble
 * no longer has them. Returns early if the signal is aborted.
 */
export async function copyRecords(
  { topic, index: partition, log }: Partition,
  endOffset: number,
  { read, signal }: { readonly read: ReadFromOthers; readonly signal: AbortSignal },
): Promise<void> {
  if (log.endOffset >= endOffset) return;
  log.resume({ nextOffset: log.endOffset, producers: [], open: [], aborted: [] });
  while (log.endOffset < endOffset) {
    const offset = log.endOffset;
    const found = await read({ topic, partition }, offset, signal);
    if (signal.aborted) return;
    if (found.startOffset > offset) {
      // Retention has deleted the records before.
      const startOffset = Math.min(found.startOffset, endOffset);
      await log.skipTo(startOffset);
      await log.deleteBefore(startOffset);
      continue;
    }
    const batches = [...batchesIn(found.bytes)]
      .filter(({ header }) => header.baseOffset >= offset && header.baseOffset < endOffset)
      .map(({ header, batch }) => ({ header, bytes: batch, isCommit: header.isControl && isCommitMarker(batch) }));
    // Compaction has removed the last records before the end.
    if (batches.length === 0) await log.skipTo(Math.min(found.endOffset, endOffset));
    else await log.append(batches);
  }
  // Compaction leaves gaps. A start accepts them only in segments that are complete.
  await log.skipTo(endOffset);
}
