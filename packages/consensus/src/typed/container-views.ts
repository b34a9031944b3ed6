import { type ArrayOverlay, KeyedOverlay } from "./overlays.ts";

// The objects that a command gets instead of the containers of the state. Each reads and writes through an overlay.

/** Traps that a view of a container has, whatever its kind. */
const plainData: ProxyHandler<object> = {
  defineProperty: rejectOperation,
  setPrototypeOf: rejectOperation,
  preventExtensions: rejectOperation,
};

function rejectOperation(): never {
  throw new TypeError(
    "a replicated state must be plain data, so assign to it instead of defining or freezing anything",
  );
}

function describe(value: unknown): PropertyDescriptor {
  return { value, writable: true, enumerable: true, configurable: true };
}

interface ObjectTarget {
  readonly overlay: KeyedOverlay;
  readonly prototype: object | null;
}

const objectTraps: ProxyHandler<ObjectTarget> = {
  ...plainData,
  get: ({ overlay, prototype }, key, view) => {
    const value = overlay.get(key);
    if (value !== undefined || prototype === null || overlay.has(key)) return value;
    if (key === "constructor") overlay.views.lend(prototype);
    return overlay.views.lend(Reflect.get(prototype, key, view));
  },
  set: ({ overlay }, key, value) => (overlay.set(key, value), true),
  deleteProperty: ({ overlay }, key) => (overlay.delete(key), true),
  has: ({ overlay, prototype }, key) => overlay.has(key) || (prototype !== null && key in prototype),
  // An object puts integer keys first.
  ownKeys: ({ overlay }) =>
    Reflect.ownKeys(Object.fromEntries(Array.from(overlay.keys(), (key) => [key, 0])) as object),
  getOwnPropertyDescriptor: ({ overlay }, key) => (overlay.has(key) ? describe(overlay.get(key)) : undefined),
  getPrototypeOf: ({ prototype }) => prototype,
};

export function createObjectView(overlay: KeyedOverlay, prototype: object | null): object {
  return new Proxy({ overlay, prototype }, objectTraps);
}

/** Returns -1 for a key that is no index. */
function indexOf(key: string | symbol): number {
  const index = typeof key === "string" ? Number(key) >>> 0 : -1;
  return String(index) === key ? index : -1;
}

function hasItem(overlay: ArrayOverlay, key: string | symbol): boolean {
  return indexOf(key) >= 0 && indexOf(key) < overlay.length;
}

/** The target is an array, so that `Array.isArray` accepts the view. */
const arrayTraps: ProxyHandler<[ArrayOverlay]> = {
  ...plainData,
  get: ([overlay], key, view) => {
    overlay.views.checkOpen();
    if (key === "length") return overlay.length;
    if (key === "shift") return () => overlay.shift();
    const index = indexOf(key);
    return index < 0 ? overlay.views.lend(Reflect.get(Array.prototype, key, view)) : overlay.get(index);
  },
  set: ([overlay], key, value) => {
    overlay.views.checkOpen();
    if (key === "length") overlay.length = value as number;
    else if (indexOf(key) >= 0) overlay.set(indexOf(key), value);
    else throw new TypeError(`the key of a replicated array must be an index, got ${String(key)}`);
    return true;
  },
  deleteProperty: ([overlay], key) => (hasItem(overlay, key) && overlay.set(indexOf(key), undefined), true),
  has: ([overlay], key) => hasItem(overlay, key) || key in Array.prototype,
  ownKeys: ([{ length }]) => [...Array.from({ length }, (_, index) => String(index)), "length"],
  getOwnPropertyDescriptor: ([overlay], key) => {
    if (key === "length") return { value: overlay.length, writable: true };
    return hasItem(overlay, key) ? describe(overlay.get(indexOf(key))) : undefined;
  },
};

export function createArrayView(overlay: ArrayOverlay): object {
  return new Proxy([overlay] as [ArrayOverlay], arrayTraps);
}

/** The methods of a map and of a set. A set has its keys as values. */
abstract class CollectionView {
  /** `structuredClone` rejects a function, and would otherwise return an empty object. */
  readonly isView: () => never = rejectOperation;
  readonly #overlay: KeyedOverlay;
  readonly #baseSize: number;

  constructor(overlay: KeyedOverlay, baseSize: number) {
    this.#overlay = overlay;
    this.#baseSize = baseSize;
  }

  protected get overlay(): KeyedOverlay {
    return this.#overlay;
  }

  get size(): number {
    return this.#baseSize + this.#overlay.growth;
  }

  has(key: unknown): boolean {
    return this.#overlay.has(key);
  }

  delete(key: unknown): boolean {
    return this.#overlay.delete(key);
  }

  clear(): void {
    for (const key of this.keys()) this.delete(key);
  }

  keys(): Generator<unknown> {
    return this.#overlay.keys();
  }

  *values(): Generator<unknown> {
    for (const key of this.keys()) yield this.#overlay.get(key);
  }

  *entries(): Generator<[unknown, unknown]> {
    for (const key of this.keys()) yield [key, this.#overlay.get(key)];
  }

  forEach(visit: (value: unknown, key: unknown, view: this) => void, receiver?: unknown): void {
    for (const [key, value] of this.entries()) visit.call(receiver, value, key, this);
  }
}

export class MapView extends CollectionView {
  get(key: unknown): unknown {
    return this.overlay.get(key);
  }

  set(key: unknown, value: unknown): this {
    this.overlay.set(key, value);
    return this;
  }

  [Symbol.iterator](): Iterable<unknown> {
    return this.entries();
  }
}

export class SetView extends CollectionView {
  add(key: unknown): this {
    if (!this.has(key)) this.overlay.set(key, key === 0 ? 0 : key);
    return this;
  }

  [Symbol.iterator](): Iterable<unknown> {
    return this.keys();
  }
}

/** Makes the views instances of the built-in class, with its name. */
function imitate({ prototype }: { readonly prototype: object }, builtIn: MapConstructor | SetConstructor): void {
  const own = Object.getOwnPropertyDescriptors(prototype);
  Object.defineProperties(prototype, { ...Object.getOwnPropertyDescriptors(CollectionView.prototype), ...own });
  Object.assign(Object.setPrototypeOf(prototype, builtIn.prototype) as object, { constructor: builtIn });
}

imitate(MapView, Map);
imitate(SetView, Set);

// A `break` or a destructuring ends a generator through `return`. The iterators of maps and sets can continue.
for (const [owner, name] of [
  [KeyedOverlay, "keys"],
  [CollectionView, "values"],
  [CollectionView, "entries"],
] as const) {
  const generate = Reflect.get(owner.prototype, name) as GeneratorFunction;
  Object.defineProperty(generate.prototype, "return", { value: undefined });
}

// The built-in methods read the internal table of a set, which a view does not have.
const setOperations = ["union", "intersection", "difference", "symmetricDifference"];
for (const name of [...setOperations, "isSubsetOf", "isSupersetOf", "isDisjointFrom"]) {
  const value = function (this: Set<unknown>, other: Set<unknown>): unknown {
    return (Reflect.get(Set.prototype, name) as (other: unknown) => unknown).call(new Set(this), other);
  };
  Object.defineProperty(SetView.prototype, name, { value });
}
