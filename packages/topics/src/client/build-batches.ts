import { showValue } from "@tutti/stdx";
import { murmur2 } from "../core/murmur2.ts";
import { buildBatch } from "../core/record-batch.ts";
import { type BatchRecord, encodeRecords } from "../core/records.ts";
import { TopicsError } from "../topics-error.ts";
import type { RecordCodec } from "./record-codec.ts";
import type { Header, NewRecord } from "./topics.ts";

/** A batch for one partition. */
export interface BuiltBatch {
  readonly partition: number;
  readonly bytes: Uint8Array;
  /** Positions of its records in the list that was given. */
  readonly indexes: readonly number[];
}

export interface BatchTarget<Value, Key> {
  readonly topic: string;
  readonly partitionCount: number;
  /** Partition for records without a key. */
  readonly spare: number;
  /** Limit of a batch. A single larger record gets a batch of its own, which the topic then refuses. */
  readonly bytesMax: number;
  readonly key: RecordCodec<Key>;
  readonly value: RecordCodec<Value>;
  readonly nowMs: number;
  /** Producer of a transaction. */
  readonly producer?: { readonly producerId: number; readonly producerEpoch: number } | undefined;
}

interface EncodedRecord extends Omit<BatchRecord, "offsetDelta" | "timestampDelta"> {
  readonly index: number;
  readonly timestampMs: number;
}

const encoder = new TextEncoder();
/** More than the lengths and numbers of a record and of a header take. */
const recordOverheadBytes = 40;
const batchOverheadBytes = 100;

function encode<Value, Key>(
  record: NewRecord<Value, Key>,
  index: number,
  { key, value, nowMs }: BatchTarget<Value, Key>,
): EncodedRecord {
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
    key: record.key === undefined || record.key === null ? null : checkBytes(key.encode(record.key), "an encoded key"),
    value: record.value === null ? null : checkBytes(value.encode(record.value), "an encoded value"),
    headers: listOf(headers).map((one) => ({
      key: one.key,
      value:
        typeof one.value === "string"
          ? encoder.encode(one.value)
          : checkBytes(one.value, `the header ${one.key}, if it is no string,`),
    })),
  };
}

/** Untyped code may pass other values, which would be stored as zeros. An array of numbers works as bytes do. */
function checkBytes(value: Uint8Array | null, what: string): Uint8Array | null {
  const given: unknown = value;
  if (
    given === null ||
    (ArrayBuffer.isView(given) && "length" in given) ||
    (Array.isArray(given) && given.every(Number.isInteger))
  )
    return value;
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

function choosePartition<Value, Key>(
  given: number | undefined,
  key: Uint8Array | null,
  { topic, partitionCount, spare }: BatchTarget<Value, Key>,
): number {
  if (given === undefined) return key === null ? spare % partitionCount : partitionOf(key, partitionCount);
  if (Number.isInteger(given) && given >= 0 && given < partitionCount) return given;
  throw new TopicsError(
    "unknown-topic",
    `partition must be an integer from 0 to ${partitionCount - 1} for topic ${topic}, got ${showValue(given)}`,
  );
}

/** Encodes records, and groups them into batches by partition. Keeps their order within each. */
export function buildBatches<Value, Key>(
  records: readonly NewRecord<Value, Key>[],
  target: BatchTarget<Value, Key>,
): readonly BuiltBatch[] {
  const open = new Map<number, { readonly records: EncodedRecord[]; bytes: number }>();
  const batches: BuiltBatch[] = [];
  for (const [index, record] of records.entries()) {
    const encoded = encode(record, index, target);
    const partition = choosePartition(record.partition, encoded.key, target);
    const size = sizeOf(encoded);
    const batch = open.get(partition);
    if (batch !== undefined && batch.bytes + size <= target.bytesMax) {
      batch.records.push(encoded);
      batch.bytes += size;
      continue;
    }
    if (batch !== undefined) batches.push(finish(partition, batch.records, target));
    open.set(partition, { records: [encoded], bytes: batchOverheadBytes + size });
  }
  for (const [partition, batch] of open) batches.push(finish(partition, batch.records, target));
  return batches;
}

function finish<Value, Key>(
  partition: number,
  records: readonly EncodedRecord[],
  { producer }: BatchTarget<Value, Key>,
): BuiltBatch {
  const firstTimestampMs = records[0]?.timestampMs ?? 0;
  const encoded = encodeRecords(
    records.map(({ timestampMs, ...record }, offsetDelta) => ({
      ...record,
      offsetDelta,
      timestampDelta: timestampMs - firstTimestampMs,
    })),
  );
  const bytes = buildBatch(
    {
      baseOffset: 0,
      lastOffsetDelta: records.length - 1,
      compression: 0,
      hasLogAppendTime: false,
      isTransactional: producer !== undefined,
      isControl: false,
      firstTimestampMs,
      timestampMsMax: records.reduce((max, { timestampMs }) => Math.max(max, timestampMs), 0),
      producerId: producer?.producerId ?? -1,
      producerEpoch: producer?.producerEpoch ?? -1,
      // The calls are in this process, so none is repeated and none needs a sequence.
      baseSequence: -1,
      recordCount: records.length,
    },
    encoded,
  );
  return { partition, bytes, indexes: records.map(({ index }) => index) };
}
