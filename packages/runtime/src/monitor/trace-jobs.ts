import type { Span, Tracer } from "@opentelemetry/api";
import { kinds } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../call-checks.ts";
import type { JobEvents } from "../core/job-events.ts";
import type { TaskAttempt } from "../core/job.ts";
import type { EventSource } from "../executor/executor.ts";
import { RuntimeError } from "../runtime-error.ts";
import { listenTo, type Listeners } from "./listen-to.ts";

type Api = typeof import("@opentelemetry/api");

/** Options of {@link traceJobs}. */
export interface TraceJobsOptions {
  /** Default: the tracer named `@tutti/runtime` of the registered provider. */
  readonly tracer?: Tracer;
}

/**
 * Reports the work of an executor to OpenTelemetry: a span for each job, below it one for each stage, and below these
 * one for each attempt at a task. A query on a frame, a `submit`, a map, a generator and a call of an actor have one
 * span each. These and the spans of jobs are below the span that is active at their call, such as that of a request. A
 * failed one has its cause. Needs the package `@opentelemetry/api`, and rejects with `invalid-argument` if it is not
 * installed. Returns a function that stops it and ends open spans.
 *
 * ```ts
 * import { createExecutor, traceJobs } from "@tutti/runtime";
 *
 * const executor = createExecutor({ threads: 0 });
 * const stop = await traceJobs(executor.events); // spans go to the provider that the program has registered
 * stop();
 * await executor.close();
 * ```
 */
export async function traceJobs(events: EventSource<JobEvents>, options: TraceJobsOptions = {}): Promise<() => void> {
  checkArguments("traceJobs", arguments, 2);
  options ??= {};
  checkOptions("traceJobs", options, { tracer: kinds.object });
  const api = await loadApi();
  const tracer = options.tracer ?? api.trace.getTracer("@tutti/runtime");
  const spans = new JobSpans(api, tracer);
  const stopListening = listenTo(events, spans.listeners());
  return () => {
    stopListening();
    spans.endAll();
  };
}

async function loadApi(): Promise<Api> {
  try {
    return await import("@opentelemetry/api");
  } catch (cause) {
    const what = "traceJobs requires the package @opentelemetry/api: npm install @opentelemetry/api";
    throw new RuntimeError("invalid-argument", what, { cause });
  }
}

/**
 * Open spans, by path: `7` for a job, `7.0` for a stage, `7.0.3.1` for an attempt, `q7` for a query, `w7` for a call.
 * OpenTelemetry takes the monotonic times of events as they are.
 */
class JobSpans {
  readonly #api: Api;
  readonly #tracer: Tracer;
  readonly #open: Map<string, Span> = new Map();

  constructor(api: Api, tracer: Tracer) {
    this.#api = api;
    this.#tracer = tracer;
  }

