import type { StageOutline, TaskMeasures } from "../../core/job-events.ts";
import type { JobStageReport } from "./reports.ts";
import { Durations } from "./durations.ts";

const measureNames = [
  "inputRowCount",
  "fetchedBytes",
  "inputBytes",
  "shuffleReadBytes",
  "outputBytes",
  "spilledBytes",
] as const;

type Totals = Record<(typeof measureNames)[number] | "failedCount" | "overtakingCount" | "rowCount", number>;

export interface TaskTime {
  readonly partition: number;
  readonly worker: string | undefined;
  readonly ms: number;
}

/** The counts of a stage whose job may continue. */
export class StageSummary {
  readonly #outline: Pick<StageOutline, "stage" | "reads" | "sharesMax">;
  /** Replaces the name. */
  readonly #label: string | undefined;
  readonly #splitPartitions: Set<number> = new Set();
  name: string;
  taskCount: number;
  hasStarted = false;
  /** Sums over all attempts, including those that recompute an output. */
  readonly totals: Totals = {
    failedCount: 0,
    overtakingCount: 0,
    rowCount: 0,
    inputRowCount: 0,
    fetchedBytes: 0,
    inputBytes: 0,
    shuffleReadBytes: 0,
    outputBytes: 0,
    spilledBytes: 0,
  };
  /** Partitions whose task has succeeded. */
  readonly done: Set<number> = new Set();
  readonly #took: Durations = new Durations();
  readonly #ran: Durations = new Durations();
  #slowest: TaskTime | undefined;

  constructor({ stage, name, label, taskCount, reads, sharesMax }: Omit<StageOutline, "shuffles">) {
    this.#outline = { stage, reads, ...(sharesMax !== undefined && { sharesMax }) };
    this.#label = label;
    this.name = name;
    this.taskCount = taskCount;
  }

  start(partition: number): void {
    // A task that runs again has lost its output.
    this.done.delete(partition);
    const { sharesMax = 1 } = this.#outline;
    if (partition % sharesMax > 0) this.#splitPartitions.add(Math.floor(partition / sharesMax));
  }

  /** Takes the time of a task that has finished, or that was still running at the end of its job. */
  addTime(task: TaskTime): void {
    this.#slowest = slowerOf(this.#slowest, task);
  }

  finish(task: TaskMeasures & { partition: number; rowCount: number; worker?: string }, tookMs: number): void {
    const { partition, worker, ranMs: ms = tookMs } = task;
    this.done.add(partition);
    this.totals.rowCount += task.rowCount;
    for (const name of measureNames) this.totals[name] += task[name] ?? 0;
    this.#took.add(tookMs);
    this.#ran.add(ms);
    this.addTime({ partition, worker, ms });
  }

  report(running: readonly TaskTime[]): JobStageReport {
    const slowest = running.reduce(slowerOf, this.#slowest);
    return {
      ...this.#outline,
      ...(this.#splitPartitions.size > 0 && { splitPartitions: [...this.#splitPartitions] }),
      name: this.#label ?? this.name,
      taskCount: Math.max(this.taskCount, this.done.size),
      doneCount: this.done.size,
      ...this.totals,
      took: this.#took.times(),
      ran: this.#ran.times(),
      slowestPartition: slowest?.partition,
      slowestWorker: slowest?.worker,
      slowestMs: slowest && Math.round(slowest.ms),
    };
  }
}

function slowerOf(one: TaskTime | undefined, other: TaskTime): TaskTime {
  return one !== undefined && one.ms >= other.ms ? one : other;
}
