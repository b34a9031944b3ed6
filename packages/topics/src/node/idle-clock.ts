import type { Clock } from "@tutti/consensus";

/** The clock of this process. Work that is repeated does not keep the process alive. */
export const idleClock: Required<Clock> = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  after: (delayMs, run) => {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
  every: (intervalMs, run) => {
    const timer = setInterval(run, intervalMs);
    timer.unref();
    return () => clearInterval(timer);
  },
  soon: (run) => void setImmediate(run),
  drawName: () => crypto.getRandomValues(new BigUint64Array(1))[0] || 1n,
};
