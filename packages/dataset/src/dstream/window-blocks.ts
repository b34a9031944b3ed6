import { declareReading } from "@tutti/runtime/internal";
import type { Rdd } from "../rdd/api/rdd.ts";
import { keepRows, type KeptRows } from "./keep-rows.ts";
import type { WindowShape } from "./stream-node.ts";

/** The reduction that follows a window. */
export interface Merge {
  readonly reduce: (rdd: Rdd<unknown>) => Rdd<unknown>;
  /** Returns the values that the function of the program combines. */
  readonly valuesOf: (rdd: Rdd<unknown>) => Rdd<unknown>;
}

type Slots = readonly (readonly [batch: number, rdd: Rdd<unknown>])[];

/** A block pays only if this many windows have its batches. */
const slideCountMin = 16;

/** A larger block must halve the rows of its batches, or it is not worth its memory. */
const smallBlockRowsMax = 10_000;

/**
 * Each batch of a window costs tasks in each slide. So a long window that is reduced keeps the results of blocks of
 * adjacent batches. With N batches, a slide then reads about twice the square root of N RDDs.
 *
 * Blocks change the grouping of a sum, which would change the last digit of fractions. So they end for good at the
 * first value or result that is not a small integer. Earlier blocks stay valid, because a window reduces from left to
 * right.
 */
export class WindowBlocks {
  /** In batches. */
  readonly #length: number;
  /** The sum of a whole window of such values is exact. */
  readonly #valueMax: number;
  readonly #merge: Merge;
  /** By their first batch. */
  readonly #blocks: Map<number, KeptRows> = new Map();
  /** The first batch whose values are not checked. */
  #unchecked: number = 0;
  #hasEnded: boolean = false;

  private constructor(length: number, valueMax: number, merge: Merge) {
    this.#length = length;
    this.#valueMax = valueMax;
    this.#merge = merge;
  }

  /** undefined: blocks would not pay. `step`: the slide of the window's parent. */
  static of({ length, slide }: WindowShape, step: number, merge: Merge): WindowBlocks | undefined {
    if (length < slideCountMin * Math.max(slide, step)) return undefined;
    return new WindowBlocks(step * Math.round(Math.sqrt(length / step)), Number.MAX_SAFE_INTEGER / length, merge);
  }

  /** Returns the RDDs of the batches from `first` to `last`, in their order, with one RDD for each whole block. */
  async partsOf(slots: Slots, first: number, last: number): Promise<Rdd<unknown>[]> {
    this.release(first);
    const parts: Rdd<unknown>[] = [];
    for (const [start, own] of Map.groupBy(slots, ([batch]) => batch - (batch % this.#length))) {
      const isWhole = start >= first && start + this.#length - 1 <= last;
      if (isWhole && !this.#hasEnded && !this.#blocks.has(start)) await this.#add(start, own, slots);
      const block = this.#blocks.get(start);
      parts.push(...(block === undefined ? own.map(([, rdd]) => rdd) : [block.rdd]));
    }
    return parts;
  }

  /** Frees the blocks that start before a batch. */
  release(first: number = Infinity): void {
    for (const [start, block] of this.#blocks) {
      if (start >= first) continue;
      block.release();
      this.#blocks.delete(start);
    }
  }

  async #add(start: number, own: Slots, slots: Slots): Promise<void> {
    const end = start + this.#length;
    const from = Math.min(start, this.#unchecked);
    const rowCount = await this.#countExact(unionOf(slots.filter(([batch]) => batch >= from && batch < end)));
    this.#unchecked = Math.max(this.#unchecked, end);
    this.#hasEnded = Number.isNaN(rowCount);
    if (this.#hasEnded) return;
    const block = await keepRows(this.#merge.reduce(unionOf(own)), true);
    const blockRowCount = await this.#countExact(block.rdd);
    this.#hasEnded = !(blockRowCount <= Math.max(smallBlockRowsMax, rowCount / 2));
    if (this.#hasEnded) block.release();
    else this.#blocks.set(start, block);
  }

  /** NaN: a value is not a small integer, or a function has failed. The action of an output then meets its error. */
  async #countExact(rdd: Rdd<unknown>): Promise<number> {
    const valueMax = this.#valueMax;
    const weigh = (value: unknown): number =>
      Number.isInteger(value) && Math.abs(value as number) <= valueMax ? 1 : NaN;
    const weights = this.#merge.valuesOf(rdd).map(declareReading(weigh));
    return await weights.fold(0, (left, right) => left + right).catch(() => NaN);
  }
}

/** There is at least one slot. */
function unionOf(slots: Slots): Rdd<unknown> {
  return slots.map(([, rdd]) => rdd).reduce((all, rdd) => all.union(rdd));
}
