import type { Acl, AclFilter, NewAcl } from "../core/acl.ts";
import type { TopicSettings } from "../core/topic-settings.ts";
import type { Logger } from "../ports/logger.ts";
import type { AsyncRecordCodec } from "./record-codec.ts";

/** A header of a record. Several headers may have one name. */
export interface Header<Value extends string | Uint8Array = Uint8Array> {
  /** Name of the header. */
  readonly key: string;
  /** Value of the header. */
  readonly value: Value | null;
}

/** A record to send. */
export interface NewRecord<Value = string, Key = string> {
  /** Records with the same key go to the same partition, and keep their order. Default null: any partition. */
  readonly key?: Key | null;
  /** null deletes the key when the topic is compacted. */
  readonly value: Value | null;
  /** Headers by name, or as a list if names repeat. Default: none. */
  readonly headers?: Readonly<Record<string, string | Uint8Array>> | readonly Header<string | Uint8Array>[];
  /** Milliseconds since 1970. Default: now. */
  readonly timestampMs?: number;
  /** Default: chosen by the key, as Kafka's Java client does. */
  readonly partition?: number;
}

/** The place of a record. */
export interface RecordPosition {
  /** Number of the partition, from 0. */
  readonly partition: number;
  /** Position of the record in its partition. */
  readonly offset: bigint;
}

/** A record of a topic. */
export interface TopicRecord<Value = string, Key = string> extends RecordPosition {
  /** Name of the topic. */
  readonly topic: string;
  /** The decoded key. null: the record has none. */
  readonly key: Key | null;
  /** The decoded value. null: a tombstone. */
  readonly value: Value | null;
  /**
   * By name, the last value that is not null. They are bytes, because programs in other languages may have written
   * them.
   */
  readonly headers: Readonly<Record<string, Uint8Array>>;
  /** All headers in their order. */
  readonly headerList: readonly Header[];
  /** Time of the record, in milliseconds since 1970. */
  readonly timestampMs: number;
}

/** First and last position of a partition. */
export interface PartitionOffsets {
  /** Number of the partition, from 0. */
  readonly partition: number;
  /** Offset of the first record that is still stored. */
  readonly start: bigint;
  /** Offset after the last record that is not part of an open transaction. */
  readonly end: bigint;
}

/** Options of `fetchOffsets`. */
export interface OffsetOptions {
  /**
   * `uncommitted`: `end` is after the records of open transactions, too. Default `committed`. Kafka's
   * `isolation.level`.
   */
  readonly isolation?: "committed" | "uncommitted";
}

/** The progress of a group in a partition. */
export interface PartitionLag {
  /** Number of the partition, from 0. */
  readonly partition: number;
  /** Offset at which the group continues. undefined: it has not committed one. */
  readonly committed: bigint | undefined;
  /** Offset after the last record that is not part of an open transaction. */
  readonly end: bigint;
  /** Offsets that the group has yet to read. Markers of transactions and compacted records count, too. */
  readonly lag: number;
}

/** Options of `resetOffsets`. */
export interface ResetOptions {
  /** The next record of the group: the oldest one, the next new one, an offset, or the first one since a time. */
  readonly to: "start" | "end" | bigint | Date;
  /** Default: all partitions. */
  readonly partition?: number;
  /** True: returns the new offsets without storing them. Default false. */
  readonly isDryRun?: boolean;
}

/** A consumer group, as `fetchGroups` returns it. */
export interface GroupDescription {
  /** Name of the group. */
  readonly name: string;
  /** Kafka's name of its state, such as `Empty`, `Stable` or `PreparingRebalance`. */
  readonly state: string;
  /** Number of its consumers. */
  readonly memberCount: number;
  /** The offsets at which it continues. */
  readonly offsets: readonly (RecordPosition & { readonly topic: string })[];
}

/** Options of `read`. */
export interface ReadOptions {
  /** Default: all partitions, one after the other. */
  readonly partition?: number;
  /** First record: the oldest one, an offset, or the first one since a time. Default `start`. */
  readonly from?: "start" | bigint | Date;
  /**
   * Offset at which to stop, or the time of the first record to leave out. Default: the end at the time of the call.
   */
  readonly to?: bigint | Date;
  /** Aborting the signal ends the iteration. */
  readonly signal?: AbortSignal;
}

