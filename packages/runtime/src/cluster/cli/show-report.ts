import { alignColumns } from "@tutti/stdx";
import type { JobReport, JobStageReport, MasterReport } from "../wire/master-report.ts";

type Cell = string | number;

export function showWorkers({ workers }: MasterReport): string {
  const rows = workers.map((one) => {
    const { worker, host, address, slotCount, busySlotCount } = one;
    return [worker, address, `${busySlotCount} of ${slotCount}`, stateOf(one), host];
  });
  const why = workers.flatMap(({ worker, exclusions }) =>
    exclusions.map(({ stage, reason, forMs }) => {
      const what = stage === undefined ? "no tasks" : `no tasks of the stage ${stage}`;
      return `${worker} gets ${what} for another ${Math.ceil(forMs / 1000)} s: ${reason}\n`;
    }),
  );
  return [table(["worker", "address", "slots busy", "state", "host"], rows), ...why].join("");
}

function stateOf({ isUp, isPaused, isDraining, exclusions }: MasterReport["workers"][number]): string {
  if (!isUp) return "link down";
  if (isDraining) return "draining";
  if (exclusions.some(({ stage }) => stage === undefined)) return "excluded";
  return isPaused ? "waits for memory" : "up";
}

export function showJobs({ jobs }: MasterReport, wallMs: number): string {
  const rows = jobs.map((job) => [
    job.job,
    titleOf(job),
    job.state,
    secondsOf(job, wallMs),
    tasksOf(job),
    resultOf(job),
  ]);
  return table(["job", "name", "state", "seconds", "tasks done", "result"], rows);
}

export function showJob(job: JobReport, wallMs: number): string {
  const kept = resultOf(job) === "" ? "" : `  ${resultOf(job)}`;
  const why = [job.why, job.stack].flatMap((text) => (text === undefined ? [] : `${text}\n`)).join("\n");
  const head = `${job.job}  ${titleOf(job)}  ${job.state}  ${secondsOf(job, wallMs)} s  of driver ${job.driver}${kept}\n${why}\n`;
  if (job.stages.length === 0) return `${head}no stages have run under this master\n`;
  const rows = job.stages.map((stage) => Object.values(stageColumns).map((cellOf) => cellOf(stage) ?? ""));
  return head + table(Object.keys(stageColumns), rows);
}

/** undefined: no task has ended. */
const stageColumns: Readonly<Record<string, (stage: JobStageReport) => Cell | undefined>> = {
  stage: ({ stage }) => stage,
  "what it does": ({ name }) => name,
  tasks: ({ doneCount, taskCount }) => `${doneCount} of ${taskCount}`,
  failed: ({ failedCount }) => failedCount,
  speculative: ({ overtakingCount }) => overtakingCount,
  rows: ({ rowCount }) => rowCount,
  "bytes read": ({ inputBytes }) => inputBytes,
  "shuffle read": ({ shuffleReadBytes }) => shuffleReadBytes,
  "of which fetched": ({ fetchedBytes }) => fetchedBytes,
  "shuffle write": ({ outputBytes }) => outputBytes,
  spilled: ({ spilledBytes }) => spilledBytes,
  "p50 ms": ({ took, ran = took }) => ran?.medianMs,
  "p95 ms": ({ took, ran = took }) => ran?.p95Ms,
  "longest ms": ({ took, ran = took }) => ran?.longestMs,
  "slowest partition": ({ slowestPartition }) => slowestPartition,
};

function titleOf({ name, label }: JobReport): string {
  return label ?? name;
}

function resultOf({ isDetached, resultBytes, endedAtMs }: JobReport): string {
  if (!isDetached) return "";
  if (endedAtMs === undefined) return "detached";
  return resultBytes === undefined ? "detached, result gone" : `detached, result of ${resultBytes} bytes kept`;
}

function secondsOf({ startedAtMs, endedAtMs }: JobReport, wallMs: number): string {
  return (((endedAtMs ?? wallMs) - startedAtMs) / 1000).toFixed(1);
}

function tasksOf({ stages }: JobReport): string {
  const sum = (count: (stage: JobReport["stages"][number]) => number): number =>
    stages.reduce((total, stage) => total + count(stage), 0);
  return stages.length === 0 ? "" : `${sum(({ doneCount }) => doneCount)} of ${sum(({ taskCount }) => taskCount)}`;
}

function table(columns: readonly string[], rows: readonly (readonly Cell[])[]): string {
  if (rows.length === 0) return "none\n";
  const lines = alignColumns([columns, ...rows.map((row) => row.map(String))]);
  return `${lines.join("\n")}\n`;
}
