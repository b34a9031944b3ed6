// Turns plain data into numbers and text. Those pass between threads about three times as fast as the objects
// themselves, and fit into shared memory. Unlike the columns of rows, they keep shared objects and cycles, as V8's
// serializer does.
import { types } from "node:util";
import { packDate, unpackDate } from "@tutti/stdx";
import { bufferKind, bytesOfText, createView, textOfBytes, viewKindOf } from "./flat-bytes.ts";

/** A tag and an operand for each value, and the strings joined into parts. */
export type FlatValue = readonly [numbers: ArrayLike<number>, ...texts: string[]];

const tags = {
  undefined: 0,
  null: 1,
  boolean: 2,
  number: 3,
  string: 4,
  array: 5,
  date: 6,
  earlier: 7,
  newShape: 8,
  record: 9,
  flattened: 10,
  items: 11,
  bigint: 12,
  bytes: 13,
  view: 14,
} as const;

/** A string that is cut from a part keeps that part alive. */
const partUnitsMax = 4096;

/** Deeper values go to V8's serializer, so that this recursion cannot overflow the stack. */
const depthMax = 100;

/** A typed array takes longer to create than this many numbers take to clone. */
const listedCountMax = 256;

/** The memory that the next writer of this thread uses. A larger one is freed after its use. */
let spare: Float64Array | undefined;
const spareCountMax = 1024 * 1024;

/**
 * A value that is flat already. Within another value, it is read as the value itself, and shares no object with the
 * rest.
 */
export class Flattened {
  readonly flat: FlatValue;

  constructor(flat: FlatValue) {
    this.flat = flat;
  }
}

/**
 * Returns undefined for more than `countMax` values, and for a value with anything but primitives, dates, small buffers
 * and their views, dense arrays and plain objects. Others pass `checkTravels`.
 */
export function flatten(value: unknown, countMax: number = Infinity, shapes?: WrittenShapes): FlatValue | undefined {
  const writer = new FlatWriter(shapes);
  return writer.writeApart(value, countMax) ? writer.finish() : writer.release();
}

/** Like {@link flatten}, but it also returns undefined if `accepts` rejects an object. That precedes any read of it. */
export function flattenIf(value: unknown, countMax: number, accepts: (part: object) => boolean): FlatValue | undefined {
  const writer = new FlatWriter();
  writer.accepts = accepts;
  return writer.writeApart(value, countMax) ? writer.finish() : writer.release();
}

/** Flattens a list item by item. The items share their shapes, but no objects. {@link unflatten} returns an array. */
export class FlatItems {
  readonly #writer = new FlatWriter(undefined, tags.items);
  #count = 0;

  /** The size of the numbers and the text. */
  get byteCount(): number {
    return this.#writer.byteCount;
  }

  /** Returns false if {@link flatten} would return undefined. The list then takes no further item. */
  add(item: unknown, countMax: number): boolean {
    const isFlat = this.#writer.writeApart(item, countMax);
    if (isFlat) this.#count += 1;
    return isFlat;
  }

  finish(): FlatValue {
    this.#writer.numbers[1] = this.#count;
    const flat = this.#writer.finish();
    // V8 keeps a joined string as a tree until something reads it. For short strings, the tree is the larger form.
    if (this.byteCount < 24 * flat[0].length)
      for (let part = 1; part < flat.length; part += 1) Buffer.byteLength(flat[part] as string);
    return flat;
  }

  discard(): void {
    this.#writer.release();
  }
}

/** The keys of records. A value has their `text` once, however many records have them. */
interface Shape {
  readonly keys: readonly string[];
  readonly text: string;
}

interface Pattern {
  readonly keys: readonly string[];
  /** True once a record has had this shape. Most shapes of dictionaries occur only once. */
  isUsed: boolean;
  /** It has the keys, and gives the further records of the shape their hidden class. */
  empty: object | undefined;
}

/**
 * The shapes of a value, or of a series of values. Their reader must get all of them in order, with the same
 * {@link ReadShapes}. A series ends with the first value that is not flat.
 */
export class WrittenShapes {
  readonly list: Shape[] = [];
  /** The number of the latest shape for each first key, once the shapes are many. */
  ids: Map<string | undefined, number> | undefined;
}

export type ReadShapes = Pattern[];

/** Small values often have the shapes of earlier ones, so a thread keeps this many, unless their text is long. */
const keptShapesMax = 1_000;
const keptShapeUnitsMax = 1_000;

