import { clearTimeout, setImmediate, setTimeout } from "node:timers";
import type { ClientClock } from "./client-clock.ts";

/** A clock that the fake timers of test runners do not replace. */
export const realClock: ClientClock = {
  monotonicMs: () => process.uptime() * 1000,
  after: (delayMs, run, options) => {
    const timer = setTimeout(run, delayMs);
    if (options?.unref === true) timer.unref();
    return () => clearTimeout(timer);
  },
  soon: (run) => void setImmediate(run),
};
