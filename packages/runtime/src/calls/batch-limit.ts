import { startDeadline } from "@tutti/stdx";
import { RuntimeError } from "../runtime-error.ts";
import { positionCountOf, type CallNote, type Slice, type WantedNotes } from "./call-notes.ts";

/** The time limit of each attempt at a call, and the option that sets it. */
export interface RunLimit {
  readonly ms: number;
  readonly option: "timeoutMs" | "runTimeoutMs";
}

/** Returns the shorter of two limits. */
export function runLimitOf(timeoutMs: number | undefined, runTimeoutMs: number | undefined): RunLimit | undefined {
  if (timeoutMs !== undefined && timeoutMs < (runTimeoutMs ?? Infinity)) return { ms: timeoutMs, option: "timeoutMs" };
  return runTimeoutMs === undefined ? undefined : { ms: runTimeoutMs, option: "runTimeoutMs" };
}

interface LimitedCall extends WantedNotes {
  readonly runLimit: RunLimit | undefined;
  readonly slice: Slice | undefined;
}

/**
 * Enforces the run limits of the calls of a batch. A slow call shrinks its batch, so only the call with which the batch
 * ends needs a timer, and short calls need no message each. The timer starts up to `batchLateMs` after the function,
 * and stands still while another batch blocks the thread.
 */
export class BatchLimit {
  readonly #calls: readonly LimitedCall[];
  readonly #onLate: (index: number, error: RuntimeError) => void;
  /** Position of the last call that has reported its start. */
  #startedIndex = -1;
  /** Position of the call with which the batch ends. undefined: the batch has not reached it, or has ended. */
  #lastIndex: number | undefined;
  #isHeld = false;
  #usedMs = 0;
  #timer: { readonly sinceMs: number; readonly cancel: () => void } | undefined;

  constructor(calls: readonly LimitedCall[], onLate: (index: number, error: RuntimeError) => void) {
    this.#calls = calls;
    this.#onLate = onLate;
    this.#lastIndex = positionCountOf(calls) === 1 ? 0 : undefined;
  }

  receive(note: CallNote<unknown>): void {
    if (note.kind === "started") this.#startedIndex = note.index;
    else if (note.kind === "held") this.#isHeld = note.isHeld;
    else if (note.kind === "alone" || note.kind === "waiting") this.#lastIndex = note.index;
    if (this.#isHeld) this.#stopTimer();
    else if (this.#lastIndex !== undefined) this.#startTimer(this.#lastIndex);
  }

  end(): void {
    this.#lastIndex = undefined;
    this.#stopTimer();
  }

  #startTimer(index: number): void {
    let end = 0;
    const { runLimit, wantsStart, slice } = this.#calls.find((call) => (end += call.slice?.count ?? 1) > index)!;
    if (runLimit === undefined || this.#timer !== undefined) return;
    if (wantsStart === true && this.#startedIndex < end - (slice?.count ?? 1)) return;
    const { ms, option } = runLimit;
    const onEnd = (): void => {
      if (this.#timer === timer)
        this.#onLate(index, new RuntimeError("timeout", `the function ran for more than ${ms} ms (${option})`));
    };
    // After a stall of this thread, the timer fires before the answer is read.
    const cancel = startDeadline(Math.max(0, ms - this.#usedMs), () => setImmediate(onEnd));
    const timer = { sinceMs: performance.now(), cancel };
    this.#timer = timer;
  }

  #stopTimer(): void {
    if (this.#timer === undefined) return;
    this.#timer.cancel();
    this.#usedMs += performance.now() - this.#timer.sinceMs;
    this.#timer = undefined;
  }
}