/** Options of `consume`. */
export interface ConsumeOptions {
  /** Consumers with the same group share the partitions. The topics remember how far a group has come. */
  readonly group: string;
  /**
   * Start of a new group: the oldest record, or the first one after the consumer is `ready`. Default `start`.
   *
   * If several consumers of a new group start together, wait for each of them. Partitions that are added later, and a
   * recreated topic, are read from their first record. On a server, a running consumer finds them within 4 s. While its
   * topic does not exist, a consumer warns and waits, or fails with `unknown-topic`.
   */
  readonly from?: "start" | "end";
  /**
   * Decides about unread records that retention has deleted: `fail` ends the consumer with `offset-out-of-range`, and
   * `skip` warns and continues after them. Default `fail`. Kafka's `auto.offset.reset`.
   */
  readonly deletedRecords?: "fail" | "skip";
  /** A consumer whose process does not run for this time loses its partitions. Default 10000. */
  readonly sessionTimeoutMs?: number;
  /**
   * Time for one record, or for one attempt of a handler. Default 300000. Kafka's `max.poll.interval.ms`.
   *
   * - A slower loop warns, and leaves its group until it continues. It keeps its position unless another consumer has
   *   committed.
   * - The `signal` of a slower handler aborts, and the handler keeps its slot. If it has read its signal, the attempt
   *   has failed. Otherwise its result counts.
   * - A handler that still runs after the same time again is stuck. Its consumer warns, lets its other handlers end,
   *   and leaves its group until the handler ends. If all its slots are stuck, it stops with `handler-failed`.
   */
  readonly recordTimeoutMs?: number;
  /**
   * Only the transactions of this producer commit the records, and after a failed one the loop returns to the first
   * uncommitted record. A loop that calls `commitRecord` must set it. Default: the loop commits them itself.
   *
   * - Before the loop takes its next record, you may repeat a failed transaction, whole or in parts, or send its
   *   records to a dead-letter topic in another one. That must begin with the first uncommitted record of each
   *   partition, or with the first for which the failed one has called `commitRecord`. Otherwise it fails with
   *   `illegal-generation`.
   * - Give each loop its own producer, because a failure returns all its loops. A loop that returns to the same record
   *   twice warns.
   *
   * A handler needs no `producer`. If it throws after its transaction has committed the record, it is not called again,
   * and a warning has its error.
   */
  readonly producer?: TransactionalProducer;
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
  /**
   * Resolves when the consumer has joined its group and knows its positions. With `from: "end"`, the group gets every
   * record that is sent afterwards. Rejects with the error that stops the consumer before, or with `closed`. Reading
   * this property makes the consumer join before its loop begins.
   */
  readonly ready: Promise<void>;
  /**
   * Commits the records so far, with the current one. Call it before `break`, which leaves the current one undone.
   * While the loop waits for a record, it commits the earlier ones. Rejects with `invalid-options` if the
   * consumer has a `producer`.
   */
  commit(): Promise<void>;
  /** Commits the records that are done, and leaves the group. */
  close(): Promise<void>;
}

/** Retries of a record whose handler has thrown. Later records of its partition wait meanwhile. */
export interface RetryOptions {
  /** Maximum number of attempts, including the first. Default 3. */
  readonly attemptsMax?: number;
  /**
   * Delay before the second attempt, default 100. Each further delay doubles, and jitter shortens each by up to a half.
   */
  readonly firstDelayMs?: number;
  /** Default 10000. */
  readonly delayMsMax?: number;
  /** Returns false for an error that another attempt cannot fix. Default: all errors are retried. */
  readonly isRetryable?: (error: unknown) => boolean | Promise<boolean>;
}

/** A failed attempt to decode or handle a record. */
export interface RecordFailure extends RecordPosition {
  /** The error that the codec or the handler threw. */
  readonly error: unknown;
  /** Name of the topic. */
  readonly topic: string;
  /** Starts at 1. */
  readonly attempt: number;
  /** The next step of the consumer. */
  readonly outcome: "retry" | "dead-letter" | "stop";
}

/** Options of `consume` with a handler. Their `signal` does the same as `close`. */
export interface HandlerOptions extends Omit<ConsumeOptions, "producer"> {
  /** Partitions that are handled at the same time, default 1. The records of a partition are handled in order. */
  readonly concurrency?: number;
  /** Retries of a record whose handler has thrown. Default: three attempts. */
  readonly retry?: RetryOptions;
  /**
   * Topic for records that cannot be decoded, or whose last attempt has failed. It is created if it does not exist.
   * Default: such a record stops the consumer, and stays uncommitted.
   *
   * A dead letter keeps the key, the value and the headers of its record. It adds the headers `dead-letter.error`,
   * `.topic`, `.partition`, `.offset`, `.timestamp`, `.group` and `.attempts`. Like a record, it can appear twice after
   * a crash. Attempts count from 1 again after a restart or a rebalance.
   */
  readonly deadLetterTopic?: string | { readonly name: string };
  /**
   * Time for which `close` waits for running handlers. Their records are read again if they take longer. Default 30000.
   */
  readonly shutdownTimeoutMs?: number;
  /** Called after each failed attempt, for logs and metrics. */
  readonly onFailure?: (failure: RecordFailure) => void;
}

