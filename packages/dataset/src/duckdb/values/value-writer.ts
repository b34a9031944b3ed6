// Writes the values of a column into the memory of a vector. The engine's library would wrap each value in an object,
// and pass each string by a native call.
import {
  DuckDBBlobValue,
  DuckDBDecimalValue,
  DuckDBIntervalValue,
  DuckDBVector,
  type DuckDBValue,
} from "@duckdb/node-api";
import bindings, { type Vector } from "@duckdb/node-bindings";
import { DatasetError } from "../../base/dataset-error.ts";
import { fieldValue } from "../../base/values/field-value.ts";
import { fitsLong, type DataType, type Schema } from "../../plan/types/data-type.ts";
import type { Row } from "../../values/row.ts";
import { epochDaysOf, epochMicrosOf, type Decimal, type Interval, type Timestamp } from "../../values/values.ts";
import { writeStrings } from "./string-writer.ts";

/** Fills a vector that has room for the values. They fit its type, and undefined counts as NULL. */
export type ColumnWriter = (vector: Vector, values: readonly unknown[]) => void;

/** Returns the binding's handle of a vector of the library. */
export function nativeVectorOf(vector: DuckDBVector): Vector {
  const parts = vector as unknown as { readonly vector: Vector; readonly listVector?: { readonly vector: Vector } };
  return (parts.listVector ?? parts).vector;
}

export function writerOf(type: DataType): ColumnWriter {
  const write = contentWriterOf(type);
  return (vector, values) => {
    if (values.length === 0) return;
    write(vector, values);
    writeValidity(vector, values);
  };
}

function contentWriterOf(type: DataType): ColumnWriter {
  switch (type.kind) {
    case "boolean":
    case "byte":
      return numberWriter(Int8Array);
    case "short":
      return numberWriter(Int16Array);
    case "int":
      return numberWriter(Int32Array);
    case "float":
      return numberWriter(Float32Array);
    case "double":
      return numberWriter(Float64Array);
    case "date":
      return numberWriter(Int32Array, epochDaysOf);
    case "long":
      return longWriter((value: number | bigint) => BigInt(value));
    case "timestamp":
    case "timestampNtz":
      return longWriter(checkedMicros);
    case "string":
      return writeStrings;
    case "array":
      return listWriter(writerOf(type.element), (list: ArrayLike<unknown>) => list);
    case "map":
      return listWriter(entriesWriter(writerOf(type.key), writerOf(type.value)), (map: Iterable<unknown>) => [...map]);
    case "struct":
      return structWriter(type.fields);
    case "decimal":
      return libraryWriter((value: Decimal) => decimalOf(value, type));
    case "binary":
      return libraryWriter((value: Uint8Array) => new DuckDBBlobValue(value));
    case "interval":
      return libraryWriter(({ months, days, micros }: Interval) => new DuckDBIntervalValue(months, days, micros));
    case "null":
      return () => undefined;
  }
}

function isPresent(value: unknown): boolean {
  return value !== null && value !== undefined;
}

function writeValidity(vector: Vector, values: readonly unknown[]): void {
  // A vector that the engine uses again may have the mask of earlier rows.
  const hasMask = (): boolean => (bindings.vector_get_validity(vector, 8) as Uint8Array | null) !== null;
  if (!values.includes(null) && !values.includes(undefined) && !hasMask()) return;
  const bits = new Uint8Array(8 * Math.ceil(values.length / 64)).fill(0xff);
  for (let row = 0; row < values.length; row += 1)
    if (!isPresent(values[row])) bits[row >>> 3] = (bits[row >>> 3] as number) & ~(1 << (row & 7));
  bindings.vector_ensure_validity_writable(vector);
  bindings.copy_data_to_vector_validity(vector, 0, bits.buffer, 0, bits.length);
}

function copyItems(vector: Vector, { buffer, byteLength }: ArrayBufferView<ArrayBuffer>): void {
  bindings.copy_data_to_vector(vector, 0, buffer, 0, byteLength);
}

type NumbersOf = new (length: number) => ArrayBufferView<ArrayBuffer> & { set(values: ArrayLike<number>): void };

/** The typed array takes NULL and booleans for numbers. */
function numberWriter<T>(Numbers: NumbersOf, convert?: (value: T) => number): ColumnWriter {
  return (vector, values) => {
    const items = new Numbers(values.length);
    const numbers = convert === undefined ? values : values.map((one) => (isPresent(one) ? convert(one as T) : 0));
    items.set(numbers as readonly number[]);
    copyItems(vector, items);
  };
}

function longWriter<T>(convert: (value: T) => bigint): ColumnWriter {
  return (vector, values) => {
    const items = new BigInt64Array(values.length);
    for (let row = 0; row < values.length; row += 1) if (isPresent(values[row])) items[row] = convert(values[row] as T);
    copyItems(vector, items);
  };
}

function checkedMicros(value: Date | Timestamp): bigint {
  const micros = epochMicrosOf(value);
  if (value instanceof Date || fitsLong(micros)) return micros;
  throw new DatasetError("invalid-value", `the microseconds of a timestamp must fit into 64 bits, got ${micros}`);
}

function listWriter<T>(writeItems: ColumnWriter, itemsOf: (value: T) => ArrayLike<unknown>): ColumnWriter {
  return (vector, values) => {
    // Each row has an offset and a length of 64 bits.
    const entries = new Uint32Array(4 * values.length);
    const all: unknown[] = [];
    for (let row = 0; row < values.length; row += 1) {
      entries[4 * row] = all.length;
      if (!isPresent(values[row])) continue;
      const items = itemsOf(values[row] as T);
      entries[4 * row + 2] = items.length;
      for (let index = 0; index < items.length; index += 1) all.push(items[index]);
    }
    bindings.list_vector_reserve(vector, all.length);
    bindings.list_vector_set_size(vector, all.length);
    writeItems(bindings.list_vector_get_child(vector), all);
    copyItems(vector, entries);
  };
}

/** The engine stores a map as a list of structs with a key and a value. */
function entriesWriter(...writers: readonly ColumnWriter[]): ColumnWriter {
  return (vector, entries) => {
    for (const [index, write] of writers.entries()) {
      const parts = entries.map((entry) => (entry as readonly unknown[])[index]);
      write(bindings.struct_vector_get_child(vector, index), parts);
    }
  };
}

function structWriter(fields: Schema): ColumnWriter {
  const writers = fields.map(({ name, type }) => ({ name, write: writerOf(type) }));
  return (vector, values) => {
    for (const [index, { name, write }] of writers.entries()) {
      const parts = values.map((value) => (isPresent(value) ? fieldValue(value as Row, name) : null));
      write(bindings.struct_vector_get_child(vector, index), parts);
    }
  };
}

/** Leaves a type with several layouts, or a rare one, to the library. */
function libraryWriter<T>(convert: (value: T) => DuckDBValue): ColumnWriter {
  return (vector, values) => {
    const target = DuckDBVector.create(vector, values.length);
    for (let row = 0; row < values.length; row += 1)
      if (isPresent(values[row])) target.setItem(row, convert(values[row] as T));
    target.flush();
  };
}

function decimalOf(
  { unscaled, scale }: Decimal,
  type: { readonly precision: number; readonly scale: number },
): DuckDBDecimalValue {
  const digits = scale >= type.scale ? unscaled : unscaled * 10n ** BigInt(type.scale - scale);
  return new DuckDBDecimalValue(digits, type.precision, type.scale);
}
