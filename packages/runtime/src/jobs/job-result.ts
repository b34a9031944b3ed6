import type { StageReport } from "../core/job.ts";
import type { TaskNote } from "../core/task.ts";

/** Limits of a job. */
export interface RunOptions {
  /**
   * Aborting ends the job with `canceled`. Its tasks stop at their next batch. A task that does not stop within a
   * second loses its thread.
   */
  readonly signal?: AbortSignal | undefined;
  /** The job fails with `timeout` if it takes longer. Default: no limit. */
  readonly timeoutMs?: number | undefined;
}

/**
 * The options of `Executor.run` that dataset may pass.
 * @internal
 */
export interface WatchedRunOptions extends RunOptions {
  /** Called with the `jobId` of the job's events, before the first of them. */
  readonly onJobId?: ((jobId: number) => void) | undefined;
}

/** Result of a job. */
export interface JobResult {
  /** Rows of the result stage: one array for each partition that ran, in partition order. */
  readonly partitions: readonly (readonly unknown[])[];
  /** Notes of the tasks for the driver, in the order of stages and partitions. Each successful task counts once. */
  readonly notes: readonly TaskNote[];
  /** Keys ({@link Stage.keepAs}) of the stages whose outputs the executor keeps. */
  readonly kept: readonly string[];
  /** In the order in which the stages finished. */
  readonly stages: readonly StageReport[];
}
