import { showValue, withDetails } from "@tutti/stdx";
import { murmur2 } from "../core/murmur2.ts";
import { buildBatch } from "../core/record-batch.ts";
import { type BatchRecord, encodeRecords } from "../core/records.ts";
import type { ProducerIdentity, TopicPartition } from "../core/transaction.ts";
import { compress, compressions } from "../log/compression.ts";
import { TopicsError, unknownTopic } from "../topics-error.ts";
import type { Backend } from "./backend.ts";
import { type AsyncRecordCodec, isThenable, stringOf, text } from "./record-codec.ts";
import type { Compression, Header, NewRecord } from "./topics.ts";

/** Records for one partition that fit one batch. */
export interface PendingBatch extends TopicPartition {
  readonly records: readonly EncodedRecord[];
  /** Upper bound of the batch's size. */
  readonly byteCount: number;
  readonly compression: Compression | undefined;
}

export interface RecordCodecs<Value, Key> {
  readonly key: AsyncRecordCodec<Key>;
  readonly value: AsyncRecordCodec<Value>;
}

export interface BatchTarget {
  readonly topic: string;
  /** Partition for records without a key. */
  readonly spare: number;

  readonly compression: Compression | undefined;
}

/** An idempotent or transactional producer, and the place of a batch in its sequence. */
export interface BatchProducer extends ProducerIdentity {
  readonly isTransactional: boolean;
  /** -1: the batch has no sequence. */
  readonly baseSequence: number;
}

export interface EncodedRecord extends Pick<BatchRecord, "headers"> {
  /** An asynchronous codec sets these later. */
  key: Uint8Array | null;
  value: Uint8Array | null;
  /** undefined: the key decides. */
  readonly partition: number | undefined;
  /** Position in the list that was given. */
  readonly index: number;
  readonly timestampMs: number;
}

/** More than the lengths and numbers of a record and of a header take. */
const recordOverheadBytes = 40;
const batchOverheadBytes = 100;

/** Encodes records. `pending` resolves when asynchronous codecs have completed them; undefined: they are complete. */
export function encodeNewRecords<Value, Key>(
  given: readonly NewRecord<Value, Key>[],
  codecs: RecordCodecs<Value, Key>,
  nowMs: number,
): { readonly records: readonly EncodedRecord[]; readonly pending: Promise<unknown> | undefined } {
  const records = [] as EncodedRecord[];
  const pending = [] as Promise<unknown>[];
  const fill = <T>(target: EncodedRecord, part: "key" | "value", codec: AsyncRecordCodec<T>, value: T): void => {
    const encoded = encodeWith(codec, value, part);
    if (!(encoded instanceof Promise)) return void (target[part] = encoded);
    const filled = encoded.then((bytes) => (target[part] = bytes));
    // A later record may throw before anything awaits this one.
    filled.catch(() => undefined);
    pending.push(filled);
  };
  for (const [index, record] of given.entries()) {
    const encoded = encodeFields(record, index, nowMs);
    if (record.key !== undefined && record.key !== null) fill(encoded, "key", codecs.key, record.key);
    if (record.value !== null) fill(encoded, "value", codecs.value, record.value);
    records.push(encoded);
  }
  return { records, pending: pending.length === 0 ? undefined : Promise.all(pending) };
}

/** Encodes all but key and value. */
function encodeFields(record: NewRecord<unknown, unknown>, index: number, nowMs: number): EncodedRecord {
  const { timestampMs = nowMs, headers = {} } = record;
  if (!Number.isSafeInteger(timestampMs) || timestampMs < 0) {
    throw new TopicsError(
      "invalid-options",
      `timestampMs must be a non-negative integer (milliseconds since 1970), got ${showValue(timestampMs)}`,
    );
  }
  if (record.value === undefined)
    throw new TopicsError("invalid-options", "a record must have a value (null for a tombstone), got undefined");
  return {
    index,
    timestampMs,
    partition: record.partition,
    key: null,
    value: null,
    headers: listOf(headers).map((one) => ({
      key: one.key,
      value:
        typeof one.value === "string"
          ? Buffer.from(one.value)
          : checkedCopy(one.value, `the header ${one.key}, if it is no string,`),
    })),
  };
}

function encodeWith<Value>(
  codec: AsyncRecordCodec<Value>,
  value: Value,
  part: "key" | "value",
): Uint8Array | null | Promise<Uint8Array | null> {
  // `Buffer.from` takes small buffers from a pool, which is several times as fast as the codec.
  if ((codec as AsyncRecordCodec<unknown>) === text) return Buffer.from(stringOf(value, part));
  const encoded = codec.encode(value);
  const what = part === "key" ? "an encoded key" : "an encoded value";
  return isThenable(encoded)
    ? Promise.resolve(encoded).then((bytes) => checkedCopy(bytes, what))
    : checkedCopy(encoded, what);
}

/**
 * Copies bytes, because the program may change them while their batch waits. Untyped code may pass other values, which
 * would be stored as zeros. An array of numbers works as bytes do.
 */
