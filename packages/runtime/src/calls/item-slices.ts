import { FlatItems } from "../codec/flat-values.ts";
import { takenPrimitives, type CallArguments, type TakenArguments } from "./call-arguments.ts";
import { isThenable } from "./call-notes.ts";
import { errorOfItem } from "./item-error.ts";

/** A longer slice would gain little, and would have to be divided for all but the shortest functions. */
export const sliceItemsMax = 128;

/** A slice ends with the item that takes it above this size, so that large items go one by one. */
const sliceBytesMax = 64 * 1024;

/** Consecutive items of a map, and their copies. */
export class ItemSlice {
  readonly index: number;
  readonly items: readonly unknown[];
  readonly taken: TakenArguments;

  constructor(index: number, items: readonly unknown[], taken: TakenArguments) {
    this.index = index;
    this.items = items;
    this.taken = taken;
  }
}

/** Copies the items of a map into slices. An item that is no plain data is a slice of its own. */
export class SliceCutter {
  readonly #arguments: CallArguments;
  readonly #itemsMax: number;
  readonly #onSlice: (slice: ItemSlice) => void;
  /** The copies of `#items`. undefined: no slice is open. */
  #flat: FlatItems | undefined;
  #items: unknown[] = [];
  #index = 0;
  #hasObjects = false;

  constructor(callArguments: CallArguments, itemsMax: number, onSlice: (slice: ItemSlice) => void) {
    this.#arguments = callArguments;
    this.#itemsMax = itemsMax;
    this.#onSlice = onSlice;
  }

  /** True if it holds items that `flush` would pass on. */
  get isOpen(): boolean {
    return this.#items.length > 0;
  }

  /** Copies an item. Throws if it cannot be sent. Call `flush` before an index that does not follow the last one. */
  add(item: unknown, index: number): void {
    const flat = (this.#flat ??= new FlatItems());
    let isFlat = false;
    try {
      isFlat = flat.add(item, this.#arguments.flatValuesMax);
    } finally {
      if (!isFlat) this.flush();
    }
    if (!isFlat) return this.#onSlice(new ItemSlice(index, [item], this.#arguments.takeCopies([item])));
    if (this.#items.push(item) === 1) this.#index = index;
    this.#hasObjects ||= typeof item === "object";
    if (this.#items.length >= this.#itemsMax || flat.byteCount > sliceBytesMax) this.flush();
  }

  /** Ends the open slice. */
  readonly flush = (): void => {
    const flat = this.#flat;
    const items = this.#items;
    const hasObjects = this.#hasObjects;
    if (flat === undefined) return;
    this.#flat = undefined;
    this.#items = [];
    this.#hasObjects = false;
    if (!hasObjects) flat.discard();
    const taken = hasObjects ? this.#arguments.takeFlat(flat.finish()) : takenPrimitives(items);
    if (items.length > 0) this.#onSlice(new ItemSlice(this.#index, items, taken));
  };
}

/** The items of a collection as they were at the call: slices, and the promises between them. Iterate it once. */
export class SlicedCollection implements Iterable<unknown>, Disposable {
  readonly #arguments: CallArguments;
  /** The parts that have not started, last first. */
  readonly #parts: unknown[] = [];

  /** Throws for an item that cannot be sent. */
  constructor(items: readonly unknown[], callArguments: CallArguments, itemsMax: number) {
    this.#arguments = callArguments;
    const cutter = new SliceCutter(callArguments, itemsMax, (slice) => this.#parts.push(slice));
    let index = 0;
    try {
      for (; index < items.length; index += 1) {
        const item = items[index];
        if (isThenable(item)) {
          cutter.flush();
          this.#parts.push(item);
        } else cutter.add(item, index);
      }
    } catch (reason) {
      this[Symbol.dispose]();
      throw errorOfItem({ item: items[index], index, reason });
    }
    cutter.flush();
    this.#parts.reverse();
  }

  *[Symbol.iterator](): Generator<unknown> {
    while (this.#parts.length > 0) yield this.#parts.pop();
  }

  [Symbol.dispose](): void {
    for (const part of this.#parts.splice(0)) if (part instanceof ItemSlice) this.#arguments.release(part.taken);
  }
}
