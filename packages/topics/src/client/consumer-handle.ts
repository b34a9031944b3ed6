import type { Broker } from "../broker/broker.ts";
import { visibleRecords, type VisibleRecord, type VisibleRecords } from "../broker/visible-records.ts";
import { type FetchTarget, waitForRecords } from "../broker/wait-for-records.ts";
import { TopicsError } from "../topics-error.ts";
import { GroupMembership } from "./group-membership.ts";
import type { ConsumeOptions, Consumer, TopicRecord } from "./topics.ts";

/** Bytes that one look into a partition reads. */
const fetchBytesMax = 1_048_576;
const commitEveryMs = 1000;

interface ConsumerSource<Value, Key> {
  readonly broker: Broker;
  readonly topic: string;
  readonly decode: (partition: number, record: VisibleRecord) => TopicRecord<Value, Key>;
}

/** The next records of a partition. */
interface Buffered extends VisibleRecords {
  readonly partition: number;
  /** Offset after the last record that was taken. */
  position: number;
}

export class ConsumerHandle<Value, Key> implements Consumer<Value, Key> {
  readonly #source: ConsumerSource<Value, Key>;
  readonly #options: ConsumeOptions;
  readonly #membership: GroupMembership;
  readonly #closing = new AbortController();
  /** Offset of the next fetch, by partition. */
  #positions = new Map<number, number>();
  #buffer: Buffered | undefined;
  /** Record in the hands of the program. */
  #current: { readonly partition: number; readonly nextOffset: number } | undefined;
  /** Offsets after done records that are not committed. */
  #done = new Map<number, number>();
  #committedAtMs = 0;
  #turn: Promise<unknown> = Promise.resolve();
  readonly #onAbort = (): void => void this.close().catch(() => undefined);

