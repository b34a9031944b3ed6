import { unpackDate } from "@tutti/stdx";
import { RuntimeError } from "../runtime-error.ts";
import type { ByteReader } from "./byte-buffer.ts";
import { tags, typedArrayClasses } from "./column-format.ts";
import { deserializeValue } from "./deserialize-value.ts";
import { unpackClasses, type Packed } from "./pack-classes.ts";
import { restoreKinds } from "./pack-value.ts";
import { buildInstance, classNamed, type InstanceState } from "./registered-classes.ts";
import { buildRecords, buildTuples, type Column } from "./row-builders.ts";
import { readStrings } from "./scalar-columns.ts";
import { valuePrototypeOf, type ValueInstances } from "./value-classes.ts";

/** A serialized column with the objects whose kind the serializer drops. */
type Message = [values: unknown[], instances: ValueInstances, classes?: Packed["classes"], dictionaries?: object[]];

/** Reads a column of any form. */
export function readValues(reader: ByteReader, count: number): unknown[] {
  const column = readColumn(reader, count);
  return Array.isArray(column) ? column : sliceOf(column, 0, count);
}

function readColumn(reader: ByteReader, count: number): Column {
  const tag = reader.u8();
  switch (tag) {
    case tags.empty:
      return [];
    case tags.undefined:
      return new Array<unknown>(count).fill(undefined);
    case tags.null:
      return new Array<unknown>(count).fill(null);
    case tags.boolean:
      return lookUp([false, true], reader.take(count));
    case tags.int32:
      return reader.aligned(Int32Array, count);
    case tags.float64:
      return reader.aligned(Float64Array, count);
    case tags.bigint64:
      return reader.aligned(BigInt64Array, count);
    case tags.latin1:
    case tags.utf16:
      return readStrings(reader, count, tag);
    case tags.tuple:
      return buildTuples(
        Array.from({ length: reader.u8() }, () => readColumn(reader, count)),
        count,
      );
    case tags.record:
      return readRecords(reader, count);
    case tags.withoutPrototype:
      return readValues(reader, count).map((record): unknown => Object.setPrototypeOf(record, null));
    case tags.shared:
      return readShared(reader, count);
    case tags.serialized:
      return deserializeValue(reader.take(reader.u32())) as unknown[];
    case tags.serializedWithClasses:
    case tags.serializedPacked: {
      const [value, instances, classes, dictionaries = []] = deserializeValue(reader.take(reader.u32())) as Message;
      restoreKinds({ instances, dictionaries });
      return unpackClasses({ value, classes });
    }
    case tags.instances: {
      const registered = classNamed(readValues(reader, 1)[0] as string);
      return readValues(reader, count).map((state) => buildInstance(registered, state as InstanceState));
    }
    case tags.valueInstances:
      return readValueInstances(reader, count);
    case tags.date:
      return datesOf(reader.aligned(Float64Array, count));
    case tags.typedArray:
      return readTypedArrays(reader, count);
    case tags.list:
      return readLists(reader, count);
    case tags.variants:
      return readVariants(reader, count);
    case tags.dictionary:
      return lookUp(readValues(reader, reader.u32()), reader.take(count));
    default:
      throw new RuntimeError("corrupt-block", `column tag must be from 0 to ${tags.valueInstances}, got ${tag}`);
  }
}

function sliceOf(column: Column, start: number, length: number): unknown[] {
  if (Array.isArray(column)) return column.slice(start, start + length);
  if (column instanceof Float64Array) return floatsOf(column, start, length);
  const list = new Array<unknown>(length);
  for (let index = 0; index < length; index += 1) list[index] = column[start + index];
  return list;
}

/** A loop of its own, because V8 boxes the numbers of all arrays from one place as soon as one has other values. */
function floatsOf(column: Float64Array, start: number, length: number): number[] {
  const list = new Array<number>(length);
  for (let index = 0; index < length; index += 1) list[index] = column[start + index]!;
  return list;
}

function lookUp(table: readonly unknown[], codes: Uint8Array): unknown[] {
  const values = new Array<unknown>(codes.length);
  for (let row = 0; row < codes.length; row += 1) values[row] = table[codes[row]!];
  return values;
}

function datesOf(times: Float64Array): Date[] {
  const dates = new Array<Date>(times.length);
  for (let row = 0; row < times.length; row += 1) dates[row] = unpackDate(times[row]!);
  return dates;
}

function readRecords(reader: ByteReader, count: number): unknown[] {
  const keys = readValues(reader, reader.u32()) as string[];
  const columns = keys.map(() => readColumn(reader, count));
  return buildRecords(keys, columns, count);
}

/** Changing the prototypes of finished records would take three times as long. */
function readValueInstances(reader: ByteReader, count: number): unknown[] {
  const prototype = valuePrototypeOf(readValues(reader, 1)[0] as string);
  const keys = readValues(reader, reader.u32()) as string[];
  const columns = keys.map(() => readColumn(reader, count));
  const instances = new Array<unknown>(count);
  for (let row = 0; row < count; row += 1) {
    const instance = Object.create(prototype) as Record<string, unknown>;
    for (let at = 0; at < keys.length; at += 1) instance[keys[at]!] = columns[at]![row];
    instances[row] = instance;
  }
  return instances;
}

function sumOf(lengths: Uint32Array): number {
  let sum = 0;
  for (let row = 0; row < lengths.length; row += 1) sum += lengths[row]!;
  return sum;
}

function readLists(reader: ByteReader, count: number): unknown[] {
  const lengths = reader.aligned(Uint32Array, count);
  const items = readColumn(reader, sumOf(lengths));
  const lists = new Array<unknown>(count);
  for (let row = 0, start = 0; row < count; row += 1) {
    lists[row] = sliceOf(items, start, lengths[row]!);
    start += lengths[row]!;
  }
  return lists;
}

/** Each array gets its own buffer, because programs pass `array.buffer` on. */
function readTypedArrays(reader: ByteReader, count: number): unknown[] {
  const type = typedArrayClasses[reader.u8()]!;
  const lengths = reader.aligned(Uint32Array, count);
  const items = reader.aligned(type, sumOf(lengths));
  const arrays = new Array<unknown>(count);
  for (let row = 0, offset = 0; row < count; row += 1) {
    arrays[row] = items.slice(offset, offset + lengths[row]!);
    offset += lengths[row]!;
  }
  return arrays;
}

function readVariants(reader: ByteReader, count: number): unknown[] {
  const choices = reader.take(count);
  const columns = Array.from({ length: reader.u8() }, () => readValues(reader, reader.u32()));
  const positions = new Uint32Array(columns.length);
  const values = new Array<unknown>(count);
  for (let row = 0; row < count; row += 1) {
    const choice = choices[row]!;
    values[row] = columns[choice]![positions[choice]!];
    positions[choice]! += 1;
  }
  return values;
}

function readShared(reader: ByteReader, count: number): Float64Array[] {
  const views = Array.from(reader.aligned(Uint32Array, count), (length) => reader.aligned(Float64Array, length));
  return reader.isBorrowed ? views.map((view) => view.slice()) : views;
}