/**
 * Handles a record. It is done when the result resolves. `signal` is aborted after `recordTimeoutMs` or
 * `shutdownTimeoutMs`, or if another consumer has taken the partition.
 */
export type RecordHandler<Value = string, Key = string> = (
  record: TopicRecord<Value, Key>,
  context: { readonly attempt: number; readonly signal: AbortSignal },
) => unknown;

/** A member of a group that calls a handler for each record, at least once. */
export interface HandlerConsumer extends AsyncDisposable {
  /** Partitions that this consumer reads at present. */
  readonly partitions: readonly number[];
  /**
   * Resolves when the consumer has joined its group and knows its positions. With `from: "end"`, the group gets every
   * record that is sent afterwards. Rejects with the error that stops the consumer before, or with `closed`.
   */
  readonly ready: Promise<void>;
  /** Resolves when the consumer has left its group. Rejects with the error that stopped it. */
  readonly stopped: Promise<void>;
  /**
   * Waits for running handlers, commits the records that are done, and leaves the group. Settles as `stopped` does, but
   * resolves at once if a handler of this consumer calls it.
   */
  close(): Promise<void>;
}

/** A topic with types for its keys and values, in this process or on servers. */
export interface PortableTopic<Value = string, Key = string> {
  /**
   * Name of the topic.
   * @example
   * topic.name; // => "orders"
   */
  readonly name: string;
  /**
   * Number of partitions. If another client of a server adds partitions, this follows within five seconds.
   * @example
   * topic.partitionCount; // => 1
   */
  readonly partitionCount: number;
  /**
   * Stores a record. Resolves when it is stored.
   * @param record The value, and optionally key, headers, timestamp and partition.
   * @param options A signal. A number, such as the index of `Array.map`, is ignored.
   * @throws `record-too-large`, `invalid-options` if a value does not fit the codec, `closed`, or `connection-lost`
   * with a
   *   server.
   * @example
   * await topic.send({ key: "ada", value: "cake" }); // => { partition: 0, offset: 2n }
   */
  send(record: NewRecord<Value, Key>, options?: SendOptions | MapIndex): Promise<RecordPosition>;
  /**
   * Stores records, and returns their positions in the same order. After an error, some may be stored: use `transact`.
   * @param records The records, as for `send`.
   * @param options A signal. A number, such as the index of `Array.map`, is ignored.
   * @throws `record-too-large`, `invalid-options` if a value does not fit the codec, `closed`, or `connection-lost`
   * with a
   *   server.
   * @example
   * await topic.sendAll([{ value: "cake" }, { value: "milk" }]);
   * // => [{ partition: 0, offset: 2n }, { partition: 0, offset: 3n }]
   */
  sendAll(
    records: readonly NewRecord<Value, Key>[],
    options?: SendOptions | MapIndex,
  ): Promise<readonly RecordPosition[]>;
  /**
   * Reads the records that are stored, without a group. Skips those of open and aborted transactions.
   * @param options The partition and the range to read. Default: all stored records.
   * @throws `malformed-record` if the codec rejects a record.
   * @example
   * const values = [];
   * for await (const record of topic.read({ from: 1n })) values.push(record.value);
   * values; // => ["bread"]
   */
  read(options?: ReadOptions): AsyncIterableIterator<TopicRecord<Value, Key>>;
  /**
   * Joins a group, and returns its records for a `for await` loop. Each record is delivered at least once.
   * @param options The name of the group, the start of a new group, and timeouts.
   * @throws `malformed-record`, from the loop, if the codec rejects a record.
   * @example
   * const consumer = topic.consume({ group: "billing" });
   * (await consumer.next()).value?.value; // => "tea"
   * await consumer.close();
   */
  consume(options: ConsumeOptions): Consumer<Value, Key>;
  /**
   * Joins a group, and calls a handler for each record, with retries and a dead-letter topic.
   * @param options The group, and concurrency, retries and the dead-letter topic.
   * @param handler Handles one record. The record is retried if it throws.
   * @throws `handler-failed`, through `stopped`, if the last attempt fails and there is no `deadLetterTopic`.
   * @example
   * const { promise, resolve } = Promise.withResolvers();
   * const consumer = topic.consume({ group: "mail" }, (record) => resolve(record.value));
   * await promise; // => "tea"
   * await consumer.close();
   */
  consume(options: HandlerOptions, handler: RecordHandler<Value, Key>): HandlerConsumer;
  /**
   * Returns the first and the last position of each partition.
   * @param options `isolation` decides whether open transactions count.
   * @throws `unknown-topic` if the topic was deleted, `closed`, or `connection-lost` with a server.
   * @example
   * await topic.fetchOffsets(); // => [{ partition: 0, start: 0n, end: 2n }]
   */
  fetchOffsets(options?: OffsetOptions): Promise<readonly PartitionOffsets[]>;
  /**
   * Returns how far a group is behind in each partition.
   * @param group Name of the consumer group.
   * @throws `unknown-topic` if the topic was deleted, `closed`, or `connection-lost` with a server.
   * @example
   * await topic.fetchLag("billing");
   * // => [{ partition: 0, committed: undefined, end: 2n, lag: 2 }]
   */
  fetchLag(group: string): Promise<readonly PartitionLag[]>;
  /**
   * Sets the offsets of a group without consumers, and returns them. Creates the group if it does not exist.
   * @param group Name of the consumer group.
   * @param options The new position, and optionally one partition.
   * @throws `group-not-empty`, `offset-out-of-range`, or `unstable-offsets` while a transaction has one of the offsets.
   * @example
   * await topic.resetOffsets("billing", { to: "end" }); // => [{ partition: 0, offset: 2n }]
   */
  resetOffsets(group: string, options: ResetOptions): Promise<readonly RecordPosition[]>;
}