  constructor(source: ConsumerSource<Value, Key>, options: ConsumeOptions) {
    this.#source = source;
    this.#options = options;
    this.#membership = new GroupMembership(source.broker, {
      group: options.group,
      topic: source.topic,
      sessionTimeoutMs: options.sessionTimeoutMs ?? 10_000,
      rebalanceTimeoutMs: options.recordTimeoutMs ?? 300_000,
    });
    options.signal?.addEventListener("abort", this.#onAbort, { once: true });
    if (options.signal?.aborted === true) this.#closing.abort();
  }

  get partitions(): readonly number[] {
    return [...this.#positions.keys()].sort((left, right) => left - right);
  }

  next(): Promise<IteratorResult<TopicRecord<Value, Key>>> {
    return this.#inTurn(() => this.#next());
  }

  /** Runs calls one after the other, also if the program does not wait. */
  #inTurn<T>(run: () => Promise<T>): Promise<T> {
    const turn = this.#turn.then(run, run);
    this.#turn = turn.catch(() => undefined);
    return turn;
  }

  async #next(): Promise<IteratorResult<TopicRecord<Value, Key>>> {
    this.#endCurrent();
    while (!this.#closing.signal.aborted) {
      if (this.#source.broker.isClosed) throw new TopicsError("closed", "the topics are closed");
      if (this.#membership.mustJoin()) {
        await this.#join();
        continue;
      }
      const record = this.#take();
      if (record !== undefined) {
        if (performance.now() - this.#committedAtMs >= commitEveryMs) await this.#commitDone();
        return { done: false, value: record };
      }
      if (!(await this.#fill())) await this.#wait();
    }
    return { done: true, value: undefined };
  }

  #endCurrent(): void {
    if (this.#current !== undefined) this.#done.set(this.#current.partition, this.#current.nextOffset);
    this.#current = undefined;
  }

  #take(): TopicRecord<Value, Key> | undefined {
    const buffer = this.#buffer;
    if (buffer === undefined) return undefined;
    const { partition } = buffer;
    this.#buffer = undefined;
    // If a batch cannot be read, the next call fails at the same place instead of skipping it.
    this.#positions.set(partition, buffer.position);
    const { done, value: record } = buffer.records.next();
    if (done === true) {
      this.#positions.set(partition, buffer.nextOffset);
      if (buffer.position < buffer.nextOffset) this.#done.set(partition, buffer.nextOffset);
      return undefined;
    }
    this.#buffer = buffer;
    buffer.position = record.nextOffset;
    this.#current = { partition, nextOffset: record.nextOffset };
    return this.#source.decode(partition, record);
  }

  async #join(): Promise<void> {
    await this.#commitDone();
    this.#done.clear();
    this.#buffer = undefined;
    this.#positions = new Map();
    const partitions = await this.#membership.join(this.#closing.signal);
    this.#positions = new Map(partitions.map((partition) => [partition, this.#startOf(partition)]));
    // Otherwise a record that arrives now could be skipped by the next reader of the partition.
    if (this.#options.from === "end") this.#done = new Map(this.#positions);
  }

  #startOf(partition: number): number {
    const { broker, topic } = this.#source;
    const { log } = broker.partition({ topic, partition });
    const committed = broker.groups.offsetOf(this.#options.group, { topic, partition })?.offset;
    if (committed !== undefined && committed <= log.endOffset) return Math.max(committed, log.startOffset);
    return this.#options.from === "end" ? log.endOffset : log.startOffset;
  }

  /** Reads from the first partition that has records. The others come first next time. Returns false if none has. */
  async #fill(): Promise<boolean> {
    const { broker, topic } = this.#source;
    for (const [partition, position] of this.#positions) {
      const source = broker.partition({ topic, partition });
      // Retention may delete records before they are read.
      const offset = Math.max(position, source.log.startOffset);
      const fetched = await source.fetch(offset, fetchBytesMax, "committed");
      if (fetched.bytes.length === 0) {
        // Compaction or a repair may have removed the last records.
        this.#positions.set(partition, Math.max(offset, fetched.stableOffset));
        continue;
      }
      this.#positions.delete(partition);
      this.#positions.set(partition, offset);
      this.#buffer = { ...visibleRecords(fetched, offset, source.name), partition, position: offset };
      return true;
    }
    return false;
  }

  async #wait(): Promise<void> {
    await this.#commitDone();
    const { broker, topic } = this.#source;
    const changed = new AbortController();
    const wake = (): void => changed.abort();
    const cancel = this.#membership.onceRebalancing(wake);
    this.#closing.signal.addEventListener("abort", wake);
    if (this.#closing.signal.aborted || this.#membership.mustJoin()) wake();
    const targets = [...this.#positions].map(([index, position]): FetchTarget => {
      const partition = broker.partition({ topic, partition: index });
      // A position may be beyond the start of an open transaction.
      return { partition, offset: Math.min(position, partition.endFor("committed")) };
    });
    await waitForRecords(targets, { isolation: "committed", signal: changed.signal });
    cancel();
    this.#closing.signal.removeEventListener("abort", wake);
  }

  /** Commits what is done. If the member was replaced meanwhile, its successor reads these records again. */
  async #commitDone(): Promise<void> {
    this.#committedAtMs = performance.now();
    if (this.#done.size === 0) return;
    const done = this.#done;
    this.#done = new Map();
    await this.#membership.commit(done);
  }

  commit(): Promise<void> {
    return this.#inTurn(async () => {
      this.#endCurrent();
      const done = this.#done;
      if (done.size === 0) return;
      const refused = await this.#membership.commit(done);
      if (refused !== undefined) {
        throw new TopicsError(
          refused,
          `consumer group ${this.#options.group} has reassigned these partitions to another consumer`,
        );
      }
      this.#done = new Map();
    });
  }

  async close(): Promise<void> {
    this.#options.signal?.removeEventListener("abort", this.#onAbort);
    this.#closing.abort();
    await this.#inTurn(async () => {
      if (!this.#source.broker.isClosed) await this.#commitDone();
      this.#membership.leave();
    });
  }

  async return(): Promise<IteratorResult<TopicRecord<Value, Key>>> {
    await this.close();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
