import { processClock as replicaClock, type Clock } from "@tutti/consensus";
import { processClock } from "@tutti/stdx";

/** The clock of this process. Work that is repeated does not keep the process alive. */
export const idleClock: Required<Clock> = {
  ...replicaClock,
  ...processClock,
  every: (intervalMs, run) => processClock.every(intervalMs, run, { unref: true }),
};
