import { copyBytes } from "@tutti/stdx";
import { createArrayView, createObjectView, MapView, SetView } from "./container-views.ts";
import { LentBuiltIns } from "./lent-built-ins.ts";
import { ArrayOverlay, type Keyed, KeyedOverlay, type Overlay, type Views } from "./overlays.ts";
import { type Fields, flatten, kindOf, setField, unflatten } from "./value-tokens.ts";

interface Part {
  readonly stored: object;
  readonly view: object;
  readonly overlay: Overlay;
}

function isPrimitive(value: unknown): boolean {
  return typeof value === "object" ? value === null : typeof value !== "function" && typeof value !== "symbol";
}

/**
 * The state as one command or query sees it. Its changes reach the state only by a commit, and cost nothing for the
 * parts that it does not touch. immer and mutative copy each changed container, so a write would cost the size of its map.
 */
export class Draft implements Views {
  /** By the stored object and by its view. */
  readonly #parts = new Map<unknown, Part>();
  readonly #overlays: Overlay[] = [];
  #lent: LentBuiltIns | undefined;
  #isClosed = false;

  /** Runs a command or query on a view of the state. */
  run<Result>(state: unknown, use: (view: never) => Result): Result {
    let result: Result;
    let isBuiltInChanged: boolean;
    try {
      result = use(this.viewOf(state) as never);
    } finally {
      isBuiltInChanged = this.#lent?.restore() === true;
    }
    if (!isBuiltInChanged) return result;
    const cause = "which an inherited key such as __proto__ or constructor returns; use a Map for arbitrary keys";
    throw new TypeError(`a command or query must not change a built-in object, ${cause}`);
  }

  /** Revokes the views, because they would show later states, and lose their writes. */
  close(): void {
    this.#isClosed = true;
  }

  checkOpen(): void {
    if (!this.#isClosed) return;
    const remedy = "return plain data such as [...map.keys()], and keep no part of the state elsewhere";
    throw new TypeError(`the command or query that got this part of the state has ended; ${remedy}`);
  }

  lend(inherited: unknown): unknown {
    if (!isPrimitive(inherited)) (this.#lent ??= new LentBuiltIns()).add(inherited as object);
    return inherited;
  }

  viewOf(stored: unknown): unknown {
    this.checkOpen();
    if (typeof stored !== "object" || stored === null) return stored;
    let part = this.#parts.get(stored);
    if (part === undefined) {
      part = this.#open(stored);
      this.#parts.set(stored, part).set(part.view, part);
      this.#overlays.push(part.overlay);
    }
    return part.view;
  }

  storedOf(view: unknown): unknown {
    return typeof view === "object" ? (this.#parts.get(view)?.stored ?? view) : view;
  }

  /**
   * Checks the changes, and returns a function that commits them. The state gets copies of new objects, because the
   * program may hold them, too.
   */
  prepareCommit(): () => void {
    const objects: unknown[] = [];
    for (const { writes } of this.#overlays) {
      writes?.forEach((value, key) => {
        if (!isPrimitive(key)) objects.push(key);
        if (!isPrimitive(value)) objects.push(value);
      });
    }
    let adopt = (value: unknown): unknown => value;
    if (objects.length > 0) {
      const copies = unflatten(flatten(objects, (value) => this.#parts.get(value)?.stored)) as unknown[];
      const copyOf = new Map(objects.map((value, index) => [value, copies[index]]));
      adopt = (value) => (isPrimitive(value) ? value : copyOf.get(value));
    }
    return () => this.#overlays.forEach((overlay) => overlay.commit(adopt));
  }

  #open(stored: object): Part {
    if (Array.isArray(stored)) {
      const overlay = new ArrayOverlay(stored, this);
      return { stored, overlay, view: createArrayView(overlay) };
    }
    if (stored instanceof Map) {
      const overlay = new KeyedOverlay(stored, this);
      return { stored, overlay, view: new MapView(overlay, stored.size) };
    }
    if (stored instanceof Set) {
      const overlay = new KeyedOverlay(new KeyedSet(stored), this);
      return { stored, overlay, view: new SetView(overlay, stored.size) };
    }
    // Native functions reject a proxy of a date or of bytes, so the command gets a copy.
    if (stored instanceof Date) {
      const view = new Date(stored);
      return { stored, view, overlay: { writes: undefined, commit: () => stored.setTime(view.getTime()) } };
    }
    if (ArrayBuffer.isView(stored)) {
      const view = copyBytes(stored as Uint8Array);
      return { stored, view, overlay: { writes: undefined, commit: () => (stored as Uint8Array).set(view) } };
    }
    const overlay = new KeyedOverlay(new KeyedFields(stored as Fields), this);
    return { stored, overlay, view: createObjectView(overlay, Object.getPrototypeOf(stored) as object | null) };
  }
}

/** Returns a copy of a query's result without views. Functions and instances of other classes stay as they are. */
export function copyResult<Result>(result: Result): Result {
  if (isPrimitive(result)) return result;
  const keep = (value: unknown): unknown => (typeof value === "object" && kindOf(value as object) ? undefined : value);
  return unflatten(flatten(result, keep)) as Result;
}

class KeyedSet implements Keyed {
  readonly #set: Set<unknown>;

  constructor(set: Set<unknown>) {
    this.#set = set;
  }

  has(key: unknown): boolean {
    return this.#set.has(key);
  }

  get(key: unknown): unknown {
    return key;
  }

  set(key: unknown): void {
    this.#set.add(key);
  }

  delete(key: unknown): void {
    this.#set.delete(key);
  }

  keys(): Iterable<unknown> {
    return this.#set;
  }
}

class KeyedFields implements Keyed {
  readonly #fields: Fields;

  constructor(fields: Fields) {
    this.#fields = fields;
  }

  has(key: string): boolean {
    return Object.hasOwn(this.#fields, key);
  }

  get(key: string): unknown {
    return this.has(key) ? this.#fields[key] : undefined;
  }

  set(key: string, value: unknown): void {
    setField(this.#fields, key, value);
  }

  delete(key: string): void {
    Reflect.deleteProperty(this.#fields, key);
  }

  keys(): Iterable<unknown> {
    return Object.keys(this.#fields);
  }
}
