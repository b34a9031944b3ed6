import { processClock as timers } from "@tutti/stdx";

/** Time and timers. The simulator replaces them. */
export interface Clock {
  /** Milliseconds since 1970. May jump, so only records use it. */
  wallMs(): number;
  /** Milliseconds since an arbitrary moment. Never jumps, so durations and deadlines use it. */
  monotonicMs(): number;
  /** Runs once after a delay. Returns a function that cancels it. */
  after(delayMs: number, run: () => void): () => void;
}

/** The clock of this process. */
export const processClock: Clock = { ...timers, wallMs: timers.nowMs };
