import { warnOnce } from "@tutti/stdx";
import { visibleRecords, type VisibleRecord, type VisibleRecords } from "../broker/visible-records.ts";
import { closedError, TopicsError } from "../topics-error.ts";
import type { Backend, Positions, RecordFeed } from "./backend.ts";
import { GroupMembership } from "./group-membership.ts";
import type { ConsumeOptions } from "./topics.ts";
import { type HoldOffset, offsetHolders } from "./transaction-offsets.ts";

export const commitEveryMs = 1000;

/** The next records of a partition. */
export interface Chunk extends VisibleRecords {
  readonly partition: number;
  /** Offset after the last record that was taken. */
  position: number;
}

/** The state that both forms of `consume` share: a membership, a position in each partition, and the offsets to commit. */
export class GroupReader {
  readonly #backend: Backend;
  readonly #topic: string;
  readonly #options: ConsumeOptions;
  readonly #membership: GroupMembership;
  #feed: RecordFeed;
  /** Id of the topic that the positions belong to. undefined: it is not known. */
  #topicId: string | undefined;
  /** Offset of the next fetch, by partition. The partition that was read last comes last. */
  #positions = new Map<number, number>();
  /** Offsets after done records that are not committed. */
  readonly #done = new Map<number, number>();
  /** Offsets that transactions have committed, or are about to. An earlier offset would make their records count as undone. */
  #held = new Map<number, number>();
  /** Partitions of the topic at the first join. undefined: the reader has not joined. */
  #firstPartitionCount: number | undefined;
  #committedAtMs = 0;
  /** Commits run one at a time, so that an older offset cannot replace a newer one. */
  #committing: Promise<unknown> = Promise.resolve();

