import { markPlainTuples } from "@tutti/runtime/internal";
import { hashKey } from "../hash-key.ts";
import { isComposite } from "../key.ts";
import { pairError } from "../pair.ts";
import type { Slicing } from "../program.ts";

/** The output rows of a task by slice. Empty slices cost nothing, because a small partition fills few of thousands. */
export class Slices {
  /** It has holes for the slices without rows. */
  readonly lists: unknown[][] = [];
  readonly #hasPlainTuples: boolean;

  constructor({ sliceCount, hasPlainTuples }: Slicing) {
    this.#hasPlainTuples = hasPlainTuples;
    // This sets the length. An assignment to `length` would allocate all entries.
    this.#open(sliceCount - 1, []);
  }

  add(slice: number, row: unknown): void {
    const rows = this.lists[slice];
    if (rows === undefined) this.#open(slice, [row]);
    else rows[rows.length] = row;
  }

  /** Adds each pair to the slice that the hash of its key selects. */
  addByKey(pairs: readonly unknown[]): void {
    const sliceCount = this.lists.length;
    for (let index = 0; index < pairs.length; index += 1) {
      const pair = pairs[index];
      if (!Array.isArray(pair)) throw pairError(pair);
      // The hash also rejects invalid keys.
      if (sliceCount === 1 && !isComposite(pair[0])) this.add(0, pair);
      // The shifts make V8 divide integers.
      else this.add(((hashKey(pair[0]) >>> 0) % (sliceCount >>> 0)) >>> 0, pair);
    }
  }

  #open(slice: number, rows: unknown[]): void {
    this.lists[slice] = this.#hasPlainTuples ? markPlainTuples(rows) : rows;
  }
}

/** Distributes the pairs of a table over slices by the hash of their key. */
export function cutByKey(pairs: readonly unknown[], sliceCount: number): unknown[][] {
  // A mark takes more memory than it saves time if most slices have one pair. These pairs are plain in any case.
  const slices = new Slices({ sliceCount, hasPlainTuples: pairs.length > sliceCount });
  slices.addByKey(pairs);
  return slices.lists;
}