/** The latest shape that was written, for each first key. */
const writtenShapes = new Map<string | undefined, Shape>();

/** By the text of their shapes. */
const patterns = new Map<string, Pattern>();

function keep<Key, Value>(kept: Map<Key, Value>, [key, value]: readonly [Key, Value], text: string): Value {
  if (kept.size >= keptShapesMax) kept.clear();
  if (text.length <= keptShapeUnitsMax) kept.set(key, value);
  return value;
}

/** Up to this many objects or shapes, a search in a list is faster than the creation of a Set or Map. */
const searchedMax = 8;

class FlatWriter {
  numbers: Float64Array;
  accepts: ((part: object) => boolean) | undefined;
  #count = 0;
  readonly #texts: string[] = [];
  #text = "";
  #unitCount = 0;
  /** The first objects, and all objects once they are more. */
  #firstSeen: object[] = [];
  #seen: Set<object> | undefined;
  /** Positions in `#seen`. They are listed only if an object occurs twice, because a Map takes twice the time. */
  #ids: Map<object, number> | undefined;
  readonly #shapes: WrittenShapes;
  /** Number of further parts that the value may have. */
  #partsLeft = 0;

  constructor(shapes: WrittenShapes = new WrittenShapes(), firstTag?: number) {
    this.numbers = spare ?? new Float64Array(1024);
    // A getter may flatten another value meanwhile.
    spare = undefined;
    this.#shapes = shapes;
    if (firstTag !== undefined) this.#put(firstTag, 0);
  }

  get byteCount(): number {
    return 8 * this.#count + this.#unitCount;
  }

