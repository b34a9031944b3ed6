import type { NodeId } from "../core/entry.ts";

/** Clocks that differ by more than this do not agree. */
export const skewMsMax: number = 5 * 60_000;

/**
 * The wall clocks of the other voters, as their greetings have reported them. Each is kept as its offset from the own
 * monotonic clock, so a jump of the own wall clock does not move it.
 *
 * The own clock is wrong if it is far from the median: ahead of every quorum, or behind a majority. So some voter is
 * always right, and of two that disagree the earlier one, because a logged time never decreases.
 */
export class MemberClocks {
  /** Each greeting counts from the moment at which it was first seen. */
  readonly #offsets = new WeakMap<object, number>();
  #voters: ReadonlyMap<NodeId, number> = new Map();
  #earliestMs = -Infinity;
  #latestMs = Infinity;

  /** Call it when a greeting arrives. */
  receive(greeting: { readonly timeMs?: number | undefined }, monotonicMs: number): void {
    if (greeting.timeMs !== undefined && !this.#offsets.has(greeting))
      this.#offsets.set(greeting, greeting.timeMs - monotonicMs);
  }

  /** `greetings` are those of the other connected voters. A voter that reports no time agrees with every clock. */
  setVoters(voterCount: number, greetings: ReadonlyMap<NodeId, object | undefined>): void {
    const voters = new Map<NodeId, number>();
    for (const [id, greeting] of greetings) {
      const offsetMs = greeting && this.#offsets.get(greeting);
      if (offsetMs !== undefined) voters.set(id, offsetMs);
    }
    this.#voters = voters;
    const descending = [...voters.values()].toSorted((left, right) => right - left);
    const quorum = Math.floor(voterCount / 2) + 1;
    const unknownCount = greetings.size - voters.size;
    // This member is one of its quorum.
    this.#latestMs = descending[quorum - 2 - unknownCount] ?? Infinity;
    this.#earliestMs = descending[quorum - 1] ?? -Infinity;
  }

  /** Returns `nowMs`, or the time of the quorum if the own clock is wrong. */
  correct(nowMs: number, monotonicMs: number): number {
    const offsetMs = nowMs - monotonicMs;
    if (offsetMs > this.#latestMs + skewMsMax) return monotonicMs + this.#latestMs;
    return offsetMs < this.#earliestMs - skewMsMax ? monotonicMs + this.#earliestMs : nowMs;
  }

  /** True if the clock of a voter agrees with a time. */
  agrees(id: NodeId, timeMs: number, monotonicMs: number): boolean {
    return Math.abs((this.#voters.get(id) ?? Infinity) + monotonicMs - timeMs) <= skewMsMax;
  }
}
