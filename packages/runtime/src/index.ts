/**
 * Runs your functions in this thread, on worker threads or on other machines.
 *
 * {@link createExecutor} returns an {@link Executor}. It sends a function together with the variables and imports that
 * it uses, so you need no separate file for the threads.
 *
 * ```ts
 * import { createExecutor } from "@tutti/runtime";
 *
 * const executor = createExecutor({ threads: 2 });
 * const exponent = 3;
 * console.log(await executor.map([1, 2, 3], (x) => x ** exponent)); // => [ 1, 8, 27 ]
 * await executor.close();
 * ```
 *
 * - Values are copied. {@link broadcast} sends a large table only once, and {@link registerClass} keeps your classes.
 * - Each thread loads your modules again. {@link perThread} gives each one its own client or model.
 * - A call that throws, hangs or fills its heap fails alone, with a {@link RuntimeError}.
 * - {@link createPool} adds what a server needs: warm threads, a limit for the queue, and statistics. Its
 *   {@link Actor}s keep objects on threads, and its streams return the values of generators.
 * - A {@link JobGraph} has stages of tasks that read each other's output. `@tutti/dataset` runs its RDDs that way.
 *
 * `@tutti/runtime/cluster` has executors with the same interface, whose workers are other processes.
 *
 * @module
 */
export { broadcast, type Broadcast, type BroadcastShipment, type CapturedBroadcast } from "./broadcast/broadcast.ts";
export type { BroadcastPayload } from "./broadcast/payload.ts";
export { withBindings } from "./shipping/closure/capture/bindings.ts";
export { createExecutor, type ExecutorOptions } from "./executor/create-executor.ts";
export { createPool, type Pool, type PoolOptions, type PoolStats } from "./executor/create-pool.ts";
export type {
  Actor,
  ActorCallOptions,
  ActorMethods,
  ActorResult,
  PoolCallOptions,
  PoolSubmitter,
  UntypedExport,
} from "./actors/actor.ts";
export type { Durations } from "./calls/call-times.ts";
export { exportOf, type ExportedFunction } from "./shipping/closure/modules/export-of.ts";
export { registerClass } from "./shipping/register-class.ts";
export type { ClassCodec } from "./codec/registered-classes.ts";
export { nativeMemoryBytes } from "./threads/native-memory.ts";
export { perThread } from "./shipping/state/per-thread.ts";
export type { ProjectOptions } from "./shipping/project/project-options.ts";
export type { Logger } from "./logger.ts";
export type { StateOptions } from "./shipping/state/state-options.ts";
export { reportProgress } from "./calls/call-notes.ts";
export { callSignal } from "./calls/call-signal.ts";
export { move, transfer, type Movable } from "./calls/moved.ts";
export type {
  Awaitable,
  CallOptions,
  ItemOutcome,
  MapOptions,
  MapProgress,
  Submitter,
  TaskProgressSource,
} from "./calls/submitter.ts";
export { createInProcessExecutor } from "./executor/in-process.ts";
export { createThreadExecutor, type ThreadExecutorOptions } from "./executor/threads.ts";
export type { EventSource, Executor } from "./executor/executor.ts";
export type { CloseOptions } from "./calls/open-work.ts";
export type { JobResult, RunOptions } from "./jobs/job-result.ts";
export { traceJobs, type TraceJobsOptions } from "./monitor/trace-jobs.ts";
export { showProgress, type ProgressStream } from "./monitor/show-progress.ts";
export type { MonitorOptions, WebAddress } from "./monitor/monitor-options.ts";
export type { JobEvents, JobFailure, StageOutline, TaskMeasures, WorkCounts } from "./core/job-events.ts";
export type { FunctionTime, PlanLine, QueryProfile } from "./core/query-profile.ts";
export type { StreamBatchReport, StreamReport } from "./core/stream-report.ts";
export type {
  AnyFunction,
  JobGraph,
  KeepPlace,
  OutputSource,
  SliceDivision,
  Stage,
  StageInput,
  StageReport,
  TaskAttempt,
  TaskModule,
} from "./core/job.ts";
export type { TaskContext, TaskFunction, TaskInput, TaskMemory, TaskMeter, TaskNote, TaskOutput } from "./core/task.ts";
export { RuntimeError, type RuntimeErrorCode, type RuntimeErrorOptions } from "./runtime-error.ts";
export type { Refusal, RefusalReason } from "./runtime-error.ts";
