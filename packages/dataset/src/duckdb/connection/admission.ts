import { isMainThread } from "node:worker_threads";
import { warnLate } from "@tutti/stdx";
import { engineCallsMax, sharePinnedSlots, type PinnedSlots } from "./pinned-slots.ts";

/** A call of the engine that may hold a thread of libuv's pool for a long time. */
export interface EngineCall<T> {
  readonly attempt: () => Promise<T>;
  /**
   * Makes the running attempt fail without effects, so that it can start again later. undefined: the call cannot
   * restart.
   */
  readonly preempt: (() => void) | undefined;
  /** True if the call was aborted, but keeps its thread. */
  readonly isStuck?: () => boolean;
  /** Ends the wait. */
  readonly signal: AbortSignal;
  /** Called when the call has to wait. The result is called at the end of the wait. */
  readonly onWait?: () => () => void;
}

interface Attempt {
  /** The order in which the calls arrived. A restart keeps it. */
  readonly ticket: number;
  readonly isRestart: boolean;
  /** undefined: the attempt is pinned. */
  readonly preempt: (() => void) | undefined;
  readonly isStuck: (() => boolean) | undefined;
  startedMs: number;
  isPreempted: boolean;
  /** True if it got an idle permit before its turn. Its preemption does not count as a restart. */
  isEarly?: boolean;
  onAdmitted?: () => void;
}

/** A call that has run for this time counts as long. */
export const shortMsMax = 250;
/** A preempted call takes a permit before its turn if no call has started for this time. */
const idleMsMin = 1000;
/** Other threads do not announce that they have taken or released a slot. */
const pollMs = isMainThread ? 10 : 1;
/** A task that waits for longer causes a warning. */
const taskWaitMsMax = 1000;

/**
 * Admission control for libuv's pool. If long calls hold all permits and a new call arrives, the latest of them is
 * preempted. It starts again when its turn among the long calls has come. docs/internals/design/0008-admission.md has
 * the reasons.
 */
