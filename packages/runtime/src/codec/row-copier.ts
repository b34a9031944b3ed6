import { types } from "node:util";
import { isError, copyDate } from "@tutti/stdx";
import { columnDepthMax, recordKeysMax, tupleLengthMax } from "./column-format.ts";
import { copyNumbers } from "./number-lists.ts";
import {
  buildInstance,
  emptyInstance,
  registeredClassOf,
  stateOfInstance,
  type InstanceState,
} from "./registered-classes.ts";
import { arePlainTuples } from "./rows-codec.ts";
import { emptyRecordLike } from "./value-kinds.ts";

/** Rows are copied this many at a time, so that most copies die young. */
const chunkRows = 2048;

/** A row with more objects may reach the same ones on very many paths. */
const treeObjectsMax = 256;

/** The lists of `cogroup` are at this depth: `[key, [left, right]]`. */
const groupDepthMax = 2;

/**
 * Yields copies of the rows of a block, which a function in this thread may change as it may on another one. Values
 * that cannot be sent to a thread, such as functions, instances of unregistered classes and objects with methods, are
 * not copied. Their `form`:
 *
 * - `pairs`: functions see only their keys and values.
 * - `groups`: the items of their long lists were rows before a shuffle, and are copied as rows.
 * - `new groups`: the same for pairs that the caller has made, so that only their keys and values need copies.
 * @internal
 */
export function* copyRows(
  rows: readonly unknown[],
  form?: "pairs" | "groups" | "new groups",
): Generator<readonly unknown[]> {
  const isUnpacked = form === "pairs" || form === "new groups";
  if (isUnpacked ? areFlatPairs(rows) : arePrimitives(rows)) return yield rows;
  const copier = new RowCopier({ hasGroups: form === "groups" || form === "new groups" });
  const isPlain = isUnpacked || arePlainTuples(rows);
  const copyOf = (row: unknown): unknown => (isObject(row) ? copier.copyRow(row, isPlain) : row);
  for (let first = 0; first < rows.length; first += chunkRows) yield rows.slice(first, first + chunkRows).map(copyOf);
}

/** Plain loops here and below, because callbacks cost more than their work. */
function arePrimitives(rows: readonly unknown[]): boolean {
  for (let index = 0; index < rows.length; index += 1) if (typeof rows[index] === "object") return false;
  return true;
}

function areFlatPairs(rows: readonly unknown[]): boolean {
  for (let index = 0; index < rows.length; index += 1) {
    const pair = rows[index];
    if (!Array.isArray(pair) || isObject(pair[0]) || isObject(pair[1])) return false;
  }
  return true;
}

/**
 * Returns a copier for the arguments of a call, which keeps the buffers that the call moves. As in `structuredClone`,
 * getters become values, and views of one buffer stay so.
 */
export function argumentCopier(moved: readonly unknown[], reuse?: CopyRules["reuse"]): RowCopier {
  const start: StartCopy = (value, copyOf) => {
    if (moved.includes(ArrayBuffer.isView(value) ? value.buffer : value)) return undefined;
    if (isError(value) || types.isRegExp(value))
      return Object.keys(value).length > 0 ? undefined : structuredClone(value);
    if (!ArrayBuffer.isView(value) || Buffer.isBuffer(value) || !types.isArrayBuffer(value.buffer))
      return startCopy(value);
    return viewLike(value, copyOf(value.buffer) as ArrayBuffer);
  };
  return new RowCopier({ readsGetters: true, dropsHidden: true, start, ...(reuse && { reuse }) });
}

/** Copies the checked arguments of a call, except for the buffers that it moves. */
export function copyArguments(args: readonly unknown[], moved: readonly unknown[] = []): readonly unknown[] {
  if (!args.some(isObject)) return args;
  const copier = argumentCopier(moved);
  return args.map((arg) => copier.copyGraph(arg));
}

