import type { StreamReport } from "@tutti/runtime";
import { thrownText } from "@tutti/runtime/internal";
import { jobLabel } from "../base/queries/job-label.ts";
import type { StreamWatch } from "../frame/session/frame-host.ts";
import type { StreamStatus } from "../frame/streams/stream-status.ts";
import type { StreamProgress } from "../frame/streams/stream-progress.ts";

/** A stream has one report in this time, besides the first and the last one. */
const reportEveryMs = 1_000;

/** Asking for the lag may list the files of a source. */
const statusEveryMs = 2_000;

const lastBatchesMax = 5;
const errorLengthMax = 2000;

type BatchProgress = Pick<StreamProgress, "batch" | "inputRows" | "durationMs"> & Partial<StreamProgress>;

/** Adds up the progress of a stream, and reports it for the web page and its metrics. */
export interface StreamReporter {
  readonly add: (progress: BatchProgress) => void;
  /**
   * Reports the status until the promise settles, and then the end. Call it before the program gets the promise, whose
   * rejection may end the process.
   */
  readonly follow: (
    finished: Promise<void>,
    status: () => Promise<Pick<StreamStatus, "phase" | "phaseMs" | "lag">>,
  ) => void;
}

/** Reports the start of a stream. `action` is the method that has started it. */
export function streamReporter(
  { action, ...about }: Pick<StreamReport, "stream" | "name"> & { readonly action: string },
  { report, isShown }: StreamWatch,
): StreamReporter {
  const counts = { batchCount: 0, rowCount: 0, lateRowCount: 0, storedRowCount: 0, rowsPerSecond: 0, batchMs: 0 };
  let total: StreamReport = { ...about, label: jobLabel(action), state: "running", ...counts, watermarkMs: undefined };
  let reportedMs = -Infinity;
  let timer: NodeJS.Timeout | undefined;
  const send = (): void => {
    clearTimeout(timer);
    timer = undefined;
    reportedMs = performance.now();
    report(total);
  };
  const end = (how: Pick<StreamReport, "state" | "error">): void => {
    total = { ...total, ...how, phase: undefined };
    send();
  };
  const setStatus = ({ phase: name, phaseMs, lag }: Pick<StreamStatus, "phase" | "phaseMs" | "lag">): void => {
    const sinceMs = Date.now() - phaseMs;
    const { phase } = total;
    const isSame = name === phase?.name && Math.abs(sinceMs - phase.sinceMs) < reportEveryMs && lag === total.lag;
    if (isSame || total.state !== "running") return;
    total = { ...total, lag, phase: { name, sinceMs } };
    send();
  };
  report(total);
  return {
    add({ batch, inputRows: rowCount, durationMs, lateRows = 0, stateRows = {}, processedRowsPerSecond, watermark }) {
      const last = { batch, rowCount, durationMs: Math.round(durationMs), endedAtMs: Date.now() };
      total = {
        ...total,
        batchCount: total.batchCount + 1,
        rowCount: total.rowCount + rowCount,
        lateRowCount: total.lateRowCount + lateRows,
        storedRowCount: Object.values(stateRows).reduce((sum, count) => sum + count, 0),
        rowsPerSecond: processedRowsPerSecond ?? (1000 * rowCount) / Math.max(1, durationMs),
        batchMs: durationMs,
        watermarkMs: watermark?.getTime(),
        lastBatches: [...(total.lastBatches ?? []), last].slice(-lastBatchesMax),
      };
      const waitMs = reportedMs + reportEveryMs - performance.now();
      if (waitMs <= 0) send();
      else timer ??= setTimeout(send, waitMs).unref();
    },
    follow(finished, status) {
      const ask = (): void => void (isShown() && status().then(setStatus, () => undefined));
      const asking = setInterval(ask, statusEveryMs).unref();
      const stopAsking = (): void => clearInterval(asking);
      finished.then(stopAsking, stopAsking);
      finished.then(
        () => end({ state: "finished" }),
        (thrown: unknown) => end({ state: "failed", error: thrownText(thrown).slice(0, errorLengthMax) }),
      );
    },
  };
}
