// Test runners replace the global timers by fake ones, and jest also `queueMicrotask` and `process.nextTick`. These
// keep running.
import { clearTimeout, setImmediate, setTimeout } from "node:timers";
import { runGuarded } from "@tutti/stdx";
import type { ClientClock } from "./client-clock.ts";

export const realClock: ClientClock = {
  monotonicMs: () => process.uptime() * 1000,
  after: (delayMs, run, options) => {
    const timer = setTimeout(run, delayMs);
    if (options?.unref === true) timer.unref();
    return () => clearTimeout(timer);
  },
  soon: (run) => void setImmediate(run),
};

/** Like `queueMicrotask`. */
export function inMicrotask(run: () => void): void {
  void Promise.resolve().then(() => runGuarded(run));
}

/** True if the global `setTimeout` is replaced, so that its timers may never fire. */
export function areTimersFake(): boolean {
  return globalThis.setTimeout !== setTimeout;
}

function isTickFake(): boolean {
  return "clock" in Reflect.get(process, "nextTick");
}

/** Runs when no microtask is left, including those that other microtasks add. */
export function afterMicrotasks(run: () => void): void {
  // Node.js empties the queue of microtasks before it runs a tick that one of them has scheduled.
  void Promise.resolve().then(() => (isTickFake() ? realClock.soon(run) : process.nextTick(run)));
}

/** Like `process.nextTick`. */
export function afterTick(run: () => void): void {
  if (isTickFake()) inMicrotask(run);
  else process.nextTick(run);
}