export function viewLike(view: ArrayBufferView, buffer: ArrayBuffer): object {
  if (!types.isTypedArray(view)) return new DataView(buffer, view.byteOffset, view.byteLength);
  // The tag names the built-in class, also for an instance of a subclass or of another realm.
  const type = Reflect.get(globalThis, view[Symbol.toStringTag]) as Uint8ArrayConstructor;
  return new type(buffer, view.byteOffset, view.length);
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

/** Returns a copy without the objects inside, which the copier then adds. undefined: the value is not copied. */
type StartCopy = (value: object, copyOf: (part: unknown) => unknown) => object | undefined;

interface CopyRules {
  /** True if a graph gets the present values of getters, as from `structuredClone`. */
  readonly readsGetters?: boolean;
  /** True if a graph loses its symbol keys and non-enumerable properties, as in `structuredClone`. */
  readonly dropsHidden?: boolean;
  /** Starts the copy of each object of a graph that has no registered class. Default: {@link startCopy}. */
  readonly start?: StartCopy;
  /** True if the copy of a list of numbers must be unboxed, even if the list is not. */
  readonly unboxes?: boolean;
  /** True if the items of a long list near the top of a row are rows themselves. */
  readonly hasGroups?: boolean;
  /** Returns a finished copy of an object of a graph. undefined: the copier makes one. */
  readonly reuse?: (value: object) => object | undefined;
}

/**
 * As in the codec, each row gets its own small arrays and records, and the rows of a block share the copy of a larger
 * part.
 */
export class RowCopier {
  readonly #copies: Map<object, object> = new Map();
  /** Negative: the current row is too large or too deep for a tree, and may have a cycle. */
  #objectsLeft: number = 0;
  readonly #readsGetters: boolean;
  readonly #dropsHidden: boolean;
  readonly #start: StartCopy;
  readonly #unboxes: boolean;
  readonly #hasGroups: boolean;
  readonly #reuse: CopyRules["reuse"];

  constructor({
    readsGetters = false,
    dropsHidden = false,
    start = startCopy,
    unboxes = false,
    hasGroups = false,
    reuse,
  }: CopyRules = {}) {
    this.#reuse = reuse;
    this.#dropsHidden = dropsHidden;
    this.#start = start;
    this.#unboxes = unboxes;
    this.#hasGroups = hasGroups;
    this.#readsGetters = readsGetters;
  }

  /** The copies of the objects of graphs, by their originals. */
  get copies(): ReadonlyMap<object, object> {
    return this.#copies;
  }

  /** Makes copies refer to the value itself. */
  keep(value: object): void {
    this.#copies.set(value, value);
  }

  copyRow(row: object, isPlainTuple: boolean, depth: number = 0): unknown {
    this.#objectsLeft = treeObjectsMax;
    const copy = isPlainTuple && Array.isArray(row) ? this.#copyTuple(row, depth) : this.#copyTree(row, depth);
    return this.#objectsLeft < 0 || (this.#copies.size > 0 && this.#copies.has(row)) ? this.copyGraph(row) : copy;
  }

  #copyTree(value: object, depth: number): unknown {
    this.#objectsLeft = depth > columnDepthMax ? -1 : this.#objectsLeft - 1;
    if (this.#objectsLeft < 0 || types.isProxy(value)) return value;
    if (this.#copies.size > 0 && this.#copies.has(value)) return this.#copies.get(value);
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === Object.prototype) return this.#copyRecord(value, depth);
    if (prototype === Date.prototype) return copyDate(value as Date);
    if (prototype !== Array.prototype) return this.copyGraph(value);
    const items = value as unknown[];
    if (items.length <= tupleLengthMax && isDense(items)) return this.#copyTuple(items, depth);
    return this.#hasGroups && depth <= groupDepthMax && isDense(items) ? this.#copyGroup(items) : this.copyGraph(items);
  }

  #copyGroup(group: readonly unknown[]): unknown {
    const copy = group.slice();
    const objectsLeft = this.#objectsLeft;
    this.#copies.set(group, copy);
    for (let index = 0; index < copy.length; index += 1) {
      const item = copy[index];
      if (isObject(item)) copy[index] = this.copyRow(item, false, groupDepthMax + 1);
    }
    this.#objectsLeft = objectsLeft;
    return copy;
  }

  #copyTuple(tuple: readonly unknown[], depth: number): unknown {
    const copy = tuple.slice();
    for (let index = 0; index < copy.length; index += 1) {
      const part = copy[index];
      if (isObject(part)) copy[index] = this.#copyTree(part, depth + 1);
    }
    return copy;
  }

  #copyRecord(record: object, depth: number): unknown {
    const copy: Record<string, unknown> = { ...record };
    let keyCount = 0;
    for (const key in copy) {
      keyCount += 1;
      const part = copy[key];
      if (typeof part === "function") return record;
      if (isObject(part)) copy[key] = this.#copyTree(part, depth + 1);
    }
    return keyCount <= recordKeysMax && keyCount === Object.getOwnPropertyNames(record).length
      ? copy
      : this.copyGraph(record);
  }

  /** Keeps cycles and shared parts. It has no recursion, because a linked list may be deeper than the stack. */
  copyGraph(root: unknown): unknown {
    const unfilled: object[] = [];
    const copyOf = (value: unknown): unknown => {
      if (!isObject(value)) return value;
      if (this.#copies.has(value)) return this.#copies.get(value);
      const reused = this.#reuse?.(value);
      if (reused !== undefined) return reused;
      const numbers = this.#unboxes && Array.isArray(value) ? copyNumbers(value) : undefined;
      if (numbers !== undefined) {
        this.#copies.set(value, numbers);
        return numbers;
      }
      const registered = types.isProxy(value) ? undefined : registeredClassOf(value);
      if (registered?.codec !== undefined) {
        this.#copies.set(value, buildInstance(registered, this.copyGraph(stateOfInstance(value)) as InstanceState));
        return this.#copies.get(value);
      }
      if (registered !== undefined && hasMethod(value)) return value;
      const copy = registered === undefined ? this.#start(value, copyOf) : emptyInstance(registered);
      if (copy === undefined) return value;
      this.#copies.set(value, copy);
      if (!ArrayBuffer.isView(value)) unfilled.push(value);
      return copy;
    };
    const copy = copyOf(root);
    for (let value; (value = unfilled.pop()) !== undefined;)
      fillCopy(this.#copies.get(value)!, value, {
        copyOf,
        readsGetters: this.#readsGetters,
        dropsHidden: this.#dropsHidden,
      });
    return copy;
  }
}

