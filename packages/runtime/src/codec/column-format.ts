/**
 * A block is its number of rows (u32) and one column. A column is a tag (u8) and the data that the writer for this tag
 * defines, which may include other columns. Integers are little-endian. Typed arrays are aligned to 8 bytes from the
 * start of the block.
 */
export const tags = {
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
  // Only the form `extended` has the following tags.
  date: 14,
  typedArray: 15,
  list: 16,
  variants: 17,
  dictionary: 18,
  instances: 19,
  // All forms have this tag, but only if the program registers classes.
  serializedPacked: 20,
  // All forms have this tag. It precedes a column of records that have no prototype.
  withoutPrototype: 21,
  // Only the form `extended` has this tag. It precedes the name of a value class, and the keys and columns of its
  // objects.
  valueInstances: 22,
} as const;

/**
 * - `portable`: the form of object files and of the results of clusters, which may be stored.
 * - `extended`: it has more kinds of columns, and never outlives its executor.
 */
export type BlockForm = "portable" | "extended";

export const tupleLengthMax = 32;
export const recordKeysMax = 256;
/** Deeper values go to V8's serializer, so that this recursion cannot overflow the stack. */
export const columnDepthMax = 8;

interface TypedArrayClass {
  readonly prototype: object;
  readonly BYTES_PER_ELEMENT: number;
  new (buffer: ArrayBufferLike, byteOffset: number, length: number): NodeJS.TypedArray;
}

/** A column of typed arrays has the position of their class in this list. */
export const typedArrayClasses: readonly TypedArrayClass[] = [
  Float64Array,
  Float32Array,
  Int32Array,
  Uint32Array,
  Int16Array,
  Uint16Array,
  Int8Array,
  Uint8Array,
  Uint8ClampedArray,
  BigInt64Array,
  BigUint64Array,
];
