import { types } from "node:util";
import { stateOfInstance } from "@tutti/runtime/internal";

/** A row, or an object within one. */
export type RowPart = object;

/** The sample must be large enough to include some long rows among many short ones. */
export const sampledRows = 64;
/** Number of items that stand for a longer collection within a row. */
const sampledItems = 16;
/** These bound the time for a row that reaches a large graph of objects. */
const depthMax = 16;
const visitsMax = 4096;

/**
 * The codec writes tuples and records within these limits for each row. It writes other objects once for all rows that
 * share them.
 */
const repeated = { itemsMax: 32, namesMax: 256, depthMax: 8 } as const;

/** An object takes about 64 bytes of the heap, and a budget leaves room for eight times its bytes. */
const objectBytes = 8;

/**
 * Estimates the size of rows from a sample, in the unit of a task's budget. That is their encoded size, unless they
 * consist of so many small objects that the heap would fill first. It accepts rows that cannot be encoded, and calls no
 * getters. `counted` has the shared objects of earlier estimates, and gets the new ones.
 */
export function rowBytes(rows: readonly unknown[], counted?: WeakSet<RowPart>): number {
  return measureRows(rows, counted).bytes;
}

/** Like {@link rowBytes}. It also tells whether the sampled rows share an object that the codec writes only once. */
export function measureRows(
  rows: readonly unknown[],
  counted: WeakSet<RowPart> = new WeakSet(),
): { readonly bytes: number; readonly sharesObjects: boolean } {
  const count = Math.min(rows.length, sampledRows);
  const step = rows.length / count;
  const sizes = new RowSizes(counted);
  for (let index = 0; index < count; index += 1) sizes.addRow(rows[Math.floor(index * step)], step);
  return { bytes: Math.max(sizes.dataBytes, sizes.objectCount * objectBytes), sharesObjects: sizes.sharesObjects };
}

/** Adds up sampled values. The weight of a value is the number of values for which it stands. */
class RowSizes {
  dataBytes: number = 0;
  objectCount: number = 0;
  sharesObjects: boolean = false;
  readonly #counted: WeakSet<RowPart>;
  #depth: number = 0;
  #visitsLeft: number = 0;

  constructor(counted: WeakSet<RowPart>) {
    this.#counted = counted;
  }

  addRow(row: unknown, weight: number): void {
    this.#visitsLeft = visitsMax;
    this.#add(row, weight);
  }

  #add(value: unknown, weight: number): void {
    this.#visitsLeft -= 1;
    if (typeof value !== "object" || value === null) {
      this.dataBytes += weight * primitiveBytes(value);
      return;
    }
    this.objectCount += weight;
    const isShared = this.#counted.has(value);
    this.sharesObjects ||= isShared;
    if (this.#visitsLeft < 0 || this.#depth === depthMax || isShared) return;
    if (this.#depth >= repeated.depthMax) this.#counted.add(value);
    this.#depth += 1;
    this.#addParts(value, weight);
    this.#depth -= 1;
  }

  #addParts(value: object, weight: number): void {
    if (Array.isArray(value)) {
      if (value.length <= repeated.itemsMax) for (const item of value) this.#add(item, weight);
      else this.#addSample(value, weight);
    } else if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) {
      this.#counted.add(value);
      this.dataBytes += weight * value.byteLength;
    } else if (types.isProxy(value)) return;
    else if (types.isMap(value) || types.isSet(value)) this.#addCollection(value, weight);
    else this.#addRecord(stateOfInstance(value) ?? value, weight);
  }

  #addSample(items: readonly unknown[], weight: number): void {
    this.#counted.add(items);
    const step = items.length / sampledItems;
    for (let index = 0; index < sampledItems; index += 1) this.#add(items[Math.floor(index * step)], weight * step);
  }

  #addCollection(items: ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>, weight: number): void {
    this.#counted.add(items);
    const count = Math.min(items.size, sampledItems);
    const iterator = items[Symbol.iterator]();
    for (let index = 0; index < count; index += 1) this.#add(iterator.next().value, (weight * items.size) / count);
  }

  #addRecord(record: object, weight: number): void {
    const names = Object.keys(record);
    const isDictionary = names.length > repeated.namesMax;
    if (isDictionary) {
      this.#counted.add(record);
      this.#addSample(names, weight);
    }
    const sampled = isDictionary ? names.slice(0, sampledItems) : names;
    for (const name of sampled)
      this.#add(Object.getOwnPropertyDescriptor(record, name)?.value, (weight * names.length) / sampled.length);
  }
}

function primitiveBytes(value: unknown): number {
  if (typeof value === "string") return 4 + value.length;
  if (typeof value === "number") return value === (value | 0) ? 4 : 8;
  return typeof value === "bigint" ? 8 : 1;
}
