import type { Broker } from "../broker/broker.ts";
import { findOffset } from "../broker/find-offset.ts";
import { type VisibleRecord, visibleRecords } from "../broker/visible-records.ts";
import type { Partition } from "../broker/partition.ts";
import type { Topic as StoredTopic } from "../broker/topic.ts";
import { errorAt, TopicsError } from "../topics-error.ts";
import { buildBatches } from "./build-batches.ts";
import { ConsumerHandle } from "./consumer-handle.ts";
import type { RecordCodec } from "./record-codec.ts";
import type {
  ConsumeOptions,
  Consumer,
  NewRecord,
  PartitionOffsets,
  ReadOptions,
  RecordPosition,
  Topic,
  TopicRecord,
} from "./topics.ts";
import {
  checkConsumeOptions,
  checkNoOptions,
  checkReadOptions,
  checkRecord,
  checkRecords,
  orNone,
} from "./option-checks.ts";

const fetchBytesMax = 1_048_576;

/** Producer of a transaction, and its id. */
export interface TransactionIdentity {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export class TopicHandle<Value, Key> implements Topic<Value, Key> {
  readonly name: string;
  readonly #broker: Broker;
  readonly #key: RecordCodec<Key>;
  readonly #value: RecordCodec<Value>;
  /** Partition for the next records without a key. */
  #spare = 0;

  constructor(
    broker: Broker,
    name: string,
    codecs: { readonly key: RecordCodec<Key>; readonly value: RecordCodec<Value> },
  ) {
    this.#broker = broker;
    this.name = name;
    this.#key = codecs.key;
    this.#value = codecs.value;
  }

  get #topic(): StoredTopic {
    const topic = this.#broker.findTopic(this.name);
    if (topic === undefined) throw new TopicsError("unknown-topic", `topic ${this.name} does not exist`);
    return topic;
  }

  get partitionCount(): number {
    return this.#topic.partitions.length;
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

  /** Partitions are announced to the transaction by `announce`, before their records. */
  async append(
    records: readonly NewRecord<Value, Key>[],
    producer: TransactionIdentity | undefined,
    announce: (partitions: readonly number[]) => Promise<void> = async () => undefined,
  ): Promise<readonly RecordPosition[]> {
    const { partitions } = this.#topic;
    this.#spare += 1;
    const batches = buildBatches(records, {
      topic: this.name,
      partitionCount: partitions.length,
      spare: this.#spare,
      bytesMax: (partitions[0] as Partition).settings.messageBytesMax,
      key: this.#key,
      value: this.#value,
      nowMs: this.#broker.nowMs,
      producer,
    });
    if (producer !== undefined) await announce([...new Set(batches.map(({ partition }) => partition))]);
    const positions: RecordPosition[] = [];
    const outcomes = await Promise.allSettled(
      batches.map(async ({ partition, bytes, indexes }) => {
        const place = { topic: this.name, partition };
        const { baseOffset } = await this.#broker.append(place, bytes, {
          transactionalId: producer?.transactionalId ?? null,
          isLocal: true,
        });
        for (const [delta, index] of indexes.entries()) {
          positions[index] = { partition, offset: BigInt(baseOffset + delta) };
        }
      }),
    );
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
    return positions;
  }

  async *read(given?: ReadOptions): AsyncIterableIterator<TopicRecord<Value, Key>> {
    const options = orNone(given);
    checkReadOptions(options);
    const ends = new Map(this.offsets().map(({ partition, end }) => [partition, Number(end)]));
    const partitions = options.partition === undefined ? [...ends.keys()] : [Number(options.partition)];
    for (const partition of partitions) {
      const source = this.#broker.partition({ topic: this.name, partition });
      const end =
        options.to === undefined
          ? (ends.get(partition) ?? 0)
          : Math.min(Number(options.to), source.endFor("committed"));
      let offset = await this.#startOf(partition, options.from ?? "start");
      while (offset < end) {
        if (options.signal?.aborted === true)
          throw new TopicsError("aborted", "the signal was aborted", { cause: options.signal.reason });
        const fetched = await source.fetch(offset, fetchBytesMax, "committed");
        if (fetched.bytes.length === 0) break;
        const { records, nextOffset } = visibleRecords(fetched, offset, source.name);
        for (const record of records) {
          if (record.offset < end) yield this.#decode(partition, record);
          if (record.offset + 1 >= end) break;
        }
        offset = nextOffset;
      }
    }
  }

  async #startOf(partition: number, from: "start" | bigint | Date): Promise<number> {
    const source = this.#broker.partition({ topic: this.name, partition });
    if (typeof from === "bigint") return Number(from);
    if (from === "start") return source.log.startOffset;
    const found = await findOffset(source, { timestampMs: from.getTime() }, { isolation: "committed" });
    return found?.offset ?? source.log.endOffset;
  }

  #decode(partition: number, { offset, timestampMs, key, value, headers }: VisibleRecord): TopicRecord<Value, Key> {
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
      key: decode(this.#key, key, "key"),
      value: decode(this.#value, value, "value"),
      headers: Object.fromEntries(headers.flatMap((one) => (one.value === null ? [] : [[one.key, one.value]]))),
      headerList: headers,
      timestampMs,
    };
  }

  consume(options: ConsumeOptions): Consumer<Value, Key> {
    checkConsumeOptions(options);
    const source = {
      broker: this.#broker,
      topic: this.name,
      decode: (partition: number, record: VisibleRecord) => this.#decode(partition, record),
    };
    return new ConsumerHandle(source, options);
  }

  offsets(): readonly PartitionOffsets[] {
    return this.#topic.partitions.map((partition) => ({
      partition: partition.index,
      start: BigInt(partition.log.startOffset),
      end: BigInt(partition.endFor("committed")),
    }));
  }
}

/** Adds the place of a record to an error. An error of a user's codec keeps its class, because programs catch it. */
function withPlace(thrown: unknown, place: string): unknown {
  if (thrown instanceof TopicsError) return errorAt(place, thrown);
  if (thrown instanceof Error) Reflect.set(thrown, "message", `${thrown.message} (${place})`);
  return thrown;
}