function checkedCopy(value: Uint8Array | null, what: string): Uint8Array | null {
  const given: unknown = value;
  if (given === null || given instanceof Uint8Array) return value && Buffer.from(value);
  if ((ArrayBuffer.isView(given) && "length" in given) || (Array.isArray(given) && given.every(Number.isInteger))) {
    const numbers = Array.from(given as ArrayLike<unknown>, Number);
    const isWide = ArrayBuffer.isView(given) && given.byteLength > numbers.length;
    if (isWide || numbers.some((one) => one < (Array.isArray(given) ? 0 : -128) || one > 255))
      throw new TopicsError(
        "invalid-options",
        `${what} must be a Uint8Array, got ${given.constructor.name}, whose elements would be cut to one byte each; pass new Uint8Array(array.buffer, array.byteOffset, array.byteLength)`,
      );
    return Buffer.from(numbers);
  }
  throw new TopicsError("invalid-options", `${what} must be a Uint8Array, got ${typeof given}`);
}

function listOf(headers: NonNullable<NewRecord["headers"]>): readonly Header<string | Uint8Array>[] {
  if (isList(headers)) return headers;
  if (typeof headers !== "object" || headers instanceof Map) {
    const kind = typeof headers === "object" ? "a Map" : typeof headers;
    throw new TopicsError(
      "invalid-options",
      `headers must be a plain object or an array of { key, value }, got ${kind}`,
    );
  }
  return Object.entries(headers).map(([key, value]) => ({ key, value }));
}

/** `Array.isArray` does not narrow readonly arrays. */
function isList(headers: NonNullable<NewRecord["headers"]>): headers is readonly Header<string | Uint8Array>[] {
  return Array.isArray(headers);
}

function sizeOf({ key, value, headers }: EncodedRecord): number {
  let size = recordOverheadBytes + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) size += 3 * header.key.length + (header.value?.length ?? 0) + recordOverheadBytes;
  return size;
}

/** Returns the partition of a key, as Kafka's Java client chooses it. */
function partitionOf(key: Uint8Array, partitionCount: number): number {
  return (murmur2(key) & 0x7fff_ffff) % partitionCount;
}

function choosePartition(
  given: number | undefined,
  key: Uint8Array | null,
  { topic, spare }: { readonly topic: string; readonly spare: number },
  partitionCount: number,
): number {
  if (given === undefined) return key === null ? spare % partitionCount : partitionOf(key, partitionCount);
  if (Number.isInteger(given) && given >= 0 && given < partitionCount) return given;
  const error = new TopicsError(
    "unknown-topic",
    `partition must be an integer from 0 to ${partitionCount - 1} for topic ${topic}, got ${showValue(given)}`,
  );
  throw withDetails(error, { kind: "no-partition", topic, partition: String(given) });
}

/**
 * Groups records into batches by partition. Keeps their order within each. A record above the topic's limit gets a
 * batch of its own, which the topic then rejects.
 */
export function buildBatches(
  records: readonly EncodedRecord[],
  backend: Pick<Backend, "partitionCountOf" | "batchBytesMaxOf">,
  target: BatchTarget,
): readonly PendingBatch[] {
  const { topic, compression } = target;
  const partitionCount = backend.partitionCountOf(topic);
  if (partitionCount === undefined) throw unknownTopic(topic);
  const bytesMax = backend.batchBytesMaxOf(topic);
  const open = new Map<number, { readonly records: EncodedRecord[]; byteCount: number }>();
  const batches: PendingBatch[] = [];
  for (const encoded of records) {
    const partition = choosePartition(encoded.partition, encoded.key, target, partitionCount);
    const size = sizeOf(encoded);
    const batch = open.get(partition);
    if (batch !== undefined && batch.byteCount + size <= bytesMax) {
      batch.records.push(encoded);
      batch.byteCount += size;
      continue;
    }
    const next = { topic, partition, compression, records: [encoded], byteCount: batchOverheadBytes + size };
    open.set(partition, next);
    batches.push(next);
  }
  return batches;
}

/** Returns the bytes of a batch. */
export function encodeBatch(
  { records, compression: name }: Pick<PendingBatch, "records" | "compression">,
  producer: BatchProducer | undefined,
): Uint8Array {
  const firstTimestampMs = records[0]?.timestampMs ?? 0;
  const compression = compressions[name ?? "none"];
  const encoded = encodeRecords(
    records.map(({ timestampMs, key, value, headers }, offsetDelta) => ({
      key,
      value,
      headers,
      offsetDelta,
      timestampDelta: timestampMs - firstTimestampMs,
    })),
  );
  const fields = {
    baseOffset: 0,
    lastOffsetDelta: records.length - 1,
    compression,
    hasLogAppendTime: false,
    isTransactional: producer?.isTransactional ?? false,
    isControl: false,
    firstTimestampMs,
    timestampMsMax: records.reduce((max, { timestampMs }) => Math.max(max, timestampMs), 0),
    producerId: producer?.producerId ?? -1,
    producerEpoch: producer?.producerEpoch ?? -1,
    baseSequence: producer?.baseSequence ?? -1,
    recordCount: records.length,
  };
  return buildBatch(fields, compress(encoded, compression));
}