  constructor(backend: Backend, topic: string, options: ConsumeOptions) {
    this.#backend = backend;
    this.#topic = topic;
    this.#options = options;
    this.#feed = backend.openFeed(topic);
    this.#membership = new GroupMembership(backend, {
      group: options.group,
      topic,
      sessionTimeoutMs: options.sessionTimeoutMs ?? 10_000,
      rebalanceTimeoutMs: options.recordTimeoutMs ?? 300_000,
    });
  }

  get partitions(): readonly number[] {
    return [...this.#positions.keys()].sort((left, right) => left - right);
  }

  /** True if the reader must call `join` before it takes another record. Throws if the topics are closed. */
  mustJoin(): boolean {
    if (this.#backend.isClosed) throw closedError();
    return this.#membership.mustJoin() || this.#isRecreated;
  }

  /** True if another topic has taken the name of the one that the positions belong to. */
  get #isRecreated(): boolean {
    const id = this.#backend.topicIdOf(this.#topic);
    return this.#topicId !== undefined && id !== undefined && id !== this.#topicId;
  }

  /** Commits what is done, and gets partitions from the group. Chunks of earlier calls are stale afterwards. */
  async join(signal: AbortSignal): Promise<void> {
    await this.commitDone();
    this.#done.clear();
    this.#held = new Map();
    this.#positions = new Map();
    offsetHolders(this.#backend).add(this.#hold);
    try {
      const partitions = await this.#membership.join(signal);
      if (!signal.aborted) await this.#takeOver(partitions);
    } catch (thrown) {
      this.#membership.forgetAssignment();
      if (!signal.aborted) throw thrown;
    }
  }

  /** Sets the positions in the assigned partitions. */
  async #takeOver(partitions: readonly number[]): Promise<void> {
    const [backend, topic, { group, from }] = [this.#backend, this.#topic, this.#options];
    if ((await backend.describeTopics([topic])).length === 0)
      warnOnce(`consumer group ${group}: topic ${topic} does not exist; its consumers wait until it is created again`);
    const [isRecreated, id] = [this.#isRecreated, backend.topicIdOf(topic)];
    this.#firstPartitionCount ??= backend.partitionCountOf(topic);
    if (isRecreated) {
      this.#feed.close();
      this.#feed = backend.openFeed(topic);
      // The commits do not count, because a member may have made them for the earlier topic.
      this.#positions = new Map(partitions.map((partition) => [partition, 0]));
    } else if (partitions.length > 0) this.#positions = await this.#startsOf(partitions);
    this.#topicId = id ?? this.#topicId;
    // Otherwise the next reader of a partition could start at a later offset.
    if (isRecreated || from === "end")
      for (const [partition, offset] of this.#positions) this.markDone(partition, offset);
    if (isRecreated) await this.commitDone();
  }

  async #startsOf(partitions: readonly number[]): Promise<Map<number, number>> {
    const [backend, topic] = [this.#backend, this.#topic];
    const committed = await backend.committedOffsets(this.#options.group, { topic, partitions, isStable: true });
    // The ends come after the commits, because a commit beyond the end counts as none.
    const [starts, ends] = await Promise.all([
      backend.findOffsets(topic, { at: "start", isolation: "uncommitted", partitions }),
      backend.findOffsets(topic, { at: "end", isolation: "uncommitted", partitions }),
    ]);
    return new Map(
      partitions.map((partition) => {
        const [start = 0, end = 0, offset] = [starts.get(partition), ends.get(partition), committed.get(partition)];
        if (offset !== undefined && offset < start) this.#warnOfDeleted(partition, offset, start);
        if (offset !== undefined && offset <= end) return [partition, Math.max(offset, start)];
        // All records of a new partition were sent after the reader had started.
        const isNew = partition >= (this.#firstPartitionCount ?? Infinity);
        return [partition, this.#options.from === "end" && !isNew ? end : start];
      }),
    );
  }

  #warnOfDeleted(partition: number, position: number, start: number): void {
    warnOnce(
      `consumer group ${this.#options.group}: offsets ${position} to ${start - 1} of ${this.#topic}-${partition} were deleted before they were read; check the retention of the topic`,
    );
  }

  #positionsOf(isWanted: ((partition: number) => boolean) | undefined): Positions {
    return isWanted === undefined ? this.#positions : new Map([...this.#positions].filter(([one]) => isWanted(one)));
  }

  /** Reads from the first partition that has records. The others come first next time. undefined: none has. */
  async fill(isWanted?: (partition: number) => boolean): Promise<Chunk | undefined> {
    const fetched = await this.#feed.take(this.#positionsOf(isWanted));
    if (fetched === undefined) return undefined;
    const { partition, offset, startOffset = 0 } = fetched;
    const position = this.#positions.get(partition) ?? offset;
    if (position < startOffset) this.#warnOfDeleted(partition, position, startOffset);
    this.#positions.delete(partition);
    this.#positions.set(partition, offset);
    return { ...visibleRecords(fetched, offset, `${this.#topic}-${partition}`), partition, position: offset };
  }

  /** Takes the next record of a chunk. undefined: the chunk has ended. All earlier records must be done. */
  take(chunk: Chunk): VisibleRecord | undefined {
    const { partition } = chunk;
    // If a batch cannot be read, the next chunk fails at the same place instead of skipping it.
    this.#positions.set(partition, chunk.position);
    const { done, value: record } = chunk.records.next();
    if (done !== true) {
      chunk.position = record.nextOffset;
      return record;
    }
    this.#positions.set(partition, chunk.nextOffset);
    if (chunk.position < chunk.nextOffset) this.markDone(partition, chunk.nextOffset);
    return undefined;
  }

  markDone(partition: number, nextOffset: number): void {
    this.#done.set(partition, nextOffset);
  }

  readonly #hold: HoldOffset = async ({ group, topic, partition, offset }) => {
    if (group !== this.#options.group || topic !== this.#topic || !this.#positions.has(partition))
      return () => undefined;
    const held = this.#held;
    const before = held.get(partition) ?? 0;
    held.set(partition, offset);
    await this.#committing.catch(() => undefined);
    return () => void held.set(partition, before);
  };

  /** Waits for records of the wanted partitions, for a rebalance, or for the signal. */
  async wait(signal: AbortSignal, isWanted?: (partition: number) => boolean): Promise<void> {
    const changed = new AbortController();
    const wake = (): void => changed.abort();
    const cancel = this.#membership.onceRebalancing(wake);
    signal.addEventListener("abort", wake);
    try {
      if (!signal.aborted && !this.mustJoin()) await this.#feed.wait(this.#positionsOf(isWanted), changed.signal);
    } finally {
      cancel();
      signal.removeEventListener("abort", wake);
    }
  }

  get isCommitDue(): boolean {
    return performance.now() - this.#committedAtMs >= commitEveryMs;
  }

  /**
   * Commits what is done. If the member was replaced meanwhile, its successor reads these records again. `isStrict`: that is an
   * error.
   */
  commitDone({ isStrict = false }: { readonly isStrict?: boolean } = {}): Promise<void> {
    this.#committedAtMs = performance.now();
    const commit = async (): Promise<void> => {
      if (this.#done.size === 0) return;
      // A later topic with the same name must not inherit these offsets.
      await this.#backend.refreshTopic(this.#topic);
      if (this.#topicId !== undefined && this.#backend.topicIdOf(this.#topic) !== this.#topicId) this.#done.clear();
      const done = new Map([...this.#done].filter(([partition, offset]) => offset >= (this.#held.get(partition) ?? 0)));
      if (done.size === 0) return;
      const refused = await this.#membership.commit(done);
      if (refused !== undefined && refused !== "rebalance-in-progress" && this.#held.size > 0)
        warnOnce(
          `consumer group ${this.#options.group}: a consumer of ${this.#topic} lost its partitions while it used transactions; if another consumer has taken them over, a record may have had its effect twice`,
        );
      if (refused !== undefined && isStrict) {
        const reason = `consumer group ${this.#options.group} has reassigned these partitions to another consumer`;
        throw new TopicsError(refused, reason);
      }
      for (const [partition, offset] of done) if (this.#done.get(partition) === offset) this.#done.delete(partition);
    };
    const committing = this.#committing.then(commit, commit);
    this.#committing = committing;
    return committing;
  }

  /** Commits what is done, and leaves the group. */
  async close(): Promise<void> {
    this.#feed.close();
    try {
      if (!this.#backend.isClosed) await this.commitDone();
    } finally {
      offsetHolders(this.#backend).delete(this.#hold);
      this.#done.clear();
      await this.#membership.leave();
    }
  }
}
