import { isError, raceAbort, showValue, withLogger } from "@tutti/stdx";
import { checkMethods } from "../call-checks.ts";
import { isMaybeApplied, withMaybeApplied } from "./maybe-applied.ts";
import type { Isolation } from "../broker/partition.ts";
import { type VisibleRecord, visibleRecords } from "../broker/visible-records.ts";
import type { KeyedTurns } from "../broker/keyed-turns.ts";
import { abortedError, errorAt, invalidOptions, TopicsError, unknownTopic } from "../topics-error.ts";
import { commitGroupOffsets, resetGroupOffsets } from "./administer-groups.ts";
import {
  beginCall,
  positionsOf,
  type Backend,
  type CallScope,
  type ProducerChannel,
  type SendTicket,
} from "./backend.ts";
import {
  buildBatches,
  type EncodedRecord,
  encodeNewRecords,
  type PendingBatch,
  type RecordCodecs,
} from "./build-batches.ts";
import { ConsumerHandle, type Decode } from "./consumer-handle.ts";
import { GroupReader } from "./group-reader.ts";
import { failuresOf } from "./producer-failures.ts";
import { checkHandlerOptions } from "./handler-checks.ts";
import { HandlerRun } from "./handler-run.ts";
import { type AsyncRecordCodec, isThenable } from "./record-codec.ts";
import type {
  Compression,
  ConsumeOptions,
  Consumer,
  HandlerConsumer,
  HandlerOptions,
  NewRecord,
  OffsetOptions,
  PartitionLag,
  PartitionOffsets,
  ReadOptions,
  RecordHandler,
  RecordPosition,
  ResetOptions,
  SendOptions,
  Topic,
  TopicRecord,
} from "./topics.ts";
import {
  checkConsumeOptions,
  checkGroupName,
  checkOffsetOptions,
  checkReadOptions,
  checkRecord,
  checkRecords,
  orNone,
  signalOfSend,
} from "./option-checks.ts";
import { untilAborted } from "./until-aborted.ts";

interface HandleParts<Value, Key> extends RecordCodecs<Value, Key> {
  readonly backend: Backend;
  /** The consumers with a handler that are running, of all topics of the backend. */
  readonly handlers: Set<HandlerConsumer>;
  /** The sends that wait for a codec, by topic. */
  readonly sends: KeyedTurns;
  readonly compression: Compression | undefined;
}

export class TopicHandle<Value, Key> implements Topic<Value, Key> {
  readonly name: string;
  readonly #backend: Backend;
  readonly #parts: HandleParts<Value, Key>;
  /** Partition for the next records without a key. */
  #spare = 0;

  constructor(name: string, parts: HandleParts<Value, Key>) {
    this.name = name;
    this.#backend = parts.backend;
    this.#parts = parts;
  }

  get partitionCount(): number {
    const count = this.#backend.partitionCountOf(this.name);
    if (count === undefined) throw unknownTopic(this.name);
    return count;
  }

  belongsTo(backend: Backend): boolean {
    return backend === this.#backend;
  }

  async send(record: NewRecord<Value, Key>, options?: SendOptions | number): Promise<RecordPosition> {
    checkRecord("topic.send", record);
    const [position] = await this.#send([record], signalOfSend("topic.send", options));
    return position as RecordPosition;
  }

  sendAll(
    records: readonly NewRecord<Value, Key>[],
    options?: SendOptions | number,
  ): Promise<readonly RecordPosition[]> {
    checkRecords("topic.sendAll", records);
    return this.#send(records, signalOfSend("topic.sendAll", options));
  }

