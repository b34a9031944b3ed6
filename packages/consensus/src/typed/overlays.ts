import { checkHoles } from "./value-tokens.ts";

// The changes of one command to one container of the state. The container itself stays unchanged until `commit`.

/** Translates between the objects of the state and the views that a command has of them. */
export interface Views {
  viewOf(stored: unknown): unknown;
  /** Returns any other value than a view as it is. */
  storedOf(view: unknown): unknown;
  /** Returns a value that a view inherits from a built-in prototype. The command must not change it. */
  lend(inherited: unknown): unknown;
  /** Throws if the command or query has ended. */
  checkOpen(): void;
}

export interface Overlay {
  /** The new keys and values, as the command gave them. undefined: there are none. */
  writes: Map<unknown, unknown> | undefined;
  /** `adopt` returns the form of a key or value that the state may keep. */
  commit(adopt: (value: unknown) => unknown): void;
}

export interface Keyed {
  has(key: unknown): boolean;
  get(key: unknown): unknown;
  set(key: unknown, value: unknown): unknown;
  delete(key: unknown): unknown;
  keys(): Iterable<unknown>;
}

/** For maps, sets and objects. A log of undo steps could not return a deleted key to its position. */
export class KeyedOverlay implements Overlay {
  writes: Map<unknown, unknown> | undefined;
  /** Added keys minus deleted ones. */
  growth = 0;
  readonly views: Views;
  #deleted: Set<unknown> | undefined;
  readonly #base: Keyed;

  constructor(base: Keyed, views: Views) {
    this.#base = base;
    this.views = views;
  }

  has(key: unknown): boolean {
    this.views.checkOpen();
    return this.writes?.has(key) === true || this.#isInBase(key);
  }

  get(key: unknown): unknown {
    this.views.checkOpen();
    if (this.writes?.has(key) === true) return this.writes.get(key);
    if (this.#deleted?.has(key) === true) return undefined;
    return this.views.viewOf(this.#base.get(this.views.storedOf(key)));
  }

  set(key: unknown, value: unknown): void {
    if (!this.has(key)) this.growth += 1;
    (this.writes ??= new Map()).set(key, value);
  }

  delete(key: unknown): boolean {
    if (!this.has(key)) return false;
    this.growth -= 1;
    this.writes?.delete(key);
    if (this.#isInBase(key)) (this.#deleted ??= new Set()).add(key);
    return true;
  }

  *keys(): Generator<unknown> {
    for (const stored of this.#base.keys()) {
      const key = this.views.viewOf(stored);
      if (this.#deleted?.has(key) !== true) yield key;
    }
    for (const key of this.writes?.keys() ?? []) if (!this.#isInBase(key)) yield key;
  }

  commit(adopt: (value: unknown) => unknown): void {
    this.#deleted?.forEach((key) => this.#base.delete(this.views.storedOf(key)));
    this.writes?.forEach((value, key) => this.#base.set(adopt(key), adopt(value)));
  }

  #isInBase(key: unknown): boolean {
    return this.#deleted?.has(key) !== true && this.#base.has(this.views.storedOf(key));
  }
}

/** For arrays. They have no holes: a gap holds `undefined`. */
export class ArrayOverlay implements Overlay {
  /** By the index in the base. */
  writes: Map<unknown, unknown> | undefined;
  readonly views: Views;
  /** The array is this range of indexes. Those from `#baseEnd` on do not show the base. */
  #start = 0;
  #end: number;
  #baseEnd: number;
  readonly #base: unknown[];

  constructor(base: unknown[], views: Views) {
    this.#base = base;
    this.views = views;
    this.#end = this.#baseEnd = base.length;
  }

  get length(): number {
    return this.#end - this.#start;
  }

  set length(length: number) {
    if (length >>> 0 !== length) throw new RangeError("Invalid array length");
    checkHoles(length - this.length);
    for (let at = this.#start + length; at < this.#end; at += 1) this.writes?.delete(at);
    this.#end = this.#start + length;
    this.#baseEnd = Math.min(this.#baseEnd, this.#end);
  }

  get(index: number): unknown {
    const at = this.#start + index;
    if (this.writes?.has(at) === true) return this.writes.get(at);
    return at < this.#baseEnd ? this.views.viewOf(this.#base[at]) : undefined;
  }

  set(index: number, value: unknown): void {
    checkHoles(index - this.length);
    (this.writes ??= new Map()).set(this.#start + index, value);
    this.#end = Math.max(this.#end, this.#start + index + 1);
  }

  /** The built-in method would write each item, so a queue would cost its length. */
  shift(): unknown {
    if (this.length === 0) return undefined;
    const first = this.get(0);
    this.writes?.delete(this.#start);
    this.#start += 1;
    return first;
  }

  commit(adopt: (value: unknown) => unknown): void {
    const base = this.#base;
    if (base.length > this.#baseEnd) base.length = this.#baseEnd;
    while (base.length < this.#end) base.push(undefined);
    this.writes?.forEach((value, at) => (base[at as number] = adopt(value)));
    if (this.#start > 0) base.splice(0, this.#start);
  }
}
