import { types } from "node:util";
import { serialize } from "node:v8";
import { packDate } from "@tutti/stdx";
import type { ByteWriter } from "./byte-buffer.ts";
import { columnDepthMax, recordKeysMax, tags, typedArrayClasses, type BlockForm } from "./column-format.ts";
import {
  arePlainLists,
  areTuples,
  commonKindOf,
  hasKeys,
  hasSymbolKeys,
  isPlainDate,
  splitVariants,
  type List,
} from "./column-shapes.ts";
import { packClasses } from "./pack-classes.ts";
import { registeredClassOf, stateOfInstance } from "./registered-classes.ts";
import { writeBigints, writeBooleans, writeDictionary, writeNumbers, writeStrings } from "./scalar-columns.ts";
import { checkTravels } from "./serialized-values.ts";
import { valueClassNameOf, type ValueInstances } from "./value-classes.ts";
import { walkValue } from "./value-kinds.ts";

/** The serializer takes less time for fewer values than their columns do. */
const irregularValuesMin = 8;

/**
 * Writes the columns of one block.
 *
 * A column is regular if its values are scalars of one type, tuples of one length, or records with the same keys. The
 * portable form gives any other column to V8's serializer, which keeps the identity of the objects within it. The
 * extended form takes such a column apart, too, but only if no object occurs twice in it. So both give the same values.
 */
export class ColumnWriter {
  readonly #writer: ByteWriter;
  readonly #form: BlockForm;
  /** The objects within the outermost irregular column. undefined: none is being written. */
  #seen: Set<unknown> | undefined;
  #hasRepeats: boolean = false;

  constructor(writer: ByteWriter, form: BlockForm) {
    this.#writer = writer;
    this.#form = form;
  }

