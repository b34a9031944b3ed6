import type { EventSource, Executor, JobEvents, StreamReport } from "@tutti/runtime";
import { describeFailure } from "@tutti/runtime/internal";
import { guardLogger, prometheusMetric } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { jobLabel } from "../../base/queries/job-label.ts";
import { QueryProfiler } from "../../base/queries/query-profiler.ts";
import type { Logger } from "../../base/warnings/logger.ts";
import type { StreamWatch } from "./frame-host.ts";
import type { FrameSession } from "./frame-session.ts";
import type { QueryObserver } from "./running-queries.ts";
import type { RunningQuery } from "./running-query.ts";

/** The emitter behind an executor's events. A program's own executor may have none. */
interface Emitter extends EventSource<JobEvents> {
  emit?<Name extends keyof JobEvents>(name: Name, ...event: JobEvents[Name]): unknown;
  listenerCount?(name: keyof JobEvents): number;
}

/** The caller has ended these queries, so they are no failures for an operator. */
const endedByCaller: ReadonlySet<string> = new Set(["canceled", "executor-closed"]);

const profileEveryMs = 250;

/** Contexts can share an executor and its events, so ids are unique in the thread. */
let queryCount = 0;

/** Reports the queries of a context as events, log messages and metrics. */
export class QueryMonitor implements QueryObserver {
  readonly #emitter: Emitter;
  readonly logger: Logger | undefined;
  readonly #countsByOutcome: Map<string, number> = new Map([["succeeded", 0]]);
  readonly #totals: Record<"durationMs" | "queuedMs" | "rowCount", number> = {
    durationMs: 0,
    queuedMs: 0,
    rowCount: 0,
  };

  readonly #isRemote: boolean;

  constructor({ events, isRemote }: Pick<Executor, "events" | "isRemote">, logger: Logger | undefined) {
    this.#emitter = events;
    this.#isRemote = isRemote;
    this.logger = logger ? guardLogger(logger) : undefined;
  }

  labelOf(name: string): string | undefined {
    const isHeard = this.#isHeard("queryStarted") || this.#isHeard("queryFinished") || this.logger !== undefined;
    // The call site costs a stack trace. The job of a loop over rows starts too late to find it by itself.
    return isHeard || this.#isRemote ? jobLabel(name) : undefined;
  }

  onStart(query: RunningQuery): ReturnType<QueryObserver["onStart"]> {
    const { name } = query.call;
    const label = query.call.label ?? this.labelOf(name);
    if (label !== undefined) query.scope.label = label;
    const about = { queryId: (queryCount += 1), name, label: label ?? name };
    const startedMs = performance.now();
    this.#emitter.emit?.("queryStarted", { ...about, atMs: startedMs });
    const endProfile = this.#isHeard("queryProfiled") ? this.#profile(query, about.queryId) : undefined;
    return (failure) => {
      endProfile?.();
      const atMs = performance.now();
      const error = failure && DatasetError.from(failure.error);
      this.#onFinished({
        ...about,
        outcome: error === undefined ? "succeeded" : "failed",
        ...(error && { error: { ...describeFailure(error), code: error.code, message: error.message } }),
        rowCount: query.rowCount,
        durationMs: atMs - startedMs,
        queuedMs: query.waits.totalMs,
        atMs,
      });
    };
  }

  /** Returns where streams report to: the events, and the master of a cluster. */
  watchOfStreams(reportToMaster: ((report: StreamReport) => void) | undefined): StreamWatch {
    return {
      report: (report) => {
        this.#emitter.emit?.("streamReported", report);
        reportToMaster?.(report);
      },
      // The driver of a master with a page listens to the profiles.
      isShown: () => this.#isHeard("streamReported") || this.#isHeard("queryProfiled"),
    };
  }

  #isHeard(name: keyof JobEvents): boolean {
    return (this.#emitter.listenerCount?.(name) ?? 0) > 0;
  }

  /** Reports the profile of a query as it changes. Returns the function that reports the last change. */
  #profile({ scope }: RunningQuery, queryId: number): () => void {
    let timer: NodeJS.Timeout | undefined;
    const report = (): void => {
      if (timer === undefined) return;
      clearTimeout(timer);
      timer = undefined;
      this.#emitter.emit?.("queryProfiled", { queryId, ...profiler.read(), atMs: performance.now() });
    };
    const profiler = new QueryProfiler(() => void (timer ??= setTimeout(report, profileEveryMs).unref()));
    scope.profiler = profiler;
    return report;
  }

  async metrics(session: FrameSession): Promise<string> {
    const { memoryBytes, spilledBytes, cachedCount, storedBytes } = await session.usage();
    const queries = session.queries.all;
    const waitingCount = queries.filter(({ waits }) => waits.pendingCount > 0).length;
    const outcomes = Array.from(this.#countsByOutcome, ([outcome, count]) => [{ outcome }, count] as const);
    const { durationMs, queuedMs, rowCount } = this.#totals;
    return [
      prometheusMetric(
        "tutti_queries_running",
        "Queries that have started and do not wait",
        queries.length - waitingCount,
      ),
      prometheusMetric("tutti_queries_waiting", "Queries that wait for admission", waitingCount),
      prometheusMetric(
        "tutti_queries_finished_total",
        "Queries that have succeeded, or failed with an error code",
        outcomes,
      ),
      prometheusMetric("tutti_query_seconds_total", "Duration of finished queries", durationMs / 1000),
      prometheusMetric(
        "tutti_query_queued_seconds_total",
        "Time that finished queries waited for admission",
        queuedMs / 1000,
      ),
      prometheusMetric("tutti_query_rows_total", "Rows that finished queries returned or wrote", rowCount),
      prometheusMetric("tutti_engine_memory_bytes", "Memory of the engine that the context uses", memoryBytes),
      prometheusMetric("tutti_engine_spilled_bytes", "Data that this engine has in temporary files", spilledBytes),
      prometheusMetric("tutti_cached_frames", "Results that the context keeps in the engine", cachedCount),
      prometheusMetric(
        "tutti_stored_rows_bytes",
        "Uncompressed size of rows from JavaScript outside the heap",
        storedBytes,
      ),
      await session.streams.metrics(),
    ].join("");
  }

  #onFinished(event: JobEvents["queryFinished"][0]): void {
    const { queryId, label, error, rowCount, durationMs, queuedMs } = event;
    const outcome = error?.code ?? "succeeded";
    this.#countsByOutcome.set(outcome, (this.#countsByOutcome.get(outcome) ?? 0) + 1);
    for (const field of ["durationMs", "queuedMs", "rowCount"] as const) this.#totals[field] += event[field];
    this.logger?.[error === undefined || endedByCaller.has(outcome) ? "debug" : "warn"](
      `query ${queryId} (${label}) ended after ${Math.round(durationMs)} ms, ${Math.round(queuedMs)} ms of them queued: ${error?.message ?? `${rowCount} rows`}`,
    );
    this.#emitter.emit?.("queryFinished", event);
  }
}
