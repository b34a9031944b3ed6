// Encodes blocks of rows column by column.
//
// The rows `{ id: 1, tags: ["a"] }` and `{ id: 2, tags: [] }` become the keys `id` and `tags`, the integers 1 and 2,
// and a column of lists. A column that fits no layout goes through V8's serializer. `npm run bench -- rows` compares
// this with structured clone.
//
// Order, `undefined`, `NaN`, `-0`, `bigint`, lone surrogates, Date, Map, Set and typed arrays survive. Sharing between
// rows does not, because rows are values. A typed array gets its own buffer. An object without a prototype stays
// so. Instances of user classes are rejected, unless the class is registered.
//
// A `Float64Array` on a `SharedArrayBuffer` is not copied for its readers: they get the memory of the block.
// On a cluster they must not write to it, because another worker may be fetching the block.
import { createByteReader, withWriter, type ByteReader, type ByteWriter } from "./byte-buffer.ts";
import type { BlockForm } from "./column-format.ts";
import { areTuples } from "./column-shapes.ts";
import { readValues } from "./read-columns.ts";
import { restoreClasses, valueClassNameOf } from "./value-classes.ts";
import { walkValue } from "./value-kinds.ts";
import { ColumnWriter } from "./write-columns.ts";

/**
 * Encodes rows into one portable block. Throws `cannot-travel` if decoding would not give the same value.
 * @internal
 */
export function encodeRows(rows: readonly unknown[]): Uint8Array {
  return withWriter((writer) => {
    writeRows(writer, rows, "portable");
    return new Uint8Array(writer.bytes());
  });
}

/** Encodes one value as a block of one row. An object that it holds twice stays one object. */
export function encodeValue(value: unknown): Uint8Array {
  return encodeGraph([value]);
}

/**
 * Like {@link encodeRows}, but an object that the rows hold twice stays one object. Columns would split it, so such
 * rows are serialized. Only columns take a proxy.
 * @internal
 */
export function encodeGraph(rows: readonly unknown[]): Uint8Array {
  let hasRepeats = false;
  let hasProxy = false;
  walkValue(rows, (_, kind) => !(hasProxy ||= kind === "proxy"), { onRepeat: () => (hasRepeats = true) });
  return withWriter((writer) => {
    writer.u32(rows.length);
    const columns = new ColumnWriter(writer, "portable");
    if (hasRepeats && !hasProxy) columns.writeSerialized(rows);
    else columns.write(rows, 0);
    return new Uint8Array(writer.bytes());
  });
}

const plainTuples = new WeakSet<readonly unknown[]>();

/**
 * Declares that all rows of this list are arrays of which only the items matter. The codec then does not look for holes
 * and named properties, which takes longer than encoding a pair. Returns the list.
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

/** Appends a block. Start at an aligned position. */
export function writeRows(writer: ByteWriter, rows: readonly unknown[], form: BlockForm): void {
  writer.u32(rows.length);
  const columns = new ColumnWriter(writer, form);
  if (plainTuples.has(rows) && areTuples(rows)) columns.writeTuples(rows, 0);
  else columns.write(rows, 0);
}

/**
 * The inverse of {@link encodeRows}.
 * @internal
 */
export function decodeRows(bytes: Uint8Array): unknown[] {
  return readRows(createByteReader(bytes, { isBorrowed: false }));
}

/** The inverse of {@link writeRows}. */
export function readRows(reader: ByteReader): unknown[] {
  const rows = readValues(reader, reader.u32());
  const isSealed = rows.length === 1 && valueClassNameOf(rows[0]) === sealedName;
  return isSealed ? decodeRows((rows[0] as { readonly bytes: Uint8Array }).bytes) : rows;
}

const sealedName = "sealed rows";

/** Returns one row that {@link readRows} turns into these rows. So a master can encode them without their classes. */
export function sealRows(rows: readonly unknown[]): unknown[] {
  const sealed = [{ bytes: encodeRows(rows) }];
  restoreClasses(new Map([[sealedName, sealed]]));
  return sealed;
}
