import { kinds, type OptionNames } from "@tutti/stdx";
import { checkOptions } from "../call-checks.ts";
import { RuntimeError } from "../runtime-error.ts";
import { joinProcessEnd, type EndState } from "./process-end.ts";
import { threadPoolSize } from "./thread-pool-size.ts";
import { beatWord, callbackWord, callsWord, createThreadWords, endingWord, ownThreadWords } from "./thread-words.ts";

const callNames: OptionNames<NativeCall> = { interrupt: kinds.callback, callsBack: kinds.flag };

/**
 * Options of a call into a native addon, which apply if its thread must end.
 * @internal
 */
export interface NativeCall {
  /** Asks the call to end early. Called repeatedly, because a call that waits in the thread pool misses it. */
  readonly interrupt?: () => void;
  /** True if the call waits for JavaScript functions of this thread. */
  readonly callsBack?: boolean;
}

/** How often a thread that must end interrupts its pending calls. */
const interruptEveryMs = 20;

const words = ownThreadWords();
const counter = words ?? createThreadWords();
const pending = new Set<NativeCall>();
let timer: NodeJS.Timeout | undefined;
let isInProcessEnd = false;

/**
 * Runs a function that calls a native addon. A thread does not end while such a function is pending.
 *
 * Node.js aborts the whole process if an addon made with `node-addon-api` settles a promise, or returns, in a thread
 * that is being ended. So every use of such an addon belongs into `run`, synchronous calls included. Rejects with
 * `canceled` if the thread must end.
 * @internal
 */
export async function runNative<T>(run: () => Promise<T>, call: NativeCall = {}): Promise<T> {
  checkOptions("runNative", call, callNames);
  const leave = enter(call);
  if (leave === undefined) throw new RuntimeError("canceled", "the thread is terminating");
  try {
    return await run();
  } finally {
    leave();
  }
}

/**
 * Like {@link runNative} for a synchronous function. If the thread must end, `run` is not called and the result is
 * undefined.
 * @internal
 */
export function runNativeSync<T>(run: () => T): T | undefined {
  const leave = enter({});
  if (leave === undefined) return undefined;
  try {
    return run();
  } finally {
    leave();
  }
}

/**
 * Runs a function of the user for a native call that waits for it. If the thread must end, the function may be stopped.
 * @internal
 */
export function runCallback<T>(run: () => T): T {
  Atomics.store(counter, callbackWord, 1);
  try {
    return run();
  } finally {
    Atomics.store(counter, callbackWord, 0);
  }
}

export function isNativePending(): boolean {
  return pending.size > 0;
}

/** Returns the function to call when the native call has settled. undefined: the thread must end. */
function enter(call: NativeCall): (() => void) | undefined {
  // The thread that ends this one writes first and then reads, and this one does the opposite, so one of them sees the
  // other.
  Atomics.add(counter, callsWord, 1);
  if (Atomics.load(counter, endingWord) === 1) {
    Atomics.sub(counter, callsWord, 1);
    return undefined;
  }
  // The same call object may be pending twice.
  const entered = { ...call };
  pending.add(entered);
  if (words !== undefined) timer ??= setInterval(beat, interruptEveryMs).unref();
  else if (!isInProcessEnd) {
    isInProcessEnd = true;
    joinProcessEnd(endState);
  }
  return () => {
    pending.delete(entered);
    Atomics.sub(counter, callsWord, 1);
  };
}

/** Counts turns of the event loop. Stops itself when nothing is pending. */
function beat(): void {
  Atomics.add(counter, beatWord, 1);
  // The event loop turns, so no callback is running. A callback that was stopped could not reset this.
  Atomics.store(counter, callbackWord, 0);
  if (Atomics.load(counter, endingWord) === 1) interruptAll();
  if (pending.size > 0) return;
  clearInterval(timer);
  timer = undefined;
}

function interruptAll(): void {
  for (const { interrupt } of pending) interrupt?.();
}

/**
 * State of the main thread's calls at the end of the process. They cannot report their end, because the event loop does
 * not turn.
 */
function endState(round: number): EndState {
  interruptAll();
  // Calls that wait for a thread of the pool miss an interrupt.
  if (pending.size > threadPoolSize() || [...pending].some(({ callsBack }) => callsBack === true)) return "stuck";
  return pending.size === 0 || round >= 3 ? "quiet" : "busy";
}
