import type { StreamReport } from "../../core/stream-report.ts";
import type { StreamView } from "./page-view.ts";

/** Number of streams that stay listed after their end. Failed ones are dropped last. */
const endedMax = 20;

/** The rate of a stream covers this time, so that it is 0 for an idle stream. */
const rateWindowMs = 10_000;

type Total = "batchCount" | "rowCount" | "lateRowCount";

interface StreamSummary {
  readonly report: StreamReport;
  readonly firstMs: number;
  /** The new rows of its recent reports. */
  readonly arrivals: readonly { readonly atMs: number; readonly rowCount: number }[];
}

/** The last report of each stream. */
export class StreamSummaries {
  readonly #streams: Map<string, StreamSummary> = new Map();
  readonly #droppedTotals: Record<Total, number> = { batchCount: 0, rowCount: 0, lateRowCount: 0 };
  droppedCount = 0;

  apply(report: StreamReport, atMs: number): void {
    const known = this.#streams.get(report.stream);
    const rowCount = Math.max(0, report.rowCount - (known?.report.rowCount ?? report.rowCount));
    const arrivals = [...(known?.arrivals.filter((one) => one.atMs > atMs - rateWindowMs) ?? []), { atMs, rowCount }];
    this.#streams.set(report.stream, { report, firstMs: known?.firstMs ?? atMs, arrivals });
    if (report.state !== "running") this.#trim(report.stream);
  }

  /** Call this after an election, or at the end of a log. Each driver reports its streams to the new master itself. */
  disconnectAll(): void {
    this.#trim(undefined);
    for (const [stream, one] of this.#streams)
      if (one.report.state === "running")
        this.#streams.set(stream, { ...one, report: { ...one.report, state: "lost" } });
  }

  reports(): readonly StreamReport[] {
    return Array.from(this.#streams.values(), ({ report }) => report);
  }

  /** Returns a sum over all streams, including the dropped ones. */
  total(name: Total): number {
    return this.reports().reduce((sum, report) => sum + report[name], this.#droppedTotals[name]);
  }

  views(nowMs: number): readonly StreamView[] {
    return Array.from(this.#streams.values(), ({ report, firstMs, arrivals }) => {
      const recent = arrivals.filter(({ atMs }) => report.state === "running" && atMs > nowMs - rateWindowMs);
      const seconds = Math.min(rateWindowMs, Math.max(1000, nowMs - firstMs)) / 1000;
      const recentRowsPerSecond = recent.reduce((sum, { rowCount }) => sum + rowCount, 0) / seconds;
      return { ...report, recentRowsPerSecond, phaseMs: report.phase && nowMs - report.phase.sinceMs };
    });
  }

  #trim(spared: string | undefined): void {
    const ended = this.reports().filter(({ state, stream }) => state !== "running" && stream !== spared);
    ended.sort((left, right) => Number(left.state === "failed") - Number(right.state === "failed"));
    for (const report of ended.slice(0, 1 - endedMax)) {
      this.#streams.delete(report.stream);
      this.droppedCount += 1;
      for (const name of ["batchCount", "rowCount", "lateRowCount"] as const) this.#droppedTotals[name] += report[name];
    }
  }
}
