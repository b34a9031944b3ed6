import type { ZabTiming } from "../core/zab/zab-options.ts";

/** Limits that are short compared to a simulated run, so that its faults exceed them. */
export const simTiming: Partial<ZabTiming> = { silenceTicks: 20, joinTicks: 40, stallTicks: 100 };
