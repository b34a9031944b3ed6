import type { DiskActivity } from "./hold-disk.ts";

/** Measures in ticks how long operations wait for the disk. A pause of the process counts as one tick. */
export class DiskTimer {
  /** Time since the disk last finished an operation, while one is in progress. */
  waitedMs = 0;
  readonly #activity: DiskActivity;
  readonly #tickMs: number;
  readonly #slowMs: number;
  #finished: number;
  #reportMs: number;

  constructor(
    activity: DiskActivity,
    { tickMs, slowDiskMs }: { readonly tickMs: number; readonly slowDiskMs: number },
  ) {
    this.#activity = activity;
    this.#tickMs = tickMs;
    this.#slowMs = slowDiskMs;
    this.#reportMs = slowDiskMs;
    this.#finished = activity.finished;
  }

  get isSlow(): boolean {
    return this.waitedMs >= this.#slowMs;
  }

  /**
   * Returns `active` if an operation has finished since the last tick. Returns `slow` when the wait reaches the limit,
   * and each time that it has doubled.
   */
  tick(): "active" | "slow" | undefined {
    const { started, finished } = this.#activity;
    if (finished !== this.#finished) {
      this.#finished = finished;
      this.waitedMs = 0;
      this.#reportMs = this.#slowMs;
      return "active";
    }
    if (started === finished) return undefined;
    this.waitedMs += this.#tickMs;
    if (this.waitedMs < this.#reportMs) return undefined;
    this.#reportMs = 2 * this.waitedMs;
    return "slow";
  }
}
