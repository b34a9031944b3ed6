/** Items in flight for each worker, so that it does not wait for the next one. */
const itemsMin = 64;

/** Enough for the largest batch, and for the one that follows it. */
const itemsMax = 2048;

/**
 * A map reads as many items ahead as it finishes in this time. That bounds their memory, and the wait of other calls.
 */
const aheadMs = 25;

/** The number of items that a map without `concurrency` keeps in flight. It follows the pace of the map. */
export class ReadAhead {
  count: number;
  /** The limit while the copies of the items take much memory. */
  readonly countMin: number;
  readonly #slotCount: number;
  #sinceMs = performance.now();
  #finishedCount = 0;

  constructor(slotCount: number) {
    this.#slotCount = slotCount;
    this.count = this.countMin = slotCount * itemsMin;
  }

  /** Records that the caller has got the outcomes of some items. */
  finish(count: number): void {
    this.#finishedCount += count;
    const nowMs = performance.now();
    const elapsedMs = nowMs - this.#sinceMs;
    if (this.#finishedCount < this.count && elapsedMs < aheadMs) return;
    const wanted = Math.min(Math.floor((this.#finishedCount * aheadMs) / elapsedMs), 2 * this.count);
    this.count = Math.max(this.countMin, Math.min(this.#slotCount * itemsMax, wanted));
    this.#sinceMs = nowMs;
    this.#finishedCount = 0;
  }
}
