import type { Marker } from "../core/record-batch.ts";
import type { JournalEntry } from "../core/journal-entry.ts";
import type { Appended, Partition } from "./partition.ts";

/**
 * All changes of stored data. A single node carries them out itself. A member of an ensemble sends them through the log
 * of the ensemble first, so that all members carry them out in the same order.
 */
export interface Changes {
  /** Stores entries of the journal in one step, and creates, changes and deletes the topics that they name. */
  put(entries: readonly JournalEntry[]): Promise<void>;
  /** Appends a batch whose content is checked. Resolves when it is stored, on `copyCount` servers or else on all. */
  append(partition: Partition, batch: Uint8Array, nowMs: number, copyCount: number): Promise<Appended>;
  /** Ends a transaction in a partition. Does nothing if it has no records there. */
  endTransaction(partition: Partition, marker: Marker, nowMs: number): Promise<void>;
  /** Deletes the records before an offset. */
  deleteBefore(partition: Partition, offset: number): Promise<void>;
  /** Deletes what retention no longer keeps, and compacts. */
  clean(nowMs: number): Promise<void>;
  close(): Promise<void>;
}