const typedArrayPrototype: unknown = Object.getPrototypeOf(Uint8Array.prototype);

/** The {@link StartCopy} of rows. */
export function startCopy(value: object): object | undefined {
  if (types.isProxy(value)) return undefined;
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype || prototype === null)
    return hasMethod(value) ? undefined : emptyRecordLike(value);
  if (prototype === Array.prototype) return (value as unknown[]).slice();
  if (prototype === Map.prototype) return new Map();
  if (prototype === Set.prototype) return new Set();
  if (prototype === Date.prototype) return copyDate(value as Date);
  if (prototype === ArrayBuffer.prototype)
    return (value as ArrayBuffer).resizable ? structuredClone(value) : (value as ArrayBuffer).slice();
  if (!ArrayBuffer.isView(value) || value.buffer instanceof SharedArrayBuffer) return undefined;
  if (prototype === Buffer.prototype) return Buffer.from(value as Buffer);
  if (prototype === DataView.prototype)
    return new DataView(value.buffer.slice(value.byteOffset, value.byteOffset + value.byteLength));
  return Object.getPrototypeOf(prototype) === typedArrayPrototype ? (value as Uint8Array).slice() : undefined;
}

/** A method may refer to its object by a variable, and so would not see a copy. */
export function hasMethod(record: object): boolean {
  return Object.keys(record).some((key) => typeof Object.getOwnPropertyDescriptor(record, key)?.value === "function");
}

interface Filling {
  readonly copyOf: (part: unknown) => unknown;
  readonly readsGetters: boolean;
  readonly dropsHidden: boolean;
}

/** True for an array without holes and named properties. Their counts may cancel out, so it also looks for holes. */
function isDense(items: readonly unknown[]): boolean {
  if (Object.values(items).length !== items.length) return false;
  for (let index = 0; index < items.length; index += 1)
    if (items[index] === undefined && !(index in items)) return false;
  return true;
}

function fillCopy(copy: object, value: object, { copyOf, readsGetters, dropsHidden }: Filling): void {
  if (Array.isArray(copy) && isDense(value as unknown[])) {
    for (let index = 0; index < copy.length; index += 1) if (isObject(copy[index])) copy[index] = copyOf(copy[index]);
    return;
  }
  if (copy instanceof Map) for (const [key, part] of value as typeof copy) copy.set(copyOf(key), copyOf(part));
  if (copy instanceof Set) for (const part of value as typeof copy) copy.add(copyOf(part));
  const isPlain = dropsHidden && readsGetters && Object.getPrototypeOf(value) === Object.prototype;
  for (const key of dropsHidden && !isError(value) ? Object.keys(value) : Reflect.ownKeys(value)) {
    if (isPlain && key !== "__proto__") {
      (copy as Record<PropertyKey, unknown>)[key] = copyOf((value as Record<PropertyKey, unknown>)[key]);
      continue;
    }
    let property = Object.getOwnPropertyDescriptor(value, key)!;
    if (readsGetters && property.enumerable === true && !("value" in property))
      property = { value: Reflect.get(value, key) as unknown, enumerable: true };
    // The getter of a stack would return that of the copy.
    if (key === "stack" && isError(value)) property = { value: value.stack };
    const content = "value" in property && { value: copyOf(property.value), writable: true };
    if (content && property.enumerable && key !== "__proto__") Reflect.set(copy, key, content.value);
    // This leaves the length of an array as it is.
    else Reflect.defineProperty(copy, key, { ...property, ...content, configurable: true });
  }
}
