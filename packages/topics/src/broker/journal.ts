import { repairRemedy } from "../log/find-damage.ts";
import type { JournalEntry, JournalKey } from "../core/journal-entry.ts";
import { batchHeaderBytes, buildBatch, isIntact, readHeader } from "../core/record-batch.ts";
import { type BatchRecord, decodeRecords, encodeRecords } from "../core/records.ts";
import type { PartitionLog } from "../log/partition-log.ts";
import { TopicsError } from "../topics-error.ts";
import { batchesIn } from "../log/batches-in.ts";

/** Unused bytes before the journal is written anew. */
const garbageBytesMax = 4_194_304;
const readBytesMax = 1_048_576;
/** Entries of one batch. */
const batchEntriesMax = 1000;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/**
 * The state beside the records: topics, committed offsets of groups, and transactions. Entries by key, in a partition
 * log of their own. The last value of each key counts.
 */
export class Journal {
  readonly #log: PartitionLog;
  readonly #nowMs: () => number;
  /** The last value of each key, as stored. */
  readonly #live = new Map<string, string>();
  #liveBytes = 0;
  #rewriting: Promise<void> | undefined;

  private constructor(log: PartitionLog, nowMs: () => number) {
    this.#log = log;
    this.#nowMs = nowMs;
  }

  static async open(log: PartitionLog, nowMs: () => number): Promise<Journal> {
    const journal = new Journal(log, nowMs);
    for (let offset = log.startOffset; offset < log.endOffset;) {
      const chunk = await log.read(offset, log.endOffset, readBytesMax);
      if (chunk.length === 0) break;
      for (const { header, batch } of batchesIn(chunk)) {
        if (!isIntact(batch))
          throw new TopicsError("storage-damaged", `corrupt record batch in the journal; ${repairRemedy}`);
        for (const { key, value } of decodeRecords(batch.subarray(batchHeaderBytes), header.recordCount)) {
          journal.#set(decoder.decode(key ?? undefined), value === null ? undefined : decoder.decode(value));
        }
        offset = header.lastOffset + 1;
      }
    }
    return journal;
  }

  *entries(): Generator<JournalEntry> {
    for (const [key, value] of this.#live) yield { key: JSON.parse(key) as JournalKey, value: JSON.parse(value) };
  }

  #set(key: string, value: string | undefined): void {
    const old = this.#live.get(key);
    if (old !== undefined) this.#liveBytes -= key.length + old.length;
    if (value === undefined) this.#live.delete(key);
    else {
      this.#live.set(key, value);
      this.#liveBytes += key.length + value.length;
    }
  }

  /** Stores entries in one step: after a crash all of them are there, or none. */
  async put(entries: readonly JournalEntry[]): Promise<void> {
    if (entries.length === 0) return;
    const texts = entries.map(({ key, value }): readonly [string, string | undefined] => [
      JSON.stringify(key),
      value === null ? undefined : JSON.stringify(value),
    ]);
    const before = texts.map(([key]) => this.#live.get(key));
    for (const [key, value] of texts) this.#set(key, value);
    try {
      await this.#append(texts);
    } catch (thrown) {
      for (const [index, [key, value]] of texts.entries()) {
        if (this.#live.get(key) === value) this.#set(key, before[index]);
      }
      throw TopicsError.from(thrown, "storage-failed");
    }
    if (this.#log.byteCount > garbageBytesMax + 4 * this.#liveBytes) {
      this.#rewriting ??= this.#rewrite().finally(() => (this.#rewriting = undefined));
    }
  }

  #append(texts: readonly (readonly [string, string | undefined])[]): Promise<void> {
    const nowMs = this.#nowMs();
    const records = texts.map(([key, value], offsetDelta): BatchRecord => ({
      offsetDelta,
      timestampDelta: 0,
      key: encoder.encode(key),
      value: value === undefined ? null : encoder.encode(value),
      headers: [],
    }));
    const fields = {
      baseOffset: this.#log.state.nextOffset,
      lastOffsetDelta: records.length - 1,
      compression: 0,
      hasLogAppendTime: false,
      isTransactional: false,
      isControl: false,
      firstTimestampMs: nowMs,
      timestampMsMax: nowMs,
      producerId: -1,
      producerEpoch: -1,
      baseSequence: -1,
      recordCount: records.length,
    };
    const bytes = buildBatch(fields, encodeRecords(records));
    return this.#log.append([{ bytes, header: readHeader(bytes), isCommit: false }]);
  }

  /** Writes all live entries again, and deletes what came before. */
  async #rewrite(): Promise<void> {
    const startOffset = this.#log.state.nextOffset;
    const texts = [...this.#live];
    const written: Promise<void>[] = [];
    this.#log.beginSegment();
    for (let index = 0; index < texts.length; index += batchEntriesMax) {
      written.push(this.#append(texts.slice(index, index + batchEntriesMax)));
    }
    try {
      await Promise.all(written);
      await this.#log.deleteBefore(startOffset);
    } catch {
      // The old entries are still there. The next entry starts this again.
    }
  }

  async close(): Promise<void> {
    await this.#rewriting;
    await this.#log.close();
  }
}
