// The state of jobs, other work and workers, for the commands and the page.
import type { QueryProfile } from "../../core/query-profile.ts";

/** Work that a driver runs itself. A report leaves out the profile if that has not changed. */
export interface WorkReport extends Partial<QueryProfile> {
  /** Such as `q7` for a query. */
  readonly work: string;
  readonly kind: "query" | "map" | "actor" | "generator" | "call";
  /** Such as `count at report.ts:12`. */
  readonly label: string;
  /** `unfinished`: its process has ended, and the outcome is unknown. */
  readonly state: "running" | "succeeded" | "failed" | "canceled" | "unfinished";
  readonly startedAtMs: number;
  readonly endedAtMs?: number;
  /** Rows of a query, items of a map, calls of an actor, or values of a generator. */
  readonly doneCount?: number;
  readonly failedCount?: number;
  readonly totalCount?: number | undefined;
  /** How long a query has waited for admission. */
  readonly queuedMs?: number;
  /** Its error, or that of its last failed item or call. */
  readonly why?: string | undefined;
  readonly stack?: string | undefined;
}

export interface JobReport {
  readonly job: string;
  readonly name: string;
  /** `JobGraph.label`, such as `count at report.ts:12`. undefined: the job has only its name. */
  readonly label: string | undefined;
  readonly driver: string;
  /**
   * `waiting`: a job of an earlier master needs a worker or a driver. `unfinished`: its master has ended, and the
   * outcome is unknown.
   */
  readonly state: "waiting" | "running" | "succeeded" | "failed" | "canceled" | "unfinished";
  readonly startedAtMs: number;
  readonly endedAtMs: number | undefined;
  /** True if the job outlives its driver. */
  readonly isDetached: boolean;
  /** Size of the stored result of a detached job. undefined: none, or deleted. */
  readonly resultBytes: number | undefined;
  /** Why the job failed. */
  readonly why: string | undefined;
  /** Stack of the error that made a task fail. */
  readonly stack: string | undefined;
  /** Why an open job has no running task, such as `slots: …`. undefined: it has one, or it has ended. */
  readonly waitsFor: string | undefined;
  /** The tasks that have been running longest, the slowest first. */
  readonly slowestTasks: readonly RunningTaskReport[];
  /** Empty if the job ran under a master with another event log. */
  readonly stages: readonly JobStageReport[];
}

export interface RunningTaskReport {
  readonly stage: number;
  readonly partition: number;
  readonly worker: string;
  readonly runningMs: number;
  /** Set if the stage may split skewed partitions, such as `2 (part 3)`. */
  readonly partitionName?: string;
}

export interface JobStageReport {
  readonly stage: number;
  readonly name: string;
  /** Stages whose outputs this stage reads. */
  readonly reads: readonly number[];
  readonly taskCount: number;
  readonly doneCount: number;
  readonly failedCount: number;
  /** Number of speculative attempts. */
  readonly overtakingCount: number;
  readonly rowCount: number;
  /** Set if several tasks may share a skewed partition. Task `partition * sharesMax + part` then reads a part. */
  readonly sharesMax?: number;
  /** The skewed partitions that it has split. */
  readonly splitPartitions?: readonly number[];
  /** Sums of the `TaskMeasures` of its tasks. */
  readonly inputRowCount: number;
  readonly fetchedBytes: number;
  readonly inputBytes: number;
  readonly shuffleReadBytes: number;
  readonly outputBytes: number;
  readonly spilledBytes: number;
  /** Durations of its tasks from start to end, as the master sees them. undefined: none has ended. */
  readonly took: TaskTimes | undefined;
  /** The partition whose task has run longest, also if it has not finished. undefined: none has started. */
  readonly slowestPartition: number | undefined;
  readonly slowestWorker: string | undefined;
  readonly slowestMs: number | undefined;
  /** How long its tasks ran on their threads, without the wait for a slot and for inputs. undefined: none has ended. */
  readonly ran: TaskTimes | undefined;
}

export interface TaskTimes {
  readonly shortestMs: number;
  readonly p25Ms: number;
  readonly medianMs: number;
  readonly p75Ms: number;
  readonly p95Ms: number;
  readonly longestMs: number;
}

export interface WorkerReport {
  readonly worker: string;
  /** Host name of its machine. */
  readonly host: string;
  readonly address: string;
  readonly slotCount: number;
  readonly busySlotCount: number;
  readonly isUp: boolean;
  /** True if the worker takes no new tasks because it is short of memory. */
  readonly isPaused: boolean;
  /** True if the worker takes no new tasks, and ends when its outputs are not needed. */
  readonly isDraining: boolean;
  /** Stages from which the worker is excluded, with reasons. */
  readonly exclusions: readonly ExclusionReport[];
  /** Last reported memory of the worker's process. */
  readonly residentBytes: number | undefined;
}

export interface ExclusionReport {
  /** Such as `j7.2`. undefined: all stages. */
  readonly stage: string | undefined;
  readonly reason: string;
  /** Remaining time of the exclusion. */
  readonly forMs: number;
}