  write(values: List, depth: number): void {
    const writer = this.#writer;
    if (values.length === 0 || this.#hasRepeats) return writer.u8(tags.empty);
    switch (commonKindOf(values)) {
      case "undefined":
        return writer.u8(tags.undefined);
      case "null":
        return writer.u8(tags.null);
      case "number":
        return writeNumbers(writer, values as readonly number[]);
      case "string":
        if (this.#form === "extended" && writeDictionary(writer, values as readonly string[])) return;
        return writeStrings(writer, values as readonly string[]);
      case "boolean":
        return writeBooleans(writer, values as readonly boolean[]);
      case "bigint":
        return writeBigints(writer, values as readonly bigint[]);
      case "object":
        if (this.#writeRegular(values, depth)) return;
        return this.#writeIrregular(values, depth);
      case "mixed":
        return this.#writeIrregular(values, depth);
    }
  }

  writeTuples(tuples: readonly List[], depth: number): void {
    const { length } = tuples[0]!;
    this.#writer.u8(tags.tuple);
    this.#writer.u8(length);
    for (let item = 0; item < length; item += 1) this.write(columnOf(tuples, item), depth + 1);
  }

  writeSerialized(given: List): void {
    const { value: values, classes } = packClasses(given);
    const instances: ValueInstances = new Map();
    const dictionaries: object[] = [];
    const onDictionary = (one: object): void => void dictionaries.push(one);
    checkTravels(values, { isSerialized: false, instances, onDictionary });
    // The serializer keeps identity within one message, so the reader finds the instances without a search.
    const tag = classes === undefined ? tags.serializedWithClasses : tags.serializedPacked;
    if (dictionaries.length > 0) this.#writeMessage(tag, [values, instances, classes, dictionaries]);
    else if (classes !== undefined) this.#writeMessage(tag, [values, instances, classes]);
    else if (instances.size > 0) this.#writeMessage(tag, [values, instances]);
    else this.#writeMessage(tags.serialized, values);
  }

  #writeMessage(tag: number, message: unknown): void {
    const bytes = serialize(message);
    this.#writer.u8(tag);
    this.#writer.u32(bytes.length);
    this.#writer.raw(bytes);
  }

  /** Returns false, and writes nothing, if the objects have no common shape. */
  #writeRegular(values: List, depth: number): boolean {
    if (this.#seen === undefined && isShared(values)) {
      writeShared(this.#writer, values);
      return true;
    }
    if (depth >= columnDepthMax) return false;
    if (!areTuples(values)) return this.#writeRecords(values, depth);
    if (!arePlainLists(values) || (this.#seen !== undefined && values.some(hasSymbolKeys))) return false;
    if (this.#areNew(values)) this.writeTuples(values, depth);
    return true;
  }

  /** `className`: that of the first value, if it has a value class. undefined: only plain records are written. */
  #writeRecords(values: List, depth: number, className?: string): boolean {
    const own = Object.getPrototypeOf(values[0]) as object | null;
    const prototype = own === null || className !== undefined ? own : Object.prototype;
    if (!isRecord(values[0], prototype)) return false;
    const keys = Object.keys(values[0]);
    if (keys.length === 0 || keys.length > recordKeysMax || keys.includes("__proto__")) return false;
    const columns = keys.map(() => new Array<unknown>(values.length));
    for (let row = 0; row < values.length; row += 1) {
      const record = values[row];
      if (!isRecord(record, prototype) || !hasKeys(record, keys)) return false;
      for (let column = 0; column < keys.length; column += 1) {
        (columns[column] as unknown[])[row] = record[keys[column] as string];
      }
    }
    if (!this.#areNew(values)) return true;
    if (prototype === null) this.#writer.u8(tags.withoutPrototype);
    this.#writer.u8(className === undefined ? tags.record : tags.valueInstances);
    if (className !== undefined) writeStrings(this.#writer, [className]);
    this.#writer.u32(keys.length);
    writeStrings(this.#writer, keys);
    for (const column of columns) this.write(column, depth + 1);
    return true;
  }

  #writeIrregular(values: List, depth: number): void {
    const mayTakeApart = this.#form === "extended" && depth < columnDepthMax && values.length >= irregularValuesMin;
    if (this.#seen !== undefined) {
      if (mayTakeApart && this.#takeApart(values, depth)) return;
      walkValue(values, () => !this.#hasRepeats, { seen: this.#seen, onRepeat: () => (this.#hasRepeats = true) });
      if (this.#hasRepeats) return;
    } else if (mayTakeApart) {
      const start = this.#writer.length;
      this.#seen = new Set();
      const isWritten = this.#takeApart(values, depth) && !this.#hasRepeats;
      this.#seen = undefined;
      this.#hasRepeats = false;
      if (isWritten) return;
      this.#writer.rewind(start);
    }
    this.writeSerialized(values);
  }

  /** Returns false, and writes nothing, if no extended column fits the values. */
  #takeApart(values: List, depth: number): boolean {
    const writer = this.#writer;
    const variants = splitVariants(values);
    if (variants !== undefined) {
      writer.u8(tags.variants);
      writer.raw(variants.choices);
      writer.u8(variants.columns.length);
      for (const column of variants.columns) {
        writer.u32(column.length);
        this.write(column, depth);
      }
    } else if (commonKindOf(values) !== "object") return false;
    else if (areInstances(values)) {
      if (this.#areNew(values)) this.#writeInstances(values, depth);
    } else if (values.every(isPlainDate)) {
      if (this.#areNew(values)) writeDates(writer, values);
    } else if (areTypedArrays(values)) {
      if (this.#areNew(values)) writeTypedArrays(writer, values);
    } else if (values.every(Array.isArray)) {
      // This test comes first, because the others would read a long list for each row that shares it.
      if (new Set(values).size < values.length || !arePlainLists(values) || values.some(hasSymbolKeys)) return false;
      if (this.#areNew(values)) this.#writeLists(values, depth);
    } else {
      const className = valueClassNameOf(values[0]);
      return className !== undefined && this.#writeRecords(values, depth, className);
    }
    return true;
  }

  #writeInstances(instances: readonly object[], depth: number): void {
    this.#writer.u8(tags.instances);
    writeStrings(this.#writer, [registeredClassOf(instances[0]!)!.name]);
    this.write(instances.map(stateOfInstance), depth);
  }

  /** Writes the lengths, and one column with the items of all lists. */
  #writeLists(lists: readonly List[], depth: number): void {
    this.#writer.u8(tags.list);
    const itemCount = writeLengths(this.#writer, lists);
    if (!writeFloatItems(this.#writer, lists, itemCount)) this.write(itemsOf(lists), depth + 1);
  }

  /** Notes the objects of a column. False if an irregular column has one twice; the rest of its bytes is then void. */
  #areNew(objects: List): boolean {
    const seen = this.#seen;
    if (seen === undefined) return true;
    const size = seen.size + objects.length;
    for (let row = 0; row < objects.length; row += 1) seen.add(objects[row]);
    this.#hasRepeats ||= seen.size < size;
    return !this.#hasRepeats;
  }
}

function isRecord(value: unknown, prototype: object | null): value is Readonly<Record<string, unknown>> {
  return Object.getPrototypeOf(value) === prototype && !hasSymbolKeys(value);
}

function columnOf(tuples: readonly List[], item: number): unknown[] {
  const column = new Array<unknown>(tuples.length);
  for (let row = 0; row < tuples.length; row += 1) column[row] = (tuples[row] as List)[item];
  return column;
}

function itemsOf(lists: readonly List[]): unknown[] {
  const items: unknown[] = [];
  for (const list of lists) for (let index = 0; index < list.length; index += 1) items.push(list[index]);
  return items;
}

/**
 * Writes vectors of fractions without a list of all their items, which would box each. False: they have other items.
 */
function writeFloatItems(writer: ByteWriter, lists: readonly List[], itemCount: number): boolean {
  if (!lists[0]!.some((item) => typeof item === "number" && !Number.isInteger(item))) return false;
  const start = writer.length;
  writer.u8(tags.float64);
  const floats = writer.aligned(Float64Array, itemCount);
  let offset = 0;
  for (const list of lists) {
    if (commonKindOf(list) !== "number" && list.length > 0) {
      writer.rewind(start);
      return false;
    }
    floats.set(list as readonly number[], offset);
    offset += list.length;
  }
  return true;
}

/** Returns the sum of the lengths. */
function writeLengths(writer: ByteWriter, lists: readonly ArrayLike<unknown>[]): number {
  const lengths = lists.map(({ length }) => length);
  writer.aligned(Uint32Array, lists.length).set(lengths);
  return lengths.reduce((sum, length) => sum + length, 0);
}

function writeDates(writer: ByteWriter, dates: readonly Date[]): void {
  writer.u8(tags.date);
  const times = writer.aligned(Float64Array, dates.length);
  for (let row = 0; row < dates.length; row += 1) times[row] = packDate(dates[row]!);
}

/** True for objects of one registered class. */
function areInstances(objects: List): objects is readonly object[] {
  const registered = registeredClassOf(objects[0] as object);
  return registered !== undefined && objects.every((one) => registeredClassOf(one as object) === registered);
}

function typeIndexOf(value: unknown): number {
  return typedArrayClasses.findIndex(({ prototype }) => prototype === Object.getPrototypeOf(value));
}

function areTypedArrays(values: List): values is readonly NodeJS.TypedArray[] {
  const prototype = typedArrayClasses[typeIndexOf(values[0])]?.prototype;
  return values.every(
    (one) => Object.getPrototypeOf(one) === prototype && types.isTypedArray(one) && !hasSymbolKeys(one),
  );
}

function writeTypedArrays(writer: ByteWriter, arrays: readonly NodeJS.TypedArray[]): void {
  const typeIndex = typeIndexOf(arrays[0]);
  writer.u8(tags.typedArray);
  writer.u8(typeIndex);
  const items = writer.aligned(typedArrayClasses[typeIndex]!, writeLengths(writer, arrays));
  let offset = 0;
  for (const array of arrays) {
    items.set(array as never, offset);
    offset += array.length;
  }
}

function isShared(values: readonly unknown[]): values is readonly Float64Array[] {
  return values.every((value) => value instanceof Float64Array && value.buffer instanceof SharedArrayBuffer);
}

function writeShared(writer: ByteWriter, values: readonly Float64Array[]): void {
  writer.u8(tags.shared);
  writeLengths(writer, values);
  for (const value of values) writer.aligned(Float64Array, value.length).set(value);
}