  listeners(): Listeners {
    return {
      queryStarted: ({ queryId, name, label, atMs }) => {
        const options = { startTime: atMs, attributes: { "tutti.query": queryId, "tutti.label": label } };
        this.#open.set(`q${queryId}`, this.#tracer.startSpan(name, options, this.#api.context.active()));
      },
      queryFinished: ({ queryId, rowCount, queuedMs, error, atMs }) => {
        const path = `q${queryId}`;
        const attributes = {
          "tutti.rows": rowCount,
          "tutti.queued_ms": queuedMs,
          ...(error && { "error.type": error.code }),
        };
        this.#open.get(path)?.setAttributes(attributes);
        if (error === undefined) this.#end(path, atMs);
        else this.#fail(path, error.message, atMs);
      },
      workStarted: ({ workId, kind, name, label, atMs }) => {
        // An actor outlives the request that has started it.
        if (kind !== "actor") this.#begin(`w${workId}`, { name, atMs, attributes: { "tutti.label": label } });
      },
      workFinished: ({ workId, outcome, doneCount, failedCount, error, atMs }) => {
        const path = `w${workId}`;
        if (doneCount > 0)
          this.#open.get(path)?.setAttributes({ "tutti.items": doneCount, "tutti.failed": failedCount });
        if (outcome === "succeeded" || error === undefined) return this.#end(path, atMs);
        this.#open.get(path)?.setAttribute("error.type", error.code);
        this.#fail(path, error.message, atMs);
      },
      jobStarted: ({ jobId, name, taskCount, atMs }) => {
        this.#begin(`${jobId}`, { name, atMs, attributes: { "tutti.job": jobId, "tutti.tasks": taskCount } });
      },
      stageStarted: ({ jobId, stage, name, taskCount, atMs }) => {
        const attributes = { "tutti.job": jobId, "tutti.stage": stage, "tutti.tasks": taskCount };
        this.#begin(`${jobId}.${stage}`, { name, atMs, attributes });
      },
      taskStarted: ({ worker, isAdopted, overtakes, atMs, ...task }) => {
        const { jobId, stage, partition, attempt } = task;
        const attributes = {
          "tutti.job": jobId,
          "tutti.stage": stage,
          "tutti.partition": partition,
          "tutti.attempt": attempt,
          "tutti.worker": worker,
          "tutti.adopted": isAdopted,
          "tutti.overtakes": overtakes,
        };
        this.#begin(pathOf(task), { name: `task ${stage}.${partition}`, atMs, attributes });
      },
      taskFinished: ({ rowCount, fetchedBytes = 0, atMs, ...task }) => {
        const attributes = { "tutti.rows": rowCount, "tutti.fetched_bytes": fetchedBytes };
        this.#open.get(pathOf(task))?.setAttributes(attributes);
        this.#end(pathOf(task), atMs);
      },
      taskFailed: ({ message, atMs, ...task }) => this.#fail(pathOf(task), message, atMs),
      taskStopped: ({ atMs, ...task }) => {
        this.#open.get(pathOf(task))?.setAttribute("tutti.overtaken", true);
        this.#end(pathOf(task), atMs);
      },
      stageFinished: ({ jobId, stage, rowCount, failedAttemptCount, endedAtMs }) => {
        const path = `${jobId}.${stage}`;
        const attributes = { "tutti.rows": rowCount, "tutti.failed_attempts": failedAttemptCount };
        this.#open.get(path)?.setAttributes(attributes);
        this.#end(path, endedAtMs);
      },
      jobFinished: ({ jobId, outcome, error, atMs }) => {
        // Running stages and attempts end with the job.
        for (const path of [...this.#open.keys()]) if (path.startsWith(`${jobId}.`)) this.#end(path, atMs);
        if (outcome === "failed") this.#fail(`${jobId}`, error?.message ?? "the job failed", atMs);
        else this.#end(`${jobId}`, atMs);
      },
    };
  }

  endAll(): void {
    for (const path of [...this.#open.keys()].toReversed()) this.#end(path, performance.now());
  }

  #begin(path: string, { name, atMs, attributes }: SpanAbout): void {
    const stagePath = path.split(".").slice(0, 2).join(".");
    const parent = path.includes(".") ? this.#parentOf(path, stagePath) : undefined;
    const active = this.#api.context.active();
    const context = parent === undefined ? active : this.#api.trace.setSpan(active, parent);
    this.#open.get(path)?.end();
    this.#open.set(path, this.#tracer.startSpan(name, { startTime: atMs, attributes }, context));
  }

  /** Returns the job's span for a task of an ended stage, whose lost output is recomputed. */
  #parentOf(path: string, stagePath: string): Span | undefined {
    const ofStage = path === stagePath ? undefined : this.#open.get(stagePath);
    return ofStage ?? this.#open.get(path.slice(0, path.indexOf(".")));
  }

  #fail(path: string, message: string, atMs: number): void {
    this.#open.get(path)?.setStatus({ code: this.#api.SpanStatusCode.ERROR, message });
    this.#end(path, atMs);
  }

  #end(path: string, atMs: number): void {
    this.#open.get(path)?.end(atMs);
    this.#open.delete(path);
  }
}

interface SpanAbout {
  readonly name: string;
  readonly atMs: number;
  readonly attributes: Readonly<Record<string, string | number | boolean>>;
}

function pathOf({ jobId, stage, partition, attempt }: TaskAttempt & { readonly jobId: number }): string {
  return `${jobId}.${stage}.${partition}.${attempt}`;
}