/**
 * A topic in this process.
 *
 * Each error is a `TopicsError`. The examples of the members start with:
 *
 * ```ts setup
 * import { openTopics } from "@tutti/topics";
 *
 * const topics = await openTopics();
 * const topic = await topics.openTopic("orders");
 * await topic.sendAll([{ value: "tea" }, { value: "bread" }]);
 * // Each example continues here.
 * await topics.close();
 * ```
 */
export interface Topic<Value = string, Key = string> extends PortableTopic<Value, Key> {
  /**
   * Returns the first and the last position of each partition: the synchronous form of `fetchOffsets`.
   * @example
   * topic.offsets(); // => [{ partition: 0, start: 0n, end: 2n }]
   */
  offsets(): readonly PartitionOffsets[];
}

/** Compression of record batches. */
export type Compression = "none" | "gzip" | "snappy" | "lz4" | "zstd";

/** Options of `openTopic`. */
export interface TopicOptions<Value, Key> {
  /** Partitions of a new topic. Default 1. Each is read by one consumer of a group at a time. */
  readonly partitions?: number;
  /**
   * Copies of a new topic on Apache Kafka. An ensemble has one on each server. Fewer cause a warning. Default: that of
   * the servers.
   */
  readonly replicationFactor?: number;
  /** True: rejects with `unknown-topic` instead of creating the topic. Default false. */
  readonly mustExist?: boolean;
  /** Settings of a new topic, with Kafka's names. An existing topic must keep at least the records that they keep. */
  readonly settings?: TopicSettings;
  /** Default `text`. */
  readonly value?: AsyncRecordCodec<Value>;
  /** Default `text`. */
  readonly key?: AsyncRecordCodec<Key>;
  /** Compression of the records that this object sends. Readers need not know it. Default `none`. */
  readonly compression?: Compression;
}

/** Options of `send` and `sendAll`. */
export interface SendOptions {
  /**
   * Rejects the call with `aborted`. Records on their way may still be stored, which `maybeApplied` tells. Default:
   * none.
   */
  readonly signal?: AbortSignal | undefined;
}

/** The index that `records.map(topic.send, topic)` passes in place of the options. */
type MapIndex = number & { readonly signal?: undefined };

/** A transaction that is open. Readers see all of it at once, or nothing. */
export interface Transaction {
  /** Stores a record as part of the transaction. */
  send<Value, Key>(topic: PortableTopic<Value, Key>, record: NewRecord<Value, Key>): Promise<RecordPosition>;
  /** Stores records as part of the transaction, and returns their positions in the same order. */
  sendAll<Value, Key>(
    topic: PortableTopic<Value, Key>,
    records: readonly NewRecord<Value, Key>[],
  ): Promise<readonly RecordPosition[]>;
  /**
   * Commits the offset after a record for a group, together with the records of this transaction. Rejects with
   * `illegal-generation` if another consumer has replaced the one that delivered the record. A loop must name this
   * producer, as in `consume({ group, producer })`.
   *
   * A loop may catch that error and continue; a handler does so by itself. Pass the original record: with a copy, this
   * check works only while the consumer is open in the same `topics`.
   */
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
  /** Aborts transactions that are open for longer. At most 900000, as in Kafka. Default 60000. */
  readonly timeoutMs?: number;
}

