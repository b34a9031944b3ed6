import { processClock as timers } from "@tutti/stdx";
import type { Clock } from "../ports/clock.ts";

/** Clock, timers and random numbers of this process. */
export const processClock: Clock = {
  ...timers,
  drawName: () => crypto.getRandomValues(new BigUint64Array(1))[0] || 1n,
};