  /** Writes a value that shares no object with the earlier ones. Leaves nothing of it if it is not flat or throws. */
  writeApart(value: unknown, countMax: number): boolean {
    const count = this.#count;
    const partCount = this.#texts.length;
    const text = this.#text;
    if (this.#firstSeen.length > 0) this.#firstSeen = [];
    this.#seen = this.#ids = undefined;
    this.#partsLeft = countMax - 1;
    let isFlat = false;
    try {
      isFlat = this.write(value, 0);
    } finally {
      if (!isFlat) [this.#count, this.#texts.length, this.#text] = [count, partCount, text];
    }
    return isFlat;
  }

  write(value: unknown, depth: number): boolean {
    if (typeof value === "number") return this.#put(tags.number, value);
    if (typeof value === "string") return this.#writeString(value);
    if (typeof value === "boolean") return this.#put(tags.boolean, value ? 1 : 0);
    if (value === undefined || value === null) return this.#put(value === null ? tags.null : tags.undefined, 0);
    if (typeof value === "bigint") return this.#writeString(value.toString(), tags.bigint);
    return typeof value === "object" && depth < depthMax && this.#writeObject(value, depth + 1);
  }

  /** Leaves the memory to the next writer. */
  release(): undefined {
    if (this.numbers.length <= spareCountMax) spare = this.numbers;
  }

  finish(): FlatValue {
    this.release();
    if (this.#count > listedCountMax) return [this.numbers.slice(0, this.#count), ...this.#texts, this.#text];
    // `push` would reserve twice the memory, and each waiting call holds such a list.
    const numbers = new Array<number>(this.#count);
    for (let index = 0; index < this.#count; index += 1) numbers[index] = this.numbers[index]!;
    return this.#texts.length === 0 ? [numbers, this.#text] : [numbers, ...this.#texts, this.#text];
  }

  #put(tag: number, operand: number): true {
    if (this.#count === this.numbers.length) this.#grow(2);
    this.numbers[this.#count++] = tag;
    this.numbers[this.#count++] = operand;
    return true;
  }

  #grow(neededCount: number): void {
    const grown = new Float64Array(2 * (this.#count + neededCount));
    grown.set(this.numbers);
    this.numbers = grown;
  }

  #writeString(value: string, tag: number = tags.string): true {
    this.#appendText(value);
    return this.#put(tag, value.length);
  }

  #writeFlattened(flat: FlatValue): true {
    const numbers = flat[0];
    this.#put(tags.flattened, 0);
    if (this.#count + numbers.length > this.numbers.length) this.#grow(numbers.length);
    this.numbers.set(numbers, this.#count);
    this.#count += numbers.length;
    for (let part = 1; part < flat.length; part += 1) this.#appendText(flat[part] as string);
    return true;
  }

  #appendText(value: string): void {
    if (this.#text.length + value.length > partUnitsMax && this.#text !== "" && value !== "") {
      this.#texts.push(this.#text);
      this.#text = "";
    }
    this.#text += value;
    this.#unitCount += value.length;
  }

  #writeObject(value: object, depth: number): boolean {
    if (value instanceof Flattened) return this.#writeFlattened(value.flat);
    const earlier = this.#see(value);
    if (earlier >= 0) return this.#put(tags.earlier, earlier);
    if (types.isProxy(value) || Object.getOwnPropertySymbols(value).length > 0) return false;
    if (this.accepts?.(value) === false) return false;
    const prototype: unknown = Object.getPrototypeOf(value);
    if (Array.isArray(value)) return prototype === Array.prototype && this.#writeArray(value, depth);
    if (prototype === Object.prototype) return this.#writeRecord(value as Readonly<Record<string, unknown>>, depth);
    if (ArrayBuffer.isView(value)) return this.#writeView(value as NodeJS.TypedArray, depth);
    if (types.isArrayBuffer(value)) return this.#writeBytes(value, 0, value.byteLength);
    const isDate = prototype === Date.prototype && types.isDate(value) && Object.keys(value).length === 0;
    return isDate && this.#put(tags.date, packDate(value));
  }

  #writeView(view: NodeJS.TypedArray, depth: number): boolean {
    const kind = viewKindOf(view);
    if (kind < 0) return false;
    const { buffer, byteOffset, byteLength, length } = view;
    // The rest of such a buffer is mostly a pool of other Buffers.
    const isPart = kind === bufferKind && byteLength < buffer.byteLength;
    this.#put(tags.view, kind);
    this.#put(isPart ? 0 : byteOffset, length);
    if (!isPart) return this.write(buffer, depth);
    // The reader counts a buffer for it.
    this.#see({});
    return this.#writeBytes(buffer, byteOffset, byteLength);
  }

  #writeBytes(buffer: ArrayBufferLike, byteOffset: number, byteLength: number): boolean {
    const text = (this.#partsLeft -= byteLength / 8) < 0 ? undefined : textOfBytes(buffer, byteOffset, byteLength);
    return text !== undefined && this.#writeString(text, tags.bytes);
  }

  /** Returns the position of an object that has occurred before, or else -1. */
  #see(value: object): number {
    const first = this.#firstSeen;
    if (first.length < searchedMax) {
      const position = first.indexOf(value);
      if (position < 0) first.push(value);
      return position;
    }
    const seen = (this.#seen ??= new Set(first));
    if (seen.size === seen.add(value).size)
      return (this.#ids ??= new Map(Array.from(seen, (one, id) => [one, id]))).get(value)!;
    this.#ids?.set(value, seen.size - 1);
    return -1;
  }

  #writeArray(items: readonly unknown[], depth: number): boolean {
    if ((this.#partsLeft -= items.length) < 0) return false;
    // The counts differ if the array has either holes or named properties. The loop finds one that has both.
    if (Object.values(items).length !== items.length) return false;
    this.#put(tags.array, items.length);
    for (let index = 0; index < items.length; index += 1) {
      const item = items[index];
      if ((item === undefined && !(index in items)) || !this.write(item, depth)) return false;
    }
    return true;
  }

  #writeRecord(record: Readonly<Record<string, unknown>>, depth: number): boolean {
    const keys = Object.keys(record);
    if ((this.#partsLeft -= keys.length) < 0) return false;
    const { list: shapes, ids } = this.#shapes;
    const id = ids?.get(keys[0]) ?? (ids ? -1 : lastShapeWith(keys[0], shapes));
    if (id >= 0 && areSame(shapes[id]!.keys, keys)) this.#put(tags.record, id);
    else {
      const shape = shapeOf(keys);
      if (shape === undefined) return false;
      if (shapes.push(shape) > searchedMax) this.#shapes.ids ??= new Map(shapes.map((one, at) => [one.keys[0], at]));
      this.#shapes.ids?.set(keys[0], shapes.length - 1);
      this.#appendText(shape.text);
      this.#put(tags.newShape, shape.text.length);
    }
    for (const key of keys) if (!this.write(record[key], depth)) return false;
    return true;
  }
}

function lastShapeWith(firstKey: string | undefined, shapes: readonly Shape[]): number {
  let id = shapes.length - 1;
  while (id >= 0 && shapes[id]!.keys[0] !== firstKey) id -= 1;
  return id;
}

/** undefined: the reader could not assign the keys, because that would run the setter of `__proto__`. */
function shapeOf(keys: readonly string[]): Shape | undefined {
  const known = writtenShapes.get(keys[0]);
  if (known !== undefined && areSame(known.keys, keys)) return known;
  const text = JSON.stringify(keys);
  return keys.includes("__proto__") ? undefined : keep(writtenShapes, [keys[0], { keys, text }], text);
}

function patternOf(text: string): Pattern {
  const known = patterns.get(text);
  if (known !== undefined) return known;
  return keep(patterns, [text, { keys: JSON.parse(text) as string[], isUsed: false, empty: undefined }], text);
}

function startRecord(pattern: Pattern): Record<string, unknown> {
  if (pattern.isUsed) return { ...(pattern.empty ??= Object.fromEntries(pattern.keys.map((key) => [key, undefined]))) };
  pattern.isUsed = true;
  return {};
}

function areSame(left: readonly string[], right: readonly string[]): boolean {
  for (let index = 0; index < left.length; index += 1) if (left[index] !== right[index]) return false;
  return left.length === right.length;
}

/** The inverse of {@link flatten}. */
export function unflatten(flat: FlatValue, shapes: ReadShapes = []): unknown {
  return new FlatReader(flat, shapes).read();
}

class FlatReader {
  readonly #flat: FlatValue;
  readonly #numbers: ArrayLike<number>;
  #objects: object[] = [];
  #shapes: ReadShapes;
  #position = 0;
  #part = 1;
  #offset = 0;

  constructor(flat: FlatValue, shapes: ReadShapes) {
    this.#flat = flat;
    this.#shapes = shapes;
    this.#numbers = flat[0];
  }

  read(): unknown {
    const tag = this.#numbers[this.#position++]!;
    const operand = this.#numbers[this.#position++]!;
    switch (tag | 0) {
      case tags.undefined:
        return undefined;
      case tags.null:
        return null;
      case tags.boolean:
        return operand === 1;
      case tags.number:
        // An integer from a Float64Array is boxed, which slows down the code that gets it.
        return Object.is(operand | 0, operand) ? operand | 0 : operand;
      case tags.string:
        return this.#readString(operand | 0);
      case tags.array: {
        const items = this.#add(new Array<unknown>(operand));
        for (let index = 0; index < operand; index += 1) items[index] = this.read();
        return items;
      }
      case tags.date:
        return this.#add(unpackDate(operand));
      case tags.earlier:
        return this.#objects[operand];
      case tags.flattened:
        return this.#readApart();
      case tags.bytes:
        return this.#add(bytesOfText(this.#readString(operand | 0)));
      case tags.view:
        return this.#readView(operand | 0);
      case tags.items:
        return this.#readItems(operand);
      case tags.bigint:
        return BigInt(this.#readString(operand | 0));
      case tags.newShape:
        return this.#readRecord(this.#shapes[this.#shapes.push(patternOf(this.#readString(operand | 0))) - 1]!);
      default:
        return this.#readRecord(this.#shapes[operand]!);
    }
  }

  /** Reads a value that counts its objects and shapes from 0. */
  #readApart(): unknown {
    const objects = this.#objects;
    const shapes = this.#shapes;
    this.#objects = [];
    this.#shapes = [];
    const value = this.read();
    this.#objects = objects;
    this.#shapes = shapes;
    return value;
  }

  #readView(kind: number): object {
    const range = [this.#numbers[this.#position++]!, this.#numbers[this.#position++]!] as const;
    // A view has its number before its buffer.
    const id = this.#objects.push(range) - 1;
    return (this.#objects[id] = createView(kind, this.read() as ArrayBuffer, range));
  }

  /** Reads values that each count their objects from 0. */
  #readItems(count: number): unknown[] {
    const items = new Array<unknown>(count);
    for (let index = 0; index < count; index += 1) {
      if (this.#objects.length > 0) this.#objects = [];
      items[index] = this.read();
    }
    return items;
  }

  #add<T extends object>(object: T): T {
    this.#objects.push(object);
    return object;
  }

  #readRecord(pattern: Pattern): object {
    const record = this.#add(startRecord(pattern));
    for (const key of pattern.keys) record[key] = this.read();
    return record;
  }

  #readString(length: number): string {
    if (this.#offset + length > (this.#flat[this.#part] as string).length) {
      this.#part += 1;
      this.#offset = 0;
    }
    return (this.#flat[this.#part] as string).slice(this.#offset, (this.#offset += length));
  }
}