/** A topic, as `fetchTopics` and `listTopics` return it. */
export interface TopicDescription {
  /** Name of the topic. */
  readonly name: string;
  /** Kafka's topic id: 16 bytes in base64url, as its tools print them. A topic that is created again has another id. */
  readonly id: string;
  /** Number of partitions. */
  readonly partitionCount: number;
  /** Settings that differ from the defaults. */
  readonly settings: Readonly<Record<string, string>>;
}

/**
 * Topics in this process or on servers. A program that uses this type runs with `openTopics` and with `connectTopics`.
 */
export interface PortableTopics extends AsyncDisposable {
  /** Opens a topic. Creates it if it does not exist. */
  openTopic<Value = string, Key = string>(
    name: string,
    options?: TopicOptions<Value, Key>,
  ): Promise<PortableTopic<Value, Key>>;
  /** Adds partitions, or replaces the given settings. null restores a default. */
  alterTopic(
    name: string,
    change: {
      readonly partitions?: number;
      readonly settings?: Readonly<Record<string, string | number | boolean | null>>;
    },
  ): Promise<void>;
  /** Deletes a topic with its records. */
  deleteTopic(name: string): Promise<void>;
  /** Describes all topics, or those of the given names that exist. */
  fetchTopics(names?: readonly string[]): Promise<readonly TopicDescription[]>;
  /** Describes all consumer groups, or those of the given names that exist. */
  fetchGroups(names?: readonly string[]): Promise<readonly GroupDescription[]>;
  /** Deletes a group with its offsets. Rejects with `group-not-empty` if it has consumers. */
  deleteGroup(name: string): Promise<void>;
  /** Stores ACLs. A server with the option `acls` enforces them. */
  createAcls(acls: readonly NewAcl[]): Promise<void>;
  /** Returns the ACLs that match a filter. Default: all. */
  fetchAcls(filter?: AclFilter): Promise<readonly Acl[]>;
  /** Deletes the ACLs that match a filter, and returns them. `{}` matches all. */
  deleteAcls(filter: AclFilter): Promise<readonly Acl[]>;
  /** Opens a producer for transactions. Ends those that an earlier producer with the same id has left open. */
  openProducer(transactionalId: string, options?: ProducerOptions): Promise<TransactionalProducer>;
  /** Closes consumers with a handler, and waits for records that are being sent. */
  close(): Promise<void>;
}

/** Topics in this process. */
export interface Topics extends PortableTopics {
  /**
   * Opens a topic. Creates it if it does not exist.
   *
   * An existing topic keeps its settings; `alterTopic` changes them. The call rejects with `invalid-options` if the
   * topic keeps fewer records than `settings` ask for, as with a shorter retention. Other differences cause a warning.
   */
  openTopic<Value = string, Key = string>(name: string, options?: TopicOptions<Value, Key>): Promise<Topic<Value, Key>>;
  /** The synchronous form of `fetchTopics`. */
  listTopics(): readonly TopicDescription[];
}

/** Options of `openTopics`. */
export interface TopicsOptions {
  /** Directory for the topics. Default: they live in memory and end with the process. */
  readonly directory?: string;
  /**
   * - `disk`, the default with a directory: a send resolves after a sync of the disk, which sends in flight share.
   * - `process`: records survive the end of the process, but the last ones may be lost in a power cut. Kafka does the
   *   same, and relies on its replicas.
   */
  readonly durability?: "process" | "disk";
  /**
   * Free space below which records are rejected. In case another program takes it, a server also keeps a file
   * `_ballast` that it can delete: up to 1 MiB, or 21 MiB in an ensemble. Default: an eighth of the disk, and at most
   * 128 MiB.
   */
  readonly diskReserveBytes?: number | undefined;
  /** Time between two runs of retention and compaction. Default 30000. */
  readonly cleanEveryMs?: number;
  /** Receives warnings, for instance about an interrupted write. Default: `logger`, or else `process.emitWarning`. */
  readonly onWarning?: (message: string) => void;
  /** Receives log messages, including the warnings. Default none. */
  readonly logger?: Logger;
}
