// Test runners replace the global timers by fake ones, and jest also `queueMicrotask` and `process.nextTick`. These keep running.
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

/** Like `process.nextTick`. A fake one has the property `clock`. */
export function afterTick(run: () => void): void {
  if ("clock" in Reflect.get(process, "nextTick")) inMicrotask(run);
  else process.nextTick(run);
}
