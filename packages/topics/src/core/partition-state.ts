import { type BatchHeader } from "./record-batch.ts";
import { ProducerTable, type SequenceCheck, type StoredProducer } from "./producer-table.ts";

/** Records of an aborted transaction in a partition. Readers of committed records skip them. */
export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
  /** Offset of the marker. */
  readonly lastOffset: number;
}

/** Everything that batches leave behind, as JSON. */
export interface StoredPartitionState {
  readonly nextOffset: number;
  readonly producers: readonly StoredProducer[];
  readonly open: readonly (readonly [producerId: number, firstOffset: number])[];
  readonly aborted: readonly AbortedTransaction[];
}

/**
 * The rules of a partition: offsets, sequences of producers, and transactions. The same batches in the same order give
 * the same state, whether they arrive from producers or from the disk after a restart.
 */
export class PartitionState {
  /** Offset of the next record. */
  nextOffset = 0;
  readonly producers: ProducerTable = new ProducerTable();
  /** First offset of each open transaction, by producer. */
  readonly #open = new Map<number, number>();
  #aborted: AbortedTransaction[] = [];

  /** True if the producer has an open transaction here. */
  isOpen(producerId: number): boolean {
    return this.#open.has(producerId);
  }

  /** Returns the first offset of a producer's open transaction; undefined: it has none here. */
  openSince(producerId: number): number | undefined {
    return this.#open.get(producerId);
  }

  /** Checks a batch of a producer. Changes nothing. */
  check(header: BatchHeader): SequenceCheck {
    if (header.producerId < 0) return { kind: "next" };
    return this.producers.check(header);
  }

  /** Adds a batch that has its final offset. `isCommit` matters for control batches only. */
  apply(header: BatchHeader, isCommit: boolean): void {
    const { producerId, baseOffset } = header;
    this.nextOffset = header.lastOffset + 1;
    if (producerId < 0) return;
    this.producers.apply(header);
    if (header.isControl) this.#end(producerId, baseOffset, isCommit);
    else if (header.isTransactional && !this.#open.has(producerId)) this.#open.set(producerId, baseOffset);
  }

  #end(producerId: number, lastOffset: number, isCommit: boolean): void {
    const firstOffset = this.#open.get(producerId);
    if (firstOffset === undefined) return;
    this.#open.delete(producerId);
    if (!isCommit) this.#aborted.push({ producerId, firstOffset, lastOffset });
  }

  /** Records before this offset belong to no open transaction. */
  stableOffset(endOffset: number): number {
    let stable = endOffset;
    for (const firstOffset of this.#open.values()) stable = Math.min(stable, firstOffset);
    return stable;
  }

  /** Returns the aborted transactions that have records between two offsets. */
  abortedBetween(startOffset: number, endOffset: number): readonly AbortedTransaction[] {
    return this.#aborted.filter(({ firstOffset, lastOffset }) => lastOffset >= startOffset && firstOffset < endOffset);
  }

  /** Forgets the aborted transactions before an offset, because their records are deleted. */
  forget(startOffset: number): void {
    this.#aborted = this.#aborted.filter(({ lastOffset }) => lastOffset >= startOffset);
  }

  /** Forgets producers whose last batch is older than a time, except those with an open transaction. */
  forgetProducers(timestampMs: number): void {
    this.producers.expire(timestampMs, (producerId) => this.#open.has(producerId));
  }

  store(): StoredPartitionState {
    return {
      nextOffset: this.nextOffset,
      producers: this.producers.store(),
      open: [...this.#open],
      aborted: [...this.#aborted],
    };
  }

  restore({ nextOffset, producers, open, aborted }: StoredPartitionState): void {
    this.nextOffset = nextOffset;
    this.producers.restore(producers);
    this.#open.clear();
    for (const [producerId, firstOffset] of open) this.#open.set(producerId, firstOffset);
    this.#aborted = [...aborted];
  }
}
