import { deserialize, serialize } from "node:v8";
import { RuntimeError } from "../runtime-error.ts";
import { createByteReader, withWriter, type ByteReader, type ByteWriter } from "./byte-buffer.ts";
import { checkTravels } from "./serialized-values.ts";
import { restoreClasses, type ValueInstances } from "./value-classes.ts";
import { walkValue } from "./value-kinds.ts";

/**
 * Encodes blocks of rows column by column.
 *
 * Rows of one shape (numbers, strings, tuples, plain objects with the same keys) become typed columns, recursively. A
 * column with other values goes through V8's serializer. `npm run bench -- rows` compares this with structured clone.
 *
 * Order, `undefined`, `NaN`, `-0`, `bigint`, lone surrogates, Date, Map, Set and typed arrays survive. Sharing between
 * rows does not, because rows are values. A null prototype becomes that of plain objects. Instances of user classes are
 * refused, because they would lose their methods.
 *
 * A `Float64Array` on a `SharedArrayBuffer` is not copied for its readers: they get the memory of the block.
 * On a cluster they must not write to it, because another worker may be fetching the block.
 *
 * A column is a tag (u8) and the data that the writer for this tag defines. Integers are little-endian. Typed arrays
 * are aligned to 8 bytes from the start of the block.
 */
const tags = {
  empty: 0,
  undefined: 1,
  null: 2,
  boolean: 3,
  int32: 4,
  float64: 5,
  bigint64: 6,
  latin1: 7,
  utf16: 8,
  tuple: 9,
  record: 10,
  serialized: 11,
  shared: 12,
  serializedWithClasses: 13,
} as const;

export const tupleLengthMax = 32;
export const recordKeysMax = 256;
/** Deeper values go to V8's serializer, so that this recursion cannot overflow the stack. */
export const columnDepthMax = 8;

/**
 * Encodes rows into one buffer. Throws `cannot-travel` if decoding would not give the same value.
 *
 * ```ts
 * import { decodeRows, encodeRows } from "@tutti/runtime";
 *
 * const bytes = encodeRows([{ id: 1, name: "Ada" }, { id: 2, name: "Ben" }]);
 * console.log(decodeRows(bytes)[1]); // => { id: 2, name: 'Ben' }
 * ```
 * @internal
 */
export function encodeRows(rows: readonly unknown[]): Uint8Array {
  return withWriter((writer) => {
    writeRows(writer, rows);
    return new Uint8Array(writer.bytes());
  });
}

/**
 * Encodes one value as a block of one row. Columns would split an object that the value holds twice, so such a value is serialized.
 * But only columns take a proxy.
 */
export function encodeValue(value: unknown): Uint8Array {
  let hasRepeats = false;
  let hasProxy = false;
  walkValue(value, (_, kind) => !(hasProxy ||= kind === "proxy"), { onRepeat: () => (hasRepeats = true) });
  return withWriter((writer) => {
    writer.u32(1);
    if (hasRepeats && !hasProxy) writeSerialized(writer, [value]);
    else writeColumn(writer, [value], 0);
    return new Uint8Array(writer.bytes());
  });
}

const plainTuples = new WeakSet<readonly unknown[]>();

/**
 * Declares that all rows of this list are arrays of which only the items matter. The codec then does not look for holes and named
 * properties, which takes longer than encoding a pair. Returns the list.
 * @internal
 */
export function markPlainTuples(rows: unknown[]): unknown[] {
  plainTuples.add(rows);
  return rows;
}

/** True for a list of {@link markPlainTuples}. */
export function arePlainTuples(rows: readonly unknown[]): boolean {
  return plainTuples.has(rows);
}

/** Appends rows in the format of {@link encodeRows}. Start at an aligned position. */
export function writeRows(writer: ByteWriter, rows: readonly unknown[]): void {
  writer.u32(rows.length);
  writeColumn(writer, rows, 0);
}

/**
 * The inverse of {@link encodeRows}.
 *
 * ```ts
 * import { decodeRows, encodeRows } from "@tutti/runtime";
 *
 * console.log(decodeRows(encodeRows([1n, 2n]))); // => [ 1n, 2n ]
 * ```
 * @internal
 */
