import type { StageReport, TaskAttempt } from "./job.ts";
import type { QueryProfile } from "./query-profile.ts";
import type { StreamReport } from "./stream-report.ts";

/** A stage in the plan of a job. */
export interface StageOutline {
  /** Id of the stage. */
  readonly stage: number;
  /** Name of the stage. */
  readonly name: string;
  /** As planned. `stageStarted` reports a larger number if skewed slices are divided (`Stage.division`). */
  readonly taskCount: number;
  /** Stages whose outputs this stage reads. */
  readonly reads: readonly number[];
  /** The stages of `reads` whose output is shuffled. Each task reads a part of all their outputs, or everything. */
  readonly shuffles: readonly number[];
  /** `Stage.label`. */
  readonly label?: string;
  /** `SliceDivision.sharesMax`. undefined: the stage does not divide skewed slices. */
  readonly sharesMax?: number;
}

/**
 * Measures of a task that has succeeded. Threads and the executor in process report them only if `taskStarted` has a
 * listener at the start of the job. In process, rows between stages have no bytes.
 */
export interface TaskMeasures {
  /** Rows read from files, from the driver and from other tasks, if the task counts them. */
  readonly inputRowCount?: number;
  /** Bytes read from files, and of the rows that the driver sent. Spark: input size. */
  readonly inputBytes?: number;
  /** Bytes read from the outputs of other tasks, including persisted ones. */
  readonly shuffleReadBytes?: number;
  /** The part of `shuffleReadBytes` that came from other workers. */
  readonly fetchedBytes?: number;
  /** Bytes written for later stages, or for the driver. Spark: shuffle write. */
  readonly outputBytes?: number;
  /** Bytes written to temporary files, because the task's rows did not fit into memory. */
  readonly spilledBytes?: number;
  /** How long the task ran on its thread, without the wait for a slot and for its inputs. */
  readonly ranMs?: number;
}

/** The error of a job, for people. Long strings are cut. */
export interface JobFailure {
  /** The message of the error. */
  readonly message: string;
  /** Stack of the error that the task threw. undefined: no task threw one. */
  readonly stack?: string;
}

/** The counts of a map, an actor or a generator. */
export interface WorkCounts {
  /** Number of finished items of a map, calls of an actor, or values of a generator. It includes the failed ones. */
  readonly doneCount: number;
  /** Number of failed items or calls. */
  readonly failedCount: number;
  /** Number of items of a map, as far as they are known. */
  readonly totalCount?: number;
  /** The error that has ended the work, or else that of its last failed item or call. */
  readonly error?: JobFailure & { readonly code: string };
}

/**
 * Events of running jobs, for people and logs. Times are milliseconds of a monotonic clock. For control flow, use the
 * promise that `run` returns.
 */