  #send(
    records: readonly NewRecord<Value, Key>[],
    signal: AbortSignal | undefined,
  ): Promise<readonly RecordPosition[]> {
    if (signal === undefined) return this.append(records, undefined);
    if (signal.aborted) return Promise.reject(abortedError(signal));
    const ticket: SendTicket = { signal, isSent: false };
    return raceAbort(
      this.append(records, undefined, ticket),
      signal,
      () => withMaybeApplied(abortedError(signal), ticket.isSent) as TopicsError,
    );
  }

  /** Stores records, in the open transaction of `producer` if there is one. */
  async append(
    records: readonly NewRecord<Value, Key>[],
    producer: ProducerChannel | undefined,
    ticket?: SendTicket,
  ): Promise<readonly RecordPosition[]> {
    const { records: encoded, pending } = withLogger(this.#backend.logger, () =>
      encodeNewRecords(records, this.#parts, this.#backend.nowMs()),
    );
    return await this.#parts.sends.start(this.name, () => this.#store(encoded, producer, ticket), pending);
  }

  async #store(
    records: readonly EncodedRecord[],
    producer: ProducerChannel | undefined,
    ticket?: SendTicket,
  ): Promise<readonly RecordPosition[]> {
    const { backend, compression } = this.#parts;
    const topic = this.name;
    this.#spare += 1;
    const target = { topic, spare: this.#spare, compression };
    let batches: readonly PendingBatch[];
    try {
      batches = buildBatches(records, backend, target);
    } catch (thrown) {
      if (!(thrown instanceof TopicsError) || thrown.code !== "unknown-topic") throw thrown;
      // Another client may have added the partition.
      await backend.describeTopics([topic]);
      batches = buildBatches(records, backend, target);
    }
    if (producer !== undefined) {
      const partitions = new Set(batches.map(({ partition }) => partition));
      await producer.addPartitions([...partitions].map((partition) => ({ topic, partition })));
    }
    if (ticket?.signal.aborted === true) throw abortedError(ticket.signal);
    const positions: RecordPosition[] = [];
    const outcomes = await Promise.allSettled(
      batches.map(async (batch) => {
        const { partition } = batch;
        let offset = await (producer ? producer.append(batch) : backend.append(batch, ticket));
        for (const { index } of batch.records) positions[index] = { partition, offset: BigInt(offset++) };
      }),
    );
    const failed = outcomes.find((one) => one.status === "rejected");
    if (failed === undefined) return positions;
    const mayBeStored = outcomes.some((one) => one.status === "fulfilled" || isMaybeApplied(one.reason));
    // A transaction with a failed call never commits.
    throw withMaybeApplied(failed.reason, mayBeStored && producer === undefined);
  }

  async *read(given?: ReadOptions): AsyncIterableIterator<TopicRecord<Value, Key>> {
    const options = orNone(given);
    checkReadOptions(options);
    const backend = this.#backend;
    const topic = this.name;
    const { partition: wanted = null, from, to, signal } = options;
    const partitions = wanted === null ? undefined : [Number(wanted)];
    const ends = await backend.findOffsets(topic, { at: "end", isolation: "committed", partitions }, beginCall(signal));
    for (const [partition, endAtCall] of ends) {
      const limit = to instanceof Date ? await this.#offsetAt(partition, to, signal) : Number(to ?? Infinity);
      const end = Math.min(limit, endAtCall);
      let offset = await this.#offsetAt(partition, from ?? "start", signal);
      while (offset < end) {
        if (signal?.aborted === true) throw abortedError(signal);
        const fetched = await backend.fetch({ topic, partition }, offset, signal);
        if (fetched.bytes.length === 0) break;
        const { records, nextOffset } = visibleRecords(fetched, offset, `${topic}-${partition}`);
        for (const record of records) {
          if (record.offset >= end) break;
          const decoded = this.#decode(partition, record);
          yield decoded instanceof Promise ? untilAborted(decoded, signal) : decoded;
          if (record.offset + 1 >= end) break;
        }
        offset = nextOffset;
      }
    }
  }

  async #offsetAt(partition: number, place: "start" | bigint | Date, signal: AbortSignal | undefined): Promise<number> {
    if (typeof place === "bigint") return Number(place);
    const at = place === "start" ? place : { timestampMs: place.getTime() };
    const found = await this.#backend.findOffsets(
      this.name,
      { at, isolation: "committed", partitions: [partition] },
      beginCall(signal),
    );
    return found.get(partition) ?? 0;
  }

  readonly #decode: Decode<Value, Key> = (partition, record) => {
    const key = this.#decodePart(this.#parts.key, "key", partition, record);
    return key instanceof Promise
      ? key.then((later) => this.#decodeValue(partition, record, later))
      : this.#decodeValue(partition, record, key);
  };

  #decodeValue(partition: number, record: VisibleRecord, key: Key | null): ReturnType<Decode<Value, Key>> {
    const value = this.#decodePart(this.#parts.value, "value", partition, record);
    return value instanceof Promise
      ? value.then((later) => this.#recordOf(partition, record, key, later))
      : this.#recordOf(partition, record, key, value);
  }

  #decodePart<T>(
    codec: AsyncRecordCodec<T>,
    part: "key" | "value",
    partition: number,
    record: VisibleRecord,
  ): T | null | Promise<T> {
    const bytes = part === "key" ? record.key : record.value;
    try {
      const decoded = bytes && codec.decode(bytes);
      if (!isThenable(decoded)) return decoded;
      return (Promise.resolve(decoded) as Promise<T>).catch((thrown: unknown) =>
        this.#failAt(thrown, part, partition, record),
      );
    } catch (thrown) {
      return this.#failAt(thrown, part, partition, record);
    }
  }

  #failAt(thrown: unknown, part: string, partition: number, { offset }: VisibleRecord): never {
    throw withPlace(thrown, `the ${part} in topic ${this.name}, partition ${partition}, offset ${offset}`);
  }

  #recordOf(
    partition: number,
    { offset, timestampMs, headers }: VisibleRecord,
    key: Key | null,
    value: Value | null,
  ): TopicRecord<Value, Key> {
    return {
      topic: this.name,
      partition,
      offset: BigInt(offset),
      key,
      value,
      headers:
        headers.length === 0
          ? {}
          : Object.fromEntries(headers.flatMap((one) => (one.value === null ? [] : [[one.key, one.value]]))),
      headerList: headers,
      timestampMs,
    };
  }

  consume(options: ConsumeOptions): Consumer<Value, Key>;
  consume(options: HandlerOptions, handler: RecordHandler<Value, Key>): HandlerConsumer;
  consume(options: HandlerOptions, handler?: RecordHandler<Value, Key>): Consumer<Value, Key> | HandlerConsumer {
    const { backend, handlers: running } = this.#parts;
    if (typeof handler !== "function") {
      checkConsumeOptions(options);
      if (handler !== undefined)
        throw invalidOptions(`topic.consume: a handler must be a function, got ${showValue(handler)}`);
      const failures = failuresOf((options as ConsumeOptions).producer);
      const reader = new GroupReader(backend, this.name, options, { failures });
      return new ConsumerHandle(reader, this.#decode, options.signal);
    }
    checkHandlerOptions(options, this.name);
    return new HandlerRun({ backend, topic: this.name, decode: this.#decode, handler, running }, options);
  }

  /**
   * Lets the streams of `@tutti/dataset` wait for committed records at the offsets of all partitions. It is no public
   * API.
   */
  watchRecords(): { wait(offsets: readonly number[], signal: AbortSignal): Promise<void>; close(): void } {
    const feed = this.#backend.openFeed(this.name);
    return {
      async wait(offsets, signal) {
        const positions = new Map(offsets.entries());
        if ((await feed.take(positions)) === undefined) await feed.wait(positions, signal);
      },
      close: () => feed.close(),
    };
  }

  /**
   * Gives those streams the committed ends and the id of the topic in two requests instead of five. It is no public
   * API.
   */
  async fetchEnds(): Promise<{ readonly id: string | undefined; readonly ends: readonly number[] }> {
    const ends = await this.#backend.findOffsets(this.name, { at: "end", isolation: "committed" });
    return { id: this.#backend.topicIdOf(this.name), ends: [...ends.values()] };
  }

  /** Lets those streams copy their offsets to a group, by partition. It is no public API. */
  commitOffsets(group: string, offsets: ReadonlyMap<number, number>): Promise<void> {
    return commitGroupOffsets(this.#backend, group, { topic: this.name, topicId: undefined }, offsets);
  }

  offsets(): readonly PartitionOffsets[] {
    return this.#backend.offsetsNow(this.name);
  }

  async fetchOffsets(given?: OffsetOptions): Promise<readonly PartitionOffsets[]> {
    const options = orNone(given);
    checkOffsetOptions(options);
    return this.#offsets(options.isolation ?? "committed", beginCall());
  }

  async #offsets(isolation: Isolation, scope: CallScope): Promise<readonly PartitionOffsets[]> {
    const starts = await this.#backend.findOffsets(this.name, { at: "start", isolation }, scope);
    const ends = await this.#backend.findOffsets(
      this.name,
      { at: "end", isolation, partitions: [...starts.keys()] },
      scope,
    );
    return [...starts].map(([partition, start]) => ({
      partition,
      start: BigInt(start),
      end: BigInt(ends.get(partition) ?? start),
    }));
  }

  resetOffsets(group: string, options: ResetOptions): Promise<readonly RecordPosition[]> {
    return resetGroupOffsets(this.#backend, { group, topic: this.name }, options);
  }

  async fetchLag(group: string): Promise<readonly PartitionLag[]> {
    checkGroupName("topic.fetchLag", group);
    const scope = beginCall();
    const offsets = await this.#offsets("committed", scope);
    const partitions = offsets.map(({ partition }) => partition);
    const commits = positionsOf(
      await this.#backend.groups.offsets(group, { topic: this.name, partitions, isStable: false }, scope),
    );
    return offsets.map(({ partition, start, end }) => {
      const offset = commits.get(partition);
      const lag = Math.max(0, Number(end) - Math.max(offset ?? 0, Number(start)));
      return { partition, committed: offset === undefined ? undefined : BigInt(offset), end, lag };
    });
  }
}

/** Adds the place of a record to an error. An error of a user's codec keeps its class, because programs catch it. */
function withPlace(thrown: unknown, place: string): unknown {
  if (thrown instanceof TopicsError) return errorAt(place, thrown);
  if (isError(thrown)) Reflect.set(thrown, "message", `${thrown.message} (${place})`);
  return thrown;
}

checkMethods("topic", TopicHandle.prototype);