export function decodeRows(bytes: Uint8Array): unknown[] {
  return readRows(createByteReader(bytes, { isBorrowed: false }));
}

/** The inverse of {@link writeRows}. */
export function readRows(reader: ByteReader): unknown[] {
  return readColumn(reader, reader.u32());
}

function writeColumn(writer: ByteWriter, values: readonly unknown[], depth: number): void {
  if (values.length === 0) return writer.u8(tags.empty);
  if (plainTuples.has(values) && writeTuples(writer, values as readonly Tuple[], depth)) return;
  switch (kindOf(values)) {
    case "undefined":
      return writer.u8(tags.undefined);
    case "null":
      return writer.u8(tags.null);
    case "number":
      return writeNumbers(writer, values as readonly number[]);
    case "string":
      return writeStrings(writer, values as readonly string[]);
    case "boolean":
      return writeBooleans(writer, values as readonly boolean[]);
    case "bigint":
      return writeBigints(writer, values as readonly bigint[]);
    case "object":
      if (isShared(values)) return writeShared(writer, values);
      if (depth >= columnDepthMax) return writeSerialized(writer, values);
      if (areTuples(values) ? writeTuples(writer, values, depth) : writeRecords(writer, values, depth)) return;
      return writeSerialized(writer, values);
    case "mixed":
      return writeSerialized(writer, values);
  }
}

type Kind = "undefined" | "null" | "number" | "string" | "boolean" | "bigint" | "object" | "mixed";

/** Returns the kind that all values share. Plain loops here and below, because callbacks cost more than their work. */
function kindOf(values: readonly unknown[]): Kind {
  const [first] = values;
  const type = typeof first;
  if (type === "function" || type === "symbol") return "mixed";
  let index = 0;
  // Comparing `typeof` with a literal needs no call, so the usual kinds have loops of their own.
  if (type === "number") while (index < values.length && typeof values[index] === "number") index += 1;
  else if (type === "string") while (index < values.length && typeof values[index] === "string") index += 1;
  else if (type === "object" && first !== null)
    while (index < values.length && typeof values[index] === "object" && values[index] !== null) index += 1;
  for (; index < values.length; index += 1) {
    const value = values[index];
    if (typeof value !== type || (value === null) !== (first === null)) return "mixed";
    if (typeof value === "bigint" && BigInt.asIntN(64, value) !== value) return "mixed";
  }
  return first === null ? "null" : type;
}

function readColumn(reader: ByteReader, count: number): unknown[] {
  const tag = reader.u8();
  switch (tag) {
    case tags.empty:
      return [];
    case tags.undefined:
      return new Array<unknown>(count).fill(undefined);
    case tags.null:
      return new Array<unknown>(count).fill(null);
    case tags.boolean:
      return Array.from(reader.take(count), (byte) => byte === 1);
    case tags.int32:
      return listOf(reader.aligned(Int32Array, count));
    case tags.float64:
      return listOf(reader.aligned(Float64Array, count));
    case tags.bigint64:
      return listOf(reader.aligned(BigInt64Array, count));
    case tags.latin1:
    case tags.utf16:
      return readStrings(reader, count, tag);
    case tags.tuple:
      return readTuples(reader, count);
    case tags.record:
      return readRecords(reader, count);
    case tags.shared:
      return readShared(reader, count);
    case tags.serialized:
      return deserialize(reader.take(reader.u32()).slice()) as unknown[];
    case tags.serializedWithClasses: {
      const [values, instances] = deserialize(reader.take(reader.u32()).slice()) as [unknown[], ValueInstances];
      restoreClasses(instances);
      return values;
    }
    default:
      throw new RuntimeError("corrupt-block", `column tag must be from 0 to ${tags.serializedWithClasses}, got ${tag}`);
  }
}

/** Faster than `Array.from`, which uses an iterator. */
function listOf(column: Int32Array | Float64Array | BigInt64Array): unknown[] {
  const list = new Array<unknown>(column.length);
  for (let index = 0; index < column.length; index += 1) list[index] = column[index];
  return list;
}