export class Admission {
  readonly #callsMax: number;
  readonly #restartsMax: number;
  readonly #slots: PinnedSlots;
  /** Both are in the order of the tickets. */
  readonly #running: Attempt[] = [];
  readonly #waiting: Attempt[] = [];
  #lastStartMs: number = 0;
  #ticketCount: number = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    slots: PinnedSlots,
    { callsMax, restartsMax }: { readonly callsMax: number; readonly restartsMax: number },
  ) {
    this.#slots = slots;
    this.#callsMax = callsMax;
    this.#restartsMax = restartsMax;
  }

  /** True if a call that cannot restart would wait until another one of that kind ends. */
  get blocksPinnedCalls(): boolean {
    return this.#restartsMax > 0 && this.#slots.isFull;
  }

  async run<T>(call: EngineCall<T>): Promise<T> {
    const ticket = (this.#ticketCount += 1);
    for (let restartCount = 0; ;) {
      call.signal.throwIfAborted();
      const preempt = restartCount < this.#restartsMax ? call.preempt : undefined;
      const attempt: Attempt = {
        ticket,
        isRestart: restartCount > 0,
        preempt,
        isStuck: call.isStuck,
        startedMs: 0,
        isPreempted: false,
      };
      insert(this.#waiting, attempt);
      this.#dispatch();
      try {
        if (!this.#running.includes(attempt)) await waitForAdmission(attempt, call);
        return await call.attempt();
      } catch (thrown) {
        if (!attempt.isPreempted) throw thrown;
        if (attempt.isEarly !== true) restartCount += 1;
      } finally {
        if (!remove(this.#running, attempt)) remove(this.#waiting, attempt);
        else if (preempt === undefined) this.#slots.release();
        this.#dispatch({ isForNewCall: attempt.isPreempted });
      }
    }
  }

  #dispatch({ isForNewCall = false } = {}): void {
    let freeCount = this.#callsMax - this.#running.length - this.#slots.foreignCount;
    for (const attempt of freeCount > 0 ? [...this.#waiting] : []) {
      if (freeCount === 0) break;
      if (attempt.isRestart && (isForNewCall || !this.#hasTurn(attempt))) continue;
      if (attempt.preempt === undefined && !this.#slots.take()) continue;
      freeCount -= 1;
      this.#admit(attempt);
    }
    const isIdle = freeCount > 0 && !isForNewCall && performance.now() - this.#lastStartMs >= idleMsMin;
    const early = isIdle ? this.#waiting.findLast(({ preempt }) => preempt !== undefined) : undefined;
    if (early !== undefined) this.#admit(Object.assign(early, { isEarly: true }));
    const lacksOnlyPermit = ({ isRestart, preempt }: Attempt): boolean =>
      !isRestart && (preempt !== undefined || !this.#slots.isFull);
    // Other threads take their slots without a permit, so there can be too many calls.
    if (freeCount < 0 || (freeCount === 0 && this.#waiting.some(lacksOnlyPermit))) this.#preemptLatest();
    if (this.#waiting.length > 0 || this.#running.length > 1)
      this.#timer ??= setInterval(() => this.#dispatch(), pollMs);
    else {
      clearInterval(this.#timer);
      this.#timer = undefined;
    }
  }

  #admit(attempt: Attempt): void {
    remove(this.#waiting, attempt);
    insert(this.#running, attempt);
    attempt.startedMs = this.#lastStartMs = performance.now();
    attempt.onAdmitted?.();
  }

  /** True if a preempted call would not be the next victim, or is the oldest call. */
  #hasTurn({ ticket }: Attempt): boolean {
    const safer = this.#running.filter((other) => other.ticket < ticket || other.preempt === undefined);
    return (
      safer.length + this.#slots.foreignCount < this.#callsMax - 1 || safer.every((other) => other.ticket > ticket)
    );
  }

  #preemptLatest(): void {
    const nowMs = performance.now();
    const responsive = this.#running.filter(({ isStuck }) => isStuck?.() !== true);
    // Such an attempt will probably free its permit soon.
    if (responsive.some(({ startedMs, isPreempted }) => isPreempted || nowMs - startedMs < shortMsMax)) return;
    const latest = responsive.findLast(({ preempt }) => preempt !== undefined);
    if (latest === undefined) return;
    latest.isPreempted = true;
    latest.preempt?.();
  }
}

async function waitForAdmission(attempt: Attempt, { signal, onWait }: EngineCall<unknown>): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const wake = (): void => resolve();
  attempt.onAdmitted = wake;
  signal.addEventListener("abort", wake);
  const endWait = onWait?.();
  const startedMs = performance.now();
  await promise;
  if (!isMainThread && performance.now() - startedMs > taskWaitMsMax)
    warnLate(
      "TUTTI_PERFORMANCE",
      "queries in tasks wait for Node.js's thread pool; to use all threads, set UV_THREADPOOL_SIZE to twice their number",
    );
  endWait?.();
  signal.removeEventListener("abort", wake);
  signal.throwIfAborted();
}

function insert(attempts: Attempt[], attempt: Attempt): void {
  attempts.splice(attempts.findLastIndex(({ ticket }) => ticket < attempt.ticket) + 1, 0, attempt);
}

function remove(attempts: Attempt[], attempt: Attempt): boolean {
  const index = attempts.indexOf(attempt);
  if (index >= 0) attempts.splice(index, 1);
  return index >= 0;
}

function admissionOfThread(): Admission | undefined {
  const slots = sharePinnedSlots();
  const callsMax = engineCallsMax();
  // The main thread cannot preempt the calls of other threads, so all of those are pinned.
  return slots && new Admission(slots, { callsMax, restartsMax: isMainThread && callsMax > 1 ? 2 : 0 });
}

/** undefined: the process serves nothing but tasks, whose number limits the calls. */
export const admission: Admission | undefined = admissionOfThread();
