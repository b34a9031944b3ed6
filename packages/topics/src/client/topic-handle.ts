import { type VisibleRecord, visibleRecords } from "../broker/visible-records.ts";
import { errorAt, TopicsError, unknownTopic } from "../topics-error.ts";
import type { Backend, ProducerChannel } from "./backend.ts";
import { buildBatches, type PendingBatch } from "./build-batches.ts";
import { ConsumerHandle } from "./consumer-handle.ts";
import { GroupReader } from "./group-reader.ts";
import { checkHandlerOptions } from "./handler-checks.ts";
import { HandlerRun } from "./handler-run.ts";
import type { RecordCodec } from "./record-codec.ts";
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
  Topic,
  TopicRecord,
} from "./topics.ts";
import {
  checkConsumeOptions,
  checkGroupName,
  checkNoOptions,
  checkOffsetOptions,
  checkReadOptions,
  checkRecord,
  checkRecords,
  orNone,
} from "./option-checks.ts";

interface HandleParts<Value, Key> {
  readonly backend: Backend;
  /** The consumers with a handler that are running, of all topics of the backend. */
  readonly handlers: Set<HandlerConsumer>;
  readonly key: RecordCodec<Key>;
  readonly value: RecordCodec<Value>;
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

  async send(record: NewRecord<Value, Key>, surplus?: unknown): Promise<RecordPosition> {
    checkRecord("topic.send", record);
    checkNoOptions("topic.send", surplus);
    const [position] = await this.append([record], undefined);
    return position as RecordPosition;
  }

  sendAll(records: readonly NewRecord<Value, Key>[], surplus?: unknown): Promise<readonly RecordPosition[]> {
    checkRecords("topic.sendAll", records);
    checkNoOptions("topic.sendAll", surplus);
    return this.append(records, undefined);
  }

  /** Stores records, in the open transaction of `producer` if there is one. */
  async append(
    records: readonly NewRecord<Value, Key>[],
    producer: ProducerChannel | undefined,
  ): Promise<readonly RecordPosition[]> {
    const { backend, key, value, compression } = this.#parts;
    const topic = this.name;
    this.#spare += 1;
    const target = { topic, spare: this.#spare, key, value, compression };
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
    const positions: RecordPosition[] = [];
    const outcomes = await Promise.allSettled(
      batches.map(async (batch) => {
        const { partition } = batch;
        let offset = await (producer ?? backend).append(batch);
        for (const { index } of batch.records) positions[index] = { partition, offset: BigInt(offset++) };
      }),
    );
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
    return positions;
  }

  async *read(given?: ReadOptions): AsyncIterableIterator<TopicRecord<Value, Key>> {
    const options = orNone(given);
    checkReadOptions(options);
    const [backend, topic] = [this.#backend, this.name];
    const { partition: wanted = null, from, to } = options;
    const partitions = wanted === null ? undefined : [Number(wanted)];
    const ends = await backend.findOffsets(topic, { at: "end", isolation: "committed", partitions });
    for (const [partition, endAtCall] of ends) {
      const limit = to instanceof Date ? await this.#offsetAt(partition, to) : Number(to ?? Infinity);
      const end = Math.min(limit, endAtCall);
      let offset = await this.#offsetAt(partition, from ?? "start");
      while (offset < end) {
        if (options.signal?.aborted === true)
          throw new TopicsError("aborted", "the signal was aborted", { cause: options.signal.reason });
        const fetched = await backend.fetch({ topic, partition }, offset);
        if (fetched.bytes.length === 0) break;
        const { records, nextOffset } = visibleRecords(fetched, offset, `${topic}-${partition}`);
        for (const record of records) {
          if (record.offset < end) yield this.#decode(partition, record);
          if (record.offset + 1 >= end) break;
        }
        offset = nextOffset;
      }
    }
  }

  async #offsetAt(partition: number, place: "start" | bigint | Date): Promise<number> {
    if (typeof place === "bigint") return Number(place);
    const at = place === "start" ? place : { timestampMs: place.getTime() };
    const found = await this.#backend.findOffsets(this.name, { at, isolation: "committed", partitions: [partition] });
    return found.get(partition) ?? 0;
  }

  readonly #decode = (partition: number, record: VisibleRecord): TopicRecord<Value, Key> => {
    const { offset, timestampMs, key, value, headers } = record;
    const decode = <T>(codec: RecordCodec<T>, bytes: Uint8Array | null, part: string): T | null => {
      try {
        return bytes === null ? null : codec.decode(bytes);
      } catch (thrown) {
        throw withPlace(thrown, `the ${part} in topic ${this.name}, partition ${partition}, offset ${offset}`);
      }
    };
    return {
      topic: this.name,
      partition,
      offset: BigInt(offset),
      key: decode(this.#parts.key, key, "key"),
      value: decode(this.#parts.value, value, "value"),
      headers:
        headers.length === 0
          ? {}
          : Object.fromEntries(headers.flatMap((one) => (one.value === null ? [] : [[one.key, one.value]]))),
      headerList: headers,
      timestampMs,
    };
  };

  consume(options: ConsumeOptions): Consumer<Value, Key>;
  consume(options: HandlerOptions, handler: RecordHandler<Value, Key>): HandlerConsumer;
  consume(options: HandlerOptions, handler?: RecordHandler<Value, Key>): Consumer<Value, Key> | HandlerConsumer {
    const { backend, handlers: running } = this.#parts;
    if (typeof handler !== "function") {
      checkConsumeOptions(options);
      checkNoOptions("topic.consume", handler, "a handler must be a function");
      return new ConsumerHandle(new GroupReader(backend, this.name, options), this.#decode, options.signal);
    }
    checkHandlerOptions(options, this.name);
    return new HandlerRun({ backend, topic: this.name, decode: this.#decode, handler, running }, options);
  }

  /** Lets the streams of `@tutti/dataset` wait for committed records at the offsets of all partitions. It is no public API. */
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

  /** Gives those streams the committed ends and the id of the topic in two requests instead of five. It is no public API. */
  async fetchEnds(): Promise<{ readonly id: string | undefined; readonly ends: readonly number[] }> {
    const ends = await this.#backend.findOffsets(this.name, { at: "end", isolation: "committed" });
    return { id: this.#backend.topicIdOf(this.name), ends: [...ends.values()] };
  }

  offsets(): readonly PartitionOffsets[] {
    return this.#backend.offsetsNow(this.name);
  }

  async fetchOffsets(given?: OffsetOptions): Promise<readonly PartitionOffsets[]> {
    const options = orNone(given);
    checkOffsetOptions(options);
    const { isolation = "committed" } = options;
    const starts = await this.#backend.findOffsets(this.name, { at: "start", isolation });
    const ends = await this.#backend.findOffsets(this.name, { at: "end", isolation, partitions: [...starts.keys()] });
    return [...starts].map(([partition, start]) => ({
      partition,
      start: BigInt(start),
      end: BigInt(ends.get(partition) ?? start),
    }));
  }

  async fetchLag(group: string): Promise<readonly PartitionLag[]> {
    checkGroupName("topic.fetchLag", group);
    const offsets = await this.fetchOffsets();
    const partitions = offsets.map(({ partition }) => partition);
    const commits = await this.#backend.committedOffsets(group, { topic: this.name, partitions, isStable: false });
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
  if (thrown instanceof Error) Reflect.set(thrown, "message", `${thrown.message} (${place})`);
  return thrown;
}