function writeNumbers(writer: ByteWriter, values: readonly number[]): void {
  const start = writer.length;
  writer.u8(tags.int32);
  const integers = writer.aligned(Int32Array, values.length);
  for (let index = 0; index < values.length; index += 1) {
    const value = values[index] ?? 0;
    integers[index] = value;
    // -0 as int32 is 0, which `Object.is` distinguishes from -0. NaN and fractions differ from their int32 anyway.
    if (Object.is(integers[index], value)) continue;
    writer.rewind(start);
    writer.u8(tags.float64);
    writer.aligned(Float64Array, values.length).set(values);
    return;
  }
}

function writeBooleans(writer: ByteWriter, values: readonly boolean[]): void {
  writer.u8(tags.boolean);
  writer.raw(Uint8Array.from(values, Number));
}

function writeBigints(writer: ByteWriter, values: readonly bigint[]): void {
  writer.u8(tags.bigint64);
  writer.aligned(BigInt64Array, values.length).set(values);
}

function writeStrings(writer: ByteWriter, values: readonly string[]): void {
  const start = writer.length;
  if (writeTexts(writer, values, "latin1")) return;
  writer.rewind(start);
  writeTexts(writer, values, "utf16le");
}

/** Number of strings that are joined before they are written. A native call for each takes longer, and so does a long text. */
const joinedCount = 64;

/**
 * Writes the lengths of strings in UTF-16 units, and then their text without loss. Returns false if a string does not fit the
 * encoding.
 */
function writeTexts(writer: ByteWriter, values: readonly string[], encoding: "latin1" | "utf16le"): boolean {
  const isLatin1 = encoding === "latin1";
  writer.u8(isLatin1 ? tags.latin1 : tags.utf16);
  const lengths = writer.aligned(Uint32Array, values.length);
  let unitCount = 0;
  for (let index = 0; index < values.length; index += 1) {
    const { length } = values[index] ?? "";
    lengths[index] = length;
    unitCount += length;
  }
  writer.u32(isLatin1 ? unitCount : unitCount * 2);
  for (let index = 0; index < values.length; index += joinedCount) {
    const end = Math.min(values.length, index + joinedCount);
    let joined = "";
    for (let next = index; next < end; next += 1) joined += values[next] as string;
    if (isLatin1 && /[\u0100-\uffff]/.test(joined)) return false;
    writer.text(joined, encoding);
  }
  return true;
}

/** Strings are cut from parts of about this length. V8 maps new pages for each string above 128 KiB, and a cut keeps its part alive. */
const partUnits = 16 * 1024;

function readStrings(reader: ByteReader, count: number, tag: typeof tags.latin1 | typeof tags.utf16): string[] {
  const lengths = reader.aligned(Uint32Array, count);
  const bytes = reader.take(reader.u32());
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const [encoding, unitBytes] = tag === tags.latin1 ? (["latin1", 1] as const) : (["utf16le", 2] as const);
  const values = new Array<string>(count);
  for (let index = 0, start = 0; index < count;) {
    let end = index;
    let unitCount = 0;
    for (; end < count && unitCount < partUnits; end += 1) unitCount += lengths[end] as number;
    const part = text.toString(encoding, start, (start += unitCount * unitBytes));
    for (let offset = 0; index < end; index += 1)
      values[index] = part.slice(offset, (offset += lengths[index] as number));
  }
  return values;
}

type Tuple = readonly unknown[];

/** True for short arrays of one length. Arrays with holes or named properties keep their shape only in V8's format. */
function areTuples(values: readonly unknown[]): values is readonly Tuple[] {
  const length = Array.isArray(values[0]) ? values[0].length : Infinity;
  if (length > tupleLengthMax) return false;
  for (let row = 0; row < values.length; row += 1) {
    const tuple = values[row];
    if (!Array.isArray(tuple) || tuple.length !== length || Object.getPrototypeOf(tuple) !== Array.prototype)
      return false;
    if (Object.values(tuple).length !== length) return false;
    for (let item = 0; item < length; item += 1) if (tuple[item] === undefined && !(item in tuple)) return false;
  }
  return true;
}

/** Returns false, and writes nothing, unless the tuples have one length within the limit. */
function writeTuples(writer: ByteWriter, tuples: readonly Tuple[], depth: number): boolean {
  const { length } = tuples[0] as Tuple;
  if (length < 1 || length > tupleLengthMax) return false;
  for (let row = 0; row < tuples.length; row += 1) if ((tuples[row] as Tuple).length !== length) return false;
  writer.u8(tags.tuple);
  writer.u8(length);
  for (let item = 0; item < length; item += 1) writeColumn(writer, columnOf(tuples, item), depth + 1);
  return true;
}

