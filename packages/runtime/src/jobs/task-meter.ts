import type { TaskMeasures } from "../core/job-events.ts";
import type { TaskMeter } from "../core/task.ts";

export type MeterTotals = Required<Pick<TaskMeasures, "inputRowCount" | "inputBytes" | "spilledBytes" | "ranMs">>;

/** Creates the meter of an attempt that starts now. */
export function createTaskMeter(): { readonly meter: TaskMeter; readonly totals: () => MeterTotals } {
  const startedAtMs = performance.now();
  const sums = { inputRowCount: 0, inputBytes: 0, spilledBytes: 0 };
  return {
    meter: {
      addRows: (count) => void (sums.inputRowCount += count),
      addInput: (bytes) => void (sums.inputBytes += bytes),
      addSpilled: (bytes) => void (sums.spilledBytes += bytes),
    },
    totals: () => ({ ...sums, ranMs: performance.now() - startedAtMs }),
  };
}
