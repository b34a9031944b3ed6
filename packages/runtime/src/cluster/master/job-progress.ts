import type { EventEmitter } from "eventemitter3";
import type { JobEvents, JobFailure } from "../../core/job-events.ts";
import type { LoggedEnd, MasterState } from "../../core/master-state.ts";
import type { JobStageReport, TaskTimes } from "../wire/master-report.ts";

const noTotals = {
  doneCount: 0,
  failedCount: 0,
  overtakingCount: 0,
  rowCount: 0,
  fetchedBytes: 0,
  inputBytes: 0,
  shuffleReadBytes: 0,
  outputBytes: 0,
  spilledBytes: 0,
};

interface Counts {
  readonly about: Pick<JobStageReport, "stage" | "name" | "taskCount">;
  readonly totals: typeof noTotals;
  /** By attempt. */
  readonly startedAtMs: Map<string, number>;
  readonly tookMs: number[];
  readonly ranMs: number[];
  slowest?: { readonly partition: number; readonly ms: number };
}

/** The stages of the jobs of one term. */
export interface JobProgress {
  /** Counts the events of a job. Returns a function that reports its stages so far. */
  follow(job: string, emitter: EventEmitter<JobEvents>): () => readonly JobStageReport[];
  /** undefined: the job has not ended in this term. */
  stagesOfEnded(job: string): readonly JobStageReport[] | undefined;
}

/** Keeps the stages of an ended job for as long as the log has the job. */
export function createJobProgress(log: { readonly state: MasterState }): JobProgress {
  const ended = new Map<string, readonly JobStageReport[]>();
  return {
    follow(job, emitter) {
      const stages = countStages(emitter);
      emitter.once("jobFinished", () => {
        for (const other of ended.keys()) if (!log.state.jobs.has(other)) ended.delete(other);
        ended.set(job, stages());
      });
      return stages;
    },
    stagesOfEnded: (job) => ended.get(job),
  };
}

/** Returns the failure of a job in the form of the log. */
export function loggedFailure(failure: JobFailure | undefined): Pick<LoggedEnd, "why" | "stack"> {
  if (failure === undefined) return {};
  return { why: failure.message, ...(failure.stack === undefined ? {} : { stack: failure.stack }) };
}

function countStages(emitter: EventEmitter<JobEvents>): () => readonly JobStageReport[] {
  const stages = new Map<number, Counts>();
  emitter.on("stageStarted", ({ stage, name, taskCount }) => {
    stages.set(stage, {
      about: { stage, name, taskCount },
      totals: { ...noTotals },
      startedAtMs: new Map(),
      tookMs: [],
      ranMs: [],
    });
  });
  emitter.on("taskStarted", ({ stage, partition, attempt, overtakes, atMs }) => {
    const counts = stages.get(stage);
    if (counts === undefined) return;
    counts.startedAtMs.set(`${partition}.${attempt}`, atMs);
    if (overtakes) counts.totals.overtakingCount += 1;
  });
  emitter.on("taskFinished", (task) => {
    const counts = stages.get(task.stage);
    if (counts === undefined) return;
    const { totals, startedAtMs, tookMs, ranMs } = counts;
    totals.doneCount += 1;
    totals.rowCount += task.rowCount;
    for (const name of ["fetchedBytes", "inputBytes", "shuffleReadBytes", "outputBytes", "spilledBytes"] as const)
      totals[name] += task[name] ?? 0;
    const attempt = `${task.partition}.${task.attempt}`;
    const elapsedMs = task.atMs - (startedAtMs.get(attempt) ?? task.atMs);
    tookMs.push(elapsedMs);
    const ms = task.ranMs ?? elapsedMs;
    ranMs.push(ms);
    if (ms > (counts.slowest?.ms ?? -1)) counts.slowest = { partition: task.partition, ms };
    startedAtMs.delete(attempt);
  });
  emitter.on("taskFailed", ({ stage }) => {
    const counts = stages.get(stage);
    if (counts !== undefined) counts.totals.failedCount += 1;
  });
  return () =>
    [...stages.values()].map(({ about, totals, tookMs, ranMs, slowest }) => ({
      ...about,
      ...totals,
      took: timesOf(tookMs),
      ran: timesOf(ranMs),
      slowestPartition: slowest?.partition,
    }));
}

/** Quantiles by nearest rank, as on the page. */
function timesOf(durationsMs: readonly number[]): TaskTimes | undefined {
  const sorted = durationsMs.toSorted((left, right) => left - right);
  const at = (share: number): number => Math.round(sorted[Math.ceil(share * sorted.length) - 1] ?? 0);
  return sorted.length === 0 ? undefined : { medianMs: at(0.5), p95Ms: at(0.95), longestMs: at(1) };
}
