import type { AnyFunction } from "@tutti/runtime";
import { createPrng } from "@tutti/stdx";
import { elementError } from "../tasks/element-error.ts";
import type { Slices } from "./slices.ts";
import { compareKeys } from "./sort-order.ts";

/** Size of each partition's sample: twenty keys for each of fifty slices, as in Spark. */
const sampledKeysMax = 1000;

/** `[rowCountMark, rowCount]` follows the sample of a partition that has more rows than keys were sampled. */
const rowCountMark = "\0tutti: rows of the sample";

/** Partitions whose sizes differ by less than this factor count as equal. Their bounds are even enough. */
const unevenRatio = 1.5;

export interface KeySampler {
  offer(rows: readonly unknown[]): void;
  keys(): readonly unknown[];
}

/**
 * Takes a uniform sample of the keys of a stream (Vitter's algorithm R). The same rows and seed give the same sample.
 */
export function createKeySampler(keyOf: AnyFunction, seed: number): KeySampler {
  const prng = createPrng(seed);
  const kept: unknown[] = [];
  let offered = 0;
  return {
    offer(rows) {
      for (const row of rows) {
        offered += 1;
        if (kept.length < sampledKeysMax) kept.push(keyFor(keyOf, row));
        else {
          const place = prng.nextBelow(offered);
          if (place < sampledKeysMax) kept[place] = keyFor(keyOf, row);
        }
      }
    },
    keys: () => (offered > kept.length ? [...kept, [rowCountMark, offered]] : kept),
  };
}

interface WeightedKey {
  readonly key: unknown;
  /** Number of rows for which the key stands. */
  weight: number;
}

function weighKeys(samples: readonly unknown[]): WeightedKey[] {
  const keys: WeightedKey[] = [];
  for (const key of samples) {
    if (!Array.isArray(key) || key[0] !== rowCountMark) keys.push({ key, weight: 1 });
    else for (const one of keys.slice(-sampledKeysMax)) one.weight = (key[1] as number) / sampledKeysMax;
  }
  const least = keys.reduce((min, { weight }) => Math.min(min, weight), Infinity);
  return keys.some(({ weight }) => weight >= unevenRatio * least) ? keys : keys.map(({ key }) => ({ key, weight: 1 }));
}

/** Returns at most `sliceCount - 1` ascending keys that split the sampled partitions into parts of equal size. */
export function chooseBounds(samples: readonly unknown[], sliceCount: number): unknown[] {
  const sorted = weighKeys(samples).sort((left, right) => compareKeys(left.key, right.key));
  const total = sorted.reduce((sum, { weight }) => sum + weight, 0);
  const bounds: unknown[] = [];
  let passed = 0;
  let slice = 1;
  for (const { key: candidate, weight } of sorted) {
    passed += weight;
    if (passed * sliceCount <= slice * total) continue;
    slice = Math.max(slice + 1, Math.ceil((passed * sliceCount) / total));
    // Skips equal bounds, because the slices between them would be empty.
    if (bounds.length === 0 || compareKeys(bounds.at(-1), candidate) < 0) bounds.push(candidate);
  }
  return bounds;
}

export interface BoundedSlices {
  readonly keyOf: AnyFunction;
  /** In ascending order. Slice `i` gets the keys above bound `i - 1`, up to and including bound `i`. */
  readonly bounds: readonly unknown[];
  readonly slices: Slices;
  readonly isAscending: boolean;
}

/** Distributes rows by their key. In descending order, the last slice comes first. */
export function sliceByBounds(rows: readonly unknown[], { keyOf, bounds, slices, isAscending }: BoundedSlices): void {
  for (const row of rows) {
    const place = boundsBelow(bounds, keyFor(keyOf, row));
    slices.add(isAscending ? place : slices.lists.length - 1 - place, row);
  }
}

/** Returns the number of bounds below the key, by binary search. */
function boundsBelow(bounds: readonly unknown[], key: unknown): number {
  let low = 0;
  let high = bounds.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareKeys(bounds[middle], key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

function keyFor(keyOf: AnyFunction, row: unknown): unknown {
  try {
    return (keyOf as (row: unknown) => unknown)(row);
  } catch (thrown) {
    throw elementError(thrown, row);
  }
}