function columnOf(tuples: readonly Tuple[], item: number): unknown[] {
  const column = new Array<unknown>(tuples.length);
  for (let row = 0; row < tuples.length; row += 1) column[row] = (tuples[row] as Tuple)[item];
  return column;
}

function readTuples(reader: ByteReader, count: number): unknown[][] {
  const columns = Array.from({ length: reader.u8() }, () => readColumn(reader, count));
  const rows = new Array<unknown[]>(count);
  const [left = [], right = []] = columns;
  if (columns.length === 2) for (let row = 0; row < count; row += 1) rows[row] = [left[row], right[row]];
  else for (let row = 0; row < count; row += 1) rows[row] = columns.map((column) => column[row]);
  return rows;
}

function writeRecords(writer: ByteWriter, values: readonly unknown[], depth: number): boolean {
  if (!isPlainObject(values[0])) return false;
  const keys = Object.keys(values[0]);
  if (keys.length === 0 || keys.length > recordKeysMax || keys.includes("__proto__")) return false;
  const columns = keys.map(() => new Array<unknown>(values.length));
  for (let row = 0; row < values.length; row += 1) {
    const record = values[row];
    if (!isPlainObject(record) || !hasKeys(record, keys)) return false;
    for (let column = 0; column < keys.length; column += 1) {
      (columns[column] as unknown[])[row] = record[keys[column] as string];
    }
  }
  writer.u8(tags.record);
  writer.u32(keys.length);
  writeColumn(writer, keys, depth + 1);
  for (const column of columns) writeColumn(writer, column, depth + 1);
  return true;
}

function readRecords(reader: ByteReader, count: number): Record<string, unknown>[] {
  const keys = readColumn(reader, reader.u32()) as string[];
  const columns = keys.map(() => readColumn(reader, count));
  // The first row gives all others their hidden class.
  const shape = Object.fromEntries(keys.map((key) => [key, undefined]));
  const rows = new Array<Record<string, unknown>>(count);
  for (let row = 0; row < count; row += 1) {
    const record: Record<string, unknown> = { ...shape };
    for (let column = 0; column < keys.length; column += 1) record[keys[column] as string] = columns[column]?.[row];
    rows[row] = record;
  }
  return rows;
}

function isShared(values: readonly unknown[]): values is readonly Float64Array[] {
  return values.every((value) => value instanceof Float64Array && value.buffer instanceof SharedArrayBuffer);
}

function writeShared(writer: ByteWriter, values: readonly Float64Array[]): void {
  writer.u8(tags.shared);
  writer.aligned(Uint32Array, values.length).set(values.map(({ length }) => length));
  for (const value of values) writer.aligned(Float64Array, value.length).set(value);
}

function readShared(reader: ByteReader, count: number): Float64Array[] {
  const views = Array.from(reader.aligned(Uint32Array, count), (length) => reader.aligned(Float64Array, length));
  return reader.isBorrowed ? views.map((view) => view.slice()) : views;
}

function writeSerialized(writer: ByteWriter, values: readonly unknown[]): void {
  const instances: ValueInstances = new Map();
  checkTravels(values, { isSerialized: false, instances });
  // The serializer keeps identity within one message, so the reader finds the instances without a search.
  const bytes = serialize(instances.size === 0 ? values : [values, instances]);
  writer.u8(instances.size === 0 ? tags.serialized : tags.serializedWithClasses);
  writer.u32(bytes.length);
  writer.raw(bytes);
}

function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return (prototype === Object.prototype || prototype === null) && Object.getOwnPropertySymbols(value).length === 0;
}

/** True if the object has these keys in this order. Does not create a list of keys for each object. */
function hasKeys(record: Readonly<Record<string, unknown>>, keys: readonly string[]): boolean {
  let index = 0;
  // Own enumerable keys only: a plain object inherits none.
  for (const key in record) {
    if (key !== keys[index]) return false;
    index += 1;
  }
  return index === keys.length;
}