export interface JobEvents {
  /** A job has started. */
  jobStarted: [
    event: {
      readonly jobId: number;
      readonly name: string;
      /** `JobGraph.label`. */
      readonly label?: string;
      readonly taskCount: number;
      readonly stages: readonly StageOutline[];
      readonly atMs: number;
    },
  ];
  /** A stage has started. */
  stageStarted: [
    event: {
      readonly jobId: number;
      readonly stage: number;
      readonly name: string;
      readonly taskCount: number;
      readonly atMs: number;
    },
  ];
  /** A thread or a worker got the task, or an earlier master had sent it there already (`isAdopted`). */
  taskStarted: [
    event: TaskAttempt & {
      readonly jobId: number;
      readonly worker: string;
      readonly isAdopted: boolean;
      /** True for a speculative attempt. */
      readonly overtakes: boolean;
      /** Size of the rows that it gets from the driver and from other tasks. undefined: they are in the heap. */
      readonly givenBytes?: number;
      readonly atMs: number;
    },
  ];
  /**
   * The attempt was stopped because another one was faster. If it still waited for a worker, it had no `taskStarted`.
   */
  taskStopped: [event: TaskAttempt & { readonly jobId: number; readonly atMs: number }];
  /** An attempt at a task has succeeded. */
  taskFinished: [
    event: TaskAttempt &
      TaskMeasures & {
        readonly jobId: number;
        readonly rowCount: number;
        /** Set if the attempt had a `taskStarted`. */
        readonly worker?: string;
        readonly atMs: number;
      },
  ];
  /** An attempt at a task has failed. `willRetry` is true if another one follows. */
  taskFailed: [
    event: TaskAttempt & {
      readonly jobId: number;
      readonly message: string;
      readonly willRetry: boolean;
      /** Set if the attempt had a `taskStarted`. */
      readonly worker?: string;
      readonly atMs: number;
    },
  ];
  /** All tasks of a stage have succeeded. */
  stageFinished: [event: StageReport & { readonly jobId: number }];
  /** Cluster only. */
  workerJoined: [
    event: {
      readonly worker: string;
      readonly slotCount: number;
      /** Host name of its machine. */
      readonly host?: string;
      /** Address on which other workers reach it. */
      readonly address?: string;
      readonly atMs: number;
    },
  ];
  /** A worker has ended or stopped responding. */
  workerLost: [event: { readonly worker: string; readonly reason: string; readonly atMs: number }];
  /**
   * The worker gets no tasks of a stage (`j7.2`), or of any stage, for `forMs`, because too many tasks failed there.
   */
  workerExcluded: [
    event: {
      readonly worker: string;
      readonly stage: string | undefined;
      readonly reason: string;
      readonly forMs: number;
      readonly atMs: number;
    },
  ];
  /** The worker gets tasks although it is excluded, because no other worker is available. */
  workerSpared: [
    event: {
      readonly worker: string;
      readonly stage: string | undefined;
      readonly reason: string;
      readonly atMs: number;
    },
  ];
  /** The exclusion has ended. */
  workerReleased: [event: { readonly worker: string; readonly stage: string | undefined; readonly atMs: number }];
  /** The worker takes no new tasks because it is short of memory, or takes them again. */
  workerPaused: [
    event: {
      readonly worker: string;
      readonly isPaused: boolean;
      readonly residentBytes: number;
      readonly atMs: number;
    },
  ];
  /** Outputs that a job kept under this key were lost with a worker. They must be computed again. */
  keptLost: [event: { readonly key: string; readonly atMs: number }];
  /**
   * Spark only: a part of the program, of Node.js or of large values has been sent. The last event of an upload has all
   * its bytes.
   */
  uploadProgressed: [
    event: { readonly name: string; readonly bytesDone: number; readonly bytesTotal: number; readonly atMs: number },
  ];
  /** A `submit`, or an item of a `map`, has its result. */
  callFinished: [event: { readonly callId: number; readonly attempt: number; readonly atMs: number }];
  /** An attempt at a call of `submit` or `map` has failed. */
  callFailed: [
    event: {
      readonly callId: number;
      readonly attempt: number;
      readonly message: string;
      readonly willRetry: boolean;
      readonly atMs: number;
    },
  ];
  /**
   * A `submit`, a map, an actor, a call of an actor or a generator has started. Listeners run in the asynchronous
   * context of its caller.
   */
  workStarted: [
    event: {
      readonly workId: number;
      readonly kind: "call" | "map" | "actor" | "generator";
      /** The method and the function, such as `map(resize)`. */
      readonly name: string;
      /** The name with its call site, such as `map(resize) at server.ts:12`. */
      readonly label: string;
      readonly atMs: number;
    },
  ];
  /** The counts of such work have changed. It is reported at most four times a second. */
  workProgressed: [event: WorkCounts & { readonly workId: number; readonly atMs: number }];
  /** Work that had a `workStarted` has ended, with or without success. */
  workFinished: [
    event: WorkCounts & { readonly workId: number; readonly outcome: "succeeded" | "failed"; readonly atMs: number },
  ];
  /** The state of a query on a stream: at its start, at its end, and at most once a second in between. */
  streamReported: [event: StreamReport];
  /**
   * The profile of a running query has changed. The engine measures its operators only if this event has a listener at
   * the start of the query.
   */
  queryProfiled: [event: QueryProfile & { readonly queryId: number; readonly atMs: number }];
  /** An action on a frame has started. Listeners run in the asynchronous context of its caller. */
  queryStarted: [
    event: {
      readonly queryId: number;
      /** The action, such as `collect`. */
      readonly name: string;
      /** The action with its call site, such as `collect at report.ts:12`. */
      readonly label: string;
      readonly atMs: number;
    },
  ];
  /** An action on a frame has ended, with or without success, and has released its resources. */
  queryFinished: [
    event: {
      readonly queryId: number;
      readonly name: string;
      readonly label: string;
      readonly outcome: "succeeded" | "failed";
      readonly error?: JobFailure & { readonly code: string };
      /** Rows that it returned or wrote. */
      readonly rowCount: number;
      readonly durationMs: number;
      /** The part of the duration in which it waited for admission. */
      readonly queuedMs: number;
      readonly atMs: number;
    },
  ];
  /** A job has ended, with or without success. */
  jobFinished: [
    event: {
      readonly jobId: number;
      readonly outcome: "succeeded" | "failed";
      readonly error?: JobFailure;
      readonly atMs: number;
    },
  ];
}
