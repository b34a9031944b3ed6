import type { TaskTimes } from "./reports.ts";

/** A histogram of durations. It is exact to the millisecond below a second, and to three digits above. */
export class Durations {
  readonly #counts: Map<number, number> = new Map();
  #count = 0;
  #longestMs = 0;

  add(ms: number): void {
    const bucket = ms < 1000 ? Math.max(0, Math.round(ms)) : Number(ms.toPrecision(3));
    this.#counts.set(bucket, (this.#counts.get(bucket) ?? 0) + 1);
    this.#count += 1;
    this.#longestMs = Math.max(this.#longestMs, Math.round(ms));
  }

  /** Returns quantiles by nearest rank. undefined: there is no duration. */
  times(): TaskTimes | undefined {
    if (this.#count === 0) return undefined;
    const buckets = [...this.#counts].sort(([left], [right]) => left - right);
    const at = (share: number): number => {
      let rank = Math.ceil(share * this.#count);
      const index = buckets.findIndex(([, count]) => (rank -= count) <= 0);
      return index === buckets.length - 1 ? this.#longestMs : (buckets[index]?.[0] ?? 0);
    };
    return {
      shortestMs: at(0),
      p25Ms: at(0.25),
      medianMs: at(0.5),
      p75Ms: at(0.75),
      p95Ms: at(0.95),
      longestMs: at(1),
    };
  }
}
