import type { AnyFunction } from "@tutti/runtime";
import { createPrng } from "@tutti/stdx";
import { elementError } from "../element-error.ts";
import { compareKeys } from "./sort-order.ts";

/** Size of each partition's sample: twenty keys for each of fifty slices, as in Spark. */
const sampledKeysMax = 1000;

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
    keys: () => kept,
  };
}

/** Returns at most `sliceCount - 1` ascending keys that split the sample into parts of equal size. */
export function chooseBounds(sampledKeys: readonly unknown[], sliceCount: number): unknown[] {
  // `sort` moves undefined elements to the end regardless of the comparison, so keys are wrapped in objects.
  const sorted = sampledKeys.map((key) => ({ key })).sort((left, right) => compareKeys(left.key, right.key));
  const bounds: unknown[] = [];
  for (let slice = 1; slice < sliceCount && sorted.length > 0; slice += 1) {
    const candidate = sorted[Math.min(sorted.length - 1, Math.floor((slice * sorted.length) / sliceCount))]?.key;
    // Skips equal bounds, because the slices between them would be empty.
    if (bounds.length === 0 || compareKeys(bounds.at(-1), candidate) < 0) bounds.push(candidate);
  }
  return bounds;
}

export interface BoundedSlices {
  readonly keyOf: AnyFunction;
  /** In ascending order. Slice `i` gets the keys above bound `i - 1`, up to and including bound `i`. */
  readonly bounds: readonly unknown[];
  readonly slices: readonly unknown[][];
  readonly isAscending: boolean;
}

/** Distributes rows by their key. In descending order, the last slice comes first. */
export function sliceByBounds(rows: readonly unknown[], { keyOf, bounds, slices, isAscending }: BoundedSlices): void {
  for (const row of rows) {
    const place = boundsBelow(bounds, keyFor(keyOf, row));
    slices[isAscending ? place : slices.length - 1 - place]?.push(row);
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
