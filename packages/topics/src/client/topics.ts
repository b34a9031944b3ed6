import type { TopicSettings } from "../core/topic-settings.ts";
import type { RecordCodec } from "./record-codec.ts";

/** A header of a record. Several headers may have one name. */
export interface Header<Value extends string | Uint8Array = Uint8Array> {
  readonly key: string;
  readonly value: Value | null;
}

/** A record to send. */
export interface NewRecord<Value = string, Key = string> {
  /** Records with the same key go to the same partition, and keep their order. Default null: any partition. */
  readonly key?: Key | null;
  /** null deletes the key when the topic is compacted. */
  readonly value: Value | null;
  readonly headers?: Readonly<Record<string, string | Uint8Array>> | readonly Header<string | Uint8Array>[];
  /** Milliseconds since 1970. Default: now. */
  readonly timestampMs?: number;
  /** Default: chosen by the key, as Kafka's Java client does. */
  readonly partition?: number;
}

/** The place of a record. */
export interface RecordPosition {
  readonly partition: number;
  readonly offset: bigint;
}

/** A record of a topic. */
export interface TopicRecord<Value = string, Key = string> extends RecordPosition {
  readonly topic: string;
  readonly key: Key | null;
  readonly value: Value | null;
  /** By name, the last value that is not null. They are bytes, because programs in other languages may have written them. */
  readonly headers: Readonly<Record<string, Uint8Array>>;
  /** All headers in their order. */
  readonly headerList: readonly Header[];
  readonly timestampMs: number;
}

/** First and last position of a partition. */
export interface PartitionOffsets {
  readonly partition: number;
  /** Offset of the first record that is still stored. */
  readonly start: bigint;
  /** Offset after the last record that is not part of an open transaction. */
  readonly end: bigint;
}

/** Options of `read`. */
export interface ReadOptions {
  /** Default: all partitions, one after the other. */
  readonly partition?: number;
  /** First record: the oldest one, an offset, or the first one since a time. Default `start`. */
  readonly from?: "start" | bigint | Date;
  /** Offset at which to stop. Default: the end at the time of the call. */
  readonly to?: bigint;
  readonly signal?: AbortSignal;
}

/** Options of `consume`. */
export interface ConsumeOptions {
  /** Consumers with the same group share the partitions. The topics remember how far a group has come. */
  readonly group: string;
  /** Start of a new group: the oldest record, or the next one. Default `start`. */
  readonly from?: "start" | "end";
  /** A consumer whose process does not run for this time loses its partitions. Default 10000. */
  readonly sessionTimeoutMs?: number;
  /**
   * Time between two requests for a record, at most. A slower consumer loses its partitions if the group changes
   * meanwhile. Default 300000. Kafka's `max.poll.interval.ms`.
   */
  readonly recordTimeoutMs?: number;
  /** Ends the loop without an error. */
  readonly signal?: AbortSignal;
}

/**
 * Reads the records of a topic as a member of a group, in a `for await` loop.
 *
 * A record is done when the loop asks for the next one. The offsets of done records are committed about once a second,
 * and when the consumer waits or is closed. After a crash, records since the last commit are read again: at least once.
 */
export interface Consumer<Value = string, Key = string>
  extends AsyncIterableIterator<TopicRecord<Value, Key>>, AsyncDisposable {
  /** Partitions that this consumer reads at present. */
  readonly partitions: readonly number[];
  /** Commits the records so far, with the current one. Call it before `break`, which leaves the current one undone. */
  commit(): Promise<void>;
  /** Commits the records that are done, and leaves the group. */
  close(): Promise<void>;
}

