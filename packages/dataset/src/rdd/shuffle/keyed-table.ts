import { markPlainTuples } from "@tutti/runtime";
import { canonicalKey, hashKey, isComposite } from "../key.ts";
import { pairError } from "../pair.ts";
import { TextTable } from "./text-table.ts";

type Pair = [key: unknown, value: unknown];

/** A table of values by key. Keys are compared by content. The first of several equal keys is kept. */
export interface KeyedTable {
  /** Values by text. Generated loops use this table and the next one without a call. */
  readonly texts: TextTable;
  /** Pairs by other primitive keys. -0 becomes 0, as in every `Map`. */
  readonly primitives: Map<unknown, Pair>;
  /**
   * Stores `create(value)` for a new key (without `create`: the value itself), or `merge(stored, value)` for a known
   * one.
   */
  add(key: unknown, value: unknown, combine: Combine): void;
  readonly size: () => number;
  /** Returns some pairs, to estimate the size of the table. */
  some(countMax: number): unknown[];
  /** Returns all pairs and empties the table: texts, other primitive keys, and then the rest, each kind in the order of arrival. */
  drain(): unknown[];
}

/** Combines the values of a key. */
export interface Combine {
  readonly create: ((value: unknown) => unknown) | undefined;
  readonly merge: (present: unknown, added: unknown) => unknown;
}

export function createKeyedTable(): KeyedTable {
  let texts = new TextTable();
  const primitives = new Map<unknown, Pair>();
  const composites = new Map<string, Pair>();
  return {
    get texts() {
      return texts;
    },
    primitives,
    add(key, value, { create, merge }) {
      if (typeof key === "string") {
        const position = texts.find(key);
        if (position < 0) texts.add(key, create === undefined ? value : create(value));
        else texts.values[position] = merge(texts.values[position], value);
        return;
      }
      const pairs: Map<unknown, Pair> = isComposite(key) ? composites : primitives;
      const name = pairs === primitives ? key : canonicalKey(key);
      const pair = pairs.get(name);
      if (pair === undefined) pairs.set(name, [key === 0 ? 0 : key, create === undefined ? value : create(value)]);
      else pair[1] = merge(pair[1], value);
    },
    size: () => texts.keys.length + primitives.size + composites.size,
    some(countMax) {
      const pairs: unknown[] = [];
      for (const pairsOfKind of [texts.pairs(), primitives.values(), composites.values()]) {
        for (const pair of pairsOfKind) {
          if (pairs.length === countMax) return pairs;
          pairs.push(pair);
        }
      }
      return pairs;
    },
    drain() {
      const pairs = [...texts.pairs(), ...primitives.values(), ...composites.values()];
      texts = new TextTable();
      primitives.clear();
      composites.clear();
      return pairs;
    },
  };
}

/** Distributes pairs over slices by the hash of their key. */
export function cutByKey(pairs: readonly unknown[], sliceCount: number): unknown[][] {
  const slices = Array.from({ length: sliceCount }, () => markPlainTuples([]));
  sliceByKey(pairs, slices);
  return slices;
}

/** Appends each pair to the slice that the hash of its key selects. */
export function sliceByKey(pairs: readonly unknown[], slices: readonly unknown[][]): void {
  for (let index = 0; index < pairs.length; index += 1) {
    const pair = pairs[index];
    if (!Array.isArray(pair)) throw pairError(pair);
    // The shifts make V8 divide integers.
    const slice = slices[((hashKey(pair[0]) >>> 0) % (slices.length >>> 0)) >>> 0] as unknown[];
    slice[slice.length] = pair;
  }
}
