import type { StreamReport } from "@tutti/runtime";
import type { StreamProgress } from "../frame/streams/stream-progress.ts";

/** A cluster gets one report in this time, besides the last one. */
const reportEveryMs = 1_000;

/** Returns functions that add up the progress of a query and report it. */
export function clusterReporter(
  stream: string,
  report: (report: StreamReport) => void = () => undefined,
): {
  readonly add: (progress: StreamProgress) => void;
  readonly end: (state: "finished" | "failed") => void;
} {
  let reportedMs = -Infinity;
  let total: StreamReport | undefined;
  return {
    add(progress) {
      const { inputRows, lateRows, stateRows, processedRowsPerSecond, durationMs, watermark } = progress;
      total = {
        stream,
        state: "running",
        batchCount: (total?.batchCount ?? 0) + 1,
        rowCount: (total?.rowCount ?? 0) + inputRows,
        lateRowCount: (total?.lateRowCount ?? 0) + lateRows,
        storedRowCount: Object.values(stateRows).reduce((sum, count) => sum + count, 0),
        rowsPerSecond: processedRowsPerSecond,
        batchMs: durationMs,
        watermarkMs: watermark?.getTime(),
      };
      if (performance.now() - reportedMs < reportEveryMs) return;
      reportedMs = performance.now();
      report(total);
    },
    end(state) {
      if (total !== undefined) report({ ...total, state });
    },
  };
}