/** A topic with types for its keys and values. */
export interface Topic<Value = string, Key = string> {
  readonly name: string;
  readonly partitionCount: number;
  /** Stores a record. Resolves when it is stored. */
  send(record: NewRecord<Value, Key>): Promise<RecordPosition>;
  /** Stores records, and returns their places in the same order. After an error, some may be stored: use `transact`. */
  sendAll(records: readonly NewRecord<Value, Key>[]): Promise<readonly RecordPosition[]>;
  /** Reads the records that are stored, without a group. Skips those of open and aborted transactions. */
  read(options?: ReadOptions): AsyncIterableIterator<TopicRecord<Value, Key>>;
  /** Joins a group. */
  consume(options: ConsumeOptions): Consumer<Value, Key>;
  offsets(): readonly PartitionOffsets[];
}

/** Options of `openTopic`. */
export interface TopicOptions<Value, Key> {
  /** Partitions of a new topic. Default 1. Each is read by one consumer of a group at a time. */
  readonly partitions?: number;
  /** Settings of a new topic, with Kafka's names. */
  readonly settings?: TopicSettings;
  /** Default `text`. */
  readonly value?: RecordCodec<Value>;
  /** Default `text`. */
  readonly key?: RecordCodec<Key>;
}

/** A transaction that is open. Readers see all of it at once, or nothing. */
export interface Transaction {
  send<Value, Key>(topic: Topic<Value, Key>, record: NewRecord<Value, Key>): Promise<RecordPosition>;
  sendAll<Value, Key>(
    topic: Topic<Value, Key>,
    records: readonly NewRecord<Value, Key>[],
  ): Promise<readonly RecordPosition[]>;
  /** Commits the offset after a record for a group, together with the records of this transaction. */
  commitRecord(group: string, record: Pick<TopicRecord, "topic" | "partition" | "offset">): Promise<void>;
}

/** A producer for transactions. */
export interface TransactionalProducer {
  /**
   * Runs a transaction. Commits if `run` resolves, aborts if it rejects. One transaction runs at a time.
   *
   * Rejects with `producer-fenced` if another producer has been opened with the same id.
   */
  transact<Result>(run: (transaction: Transaction) => Promise<Result>): Promise<Result>;
}

/** Options of `openProducer`. */
export interface ProducerOptions {
  /** Aborts transactions that are open for longer. Default 60000. */
  readonly timeoutMs?: number;
}

/** A topic, as `listTopics` returns it. */
export interface TopicDescription {
  readonly name: string;
  /** Kafka's topic id: 16 bytes in base64url, as its tools print them. A topic that is created again has another id. */
  readonly id: string;
  readonly partitionCount: number;
  /** Settings that differ from the defaults. */
  readonly settings: Readonly<Record<string, string>>;
}

/** Topics, in this process. */
export interface Topics extends AsyncDisposable {
  /** Opens a topic. Creates it if it does not exist. */
  openTopic<Value = string, Key = string>(name: string, options?: TopicOptions<Value, Key>): Promise<Topic<Value, Key>>;
  /** Adds partitions, or replaces the given settings. null restores a default. */
  alterTopic(
    name: string,
    change: {
      readonly partitions?: number;
      readonly settings?: Readonly<Record<string, string | number | boolean | null>>;
    },
  ): Promise<void>;
  deleteTopic(name: string): Promise<void>;
  listTopics(): readonly TopicDescription[];
  /** Opens a producer for transactions. Ends those that an earlier producer with the same id has left open. */
  openProducer(transactionalId: string, options?: ProducerOptions): Promise<TransactionalProducer>;
  close(): Promise<void>;
}

/** Options of `openTopics`. */
export interface TopicsOptions {
  /** Directory for the topics. Default: they live in memory and end with the process. */
  readonly directory?: string;
  /**
   * - `process`, the default: records survive the end of the process, but the last ones may be lost in a power cut. Kafka
   *   does the same.
   * - `disk`: records are acknowledged after a sync of the disk.
   */
  readonly durability?: "process" | "disk";
  /** Time between two runs of retention and compaction. Default 30000. */
  readonly cleanEveryMs?: number;
  /** Receives warnings, for instance about an interrupted write. Default: `process.emitWarning`. */
  readonly onWarning?: (message: string) => void;
}
