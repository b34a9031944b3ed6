import { DatasetError, invalidArgument } from "../base/dataset-error.ts";
import { outputJson } from "../values/json-rows.ts";
import { isTimestamp } from "../values/values.ts";
import { shorten } from "../base/shorten.ts";
import { AvroRecords, type AvroForm } from "./avro-form.ts";
import { isTopicName } from "./record-places.ts";
import type { NewRecord, RecordHeader } from "./topic-log.ts";

type AnyRow = Readonly<Record<string, unknown>>;

/** How rows become records. */
export interface RecordTarget {
  /** The topic to write to. Without it, rows name it in the column `topic`. */
  readonly topic?: string;
  /** The column with the keys, for rows that are written as JSON objects. Default: no keys. */
  readonly key?: string;
  /** Writes values in Avro. Default: JSON. */
  readonly value?: AvroForm<unknown>;
}

/** Checks the options of a target. Leaves out others, which may be secret. */
export function targetIn({ topic, key, value }: RecordTarget): RecordTarget {
  if (topic !== undefined && !isTopicName(topic))
    throw new DatasetError("invalid-argument", `the option topic must be a valid topic name, got ${shorten(topic)}`);
  const isAvro = value instanceof AvroRecords;
  if (value !== undefined && !isAvro)
    throw invalidArgument(`the option value of a writer must be avro(…), got ${shorten(value)}`);
  return { ...(isAvro && { value }), ...(topic !== undefined && { topic }), ...(key !== undefined && { key }) };
}

/** Columns that records are read with. */
const recordColumns = new Set(["key", "value", "topic", "partition", "offset", "timestamp", "headers"]);

/**
 * True if rows with these columns are records: they have `value`, and only columns of a record. Throws if the key
 * column is missing.
 */
export function isRecordRow(names: readonly string[], { key }: RecordTarget): boolean {
  if (key !== undefined && !names.includes(key)) {
    throw new DatasetError(
      "unknown-column",
      `key column ${JSON.stringify(key)} not found; available: ${names.join(", ")}`,
    );
  }
  return key === undefined && names.includes("value") && names.every((name) => recordColumns.has(name));
}

/** Converts a row. A row that is no record becomes a JSON object with all its columns. */
export function recordOfRow(
  row: AnyRow,
  options: RecordTarget,
  encode: (value: unknown) => Uint8Array | null = bytesOf,
): NewRecord {
  const { topic, key } = options;
  const isRecord = isRecordRow(Object.keys(row), options);
  const target = topic ?? (isRecord ? row["topic"] : undefined);
  if (typeof target !== "string" || target === "") {
    throw new DatasetError(
      "invalid-argument",
      "no topic to write to; set the option topic, or provide the columns topic and value",
    );
  }
  if (!isRecord) return { topic: target, key: bytesOf(key === undefined ? null : row[key]), value: encode(row) };
  return {
    topic: target,
    partition: (row["partition"] ?? undefined) as number | undefined,
    timestampMs: millisecondsOf(row["timestamp"]),
    key: bytesOf(row["key"]),
    value: (row["value"] ?? null) === null ? null : encode(row["value"]),
    headers: headersOf(row["headers"]),
  };
}

/** Texts and bytes stay as they are. Other values become JSON. */
function bytesOf(value: unknown): Uint8Array | null {
  if (value === null || value === undefined) return null;
  if (value instanceof Uint8Array) return value;
  return Buffer.from(typeof value === "string" ? value : outputJson(value));
}

function millisecondsOf(value: unknown): number | undefined {
  if (value === null || value === undefined) return undefined;
  if (isTimestamp(value)) return Number(value.epochMicros / 1000n);
  if (value instanceof Date) return value.getTime();
  throw new DatasetError("type-mismatch", `column "timestamp" must contain timestamps, got ${shorten(value)}`);
}

function headersOf(value: unknown): readonly RecordHeader[] | undefined {
  if (value === null || value === undefined) return undefined;
  const list = Array.isArray(value) ? (value as readonly AnyRow[]) : [];
  if (!Array.isArray(value) || list.some((one) => typeof one?.["key"] !== "string")) {
    throw new DatasetError(
      "type-mismatch",
      `column "headers" must be an array of structs with the fields key and value, got ${shorten(value)}`,
    );
  }
  return list.map((one) => ({ key: one["key"] as string, value: bytesOf(one["value"]) }));
}
