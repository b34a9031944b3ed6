import { alignColumns } from "@tutti/stdx";
import { exclusionTexts, partitionText, slowTaskText, workerStateOf } from "../../monitor/summary/texts.ts";
import type { JobReport, JobStageReport } from "../../monitor/summary/reports.ts";
import type { MasterReport } from "../wire/master-report.ts";

type Cell = string | number;

const titleLengthMax = 60;

export function showWorkers({ workers }: MasterReport): string {
  const rows = workers.map((one) => {
    const { worker, host, address, slotCount, busySlotCount } = one;
    return [worker, address, `${busySlotCount} of ${slotCount}`, workerStateOf(one), host];
  });
  const why = workers.flatMap(exclusionTexts).map((text) => `${text}\n`);
  return [table(["worker", "address", "slots busy", "state", "host"], rows), ...why].join("");
}

export function showJobs({ jobs }: MasterReport, wallMs: number): string {
  const rows = jobs.map((job) => [
    job.job,
    shortTitleOf(job),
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
  const slowest = job.slowestTasks.map((task) => `running: ${slowTaskText(task)}\n`).join("");
  const activity = job.waitsFor === undefined ? slowest : `waits for ${job.waitsFor}\n`;
  const head = `${job.job}  ${titleOf(job)}  ${job.state}  ${secondsOf(job, wallMs)} s  of driver ${job.driver}${kept}\n${why}${activity}\n`;
  if (job.stages.length === 0) return `${head}this master knows no stages of the job\n`;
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
  "p50 ms": ({ ran }) => ran?.medianMs,
  "p95 ms": ({ ran }) => ran?.p95Ms,
  "longest ms": ({ slowestMs }) => slowestMs,
  "slowest partition": (stage) =>
    stage.slowestPartition === undefined ? undefined : partitionText(stage.slowestPartition, stage),
};

function titleOf({ name, label }: JobReport): string {
  return label ?? name;
}

/** A long name would push the other columns of all rows off the screen. */
function shortTitleOf(job: JobReport): string {
  const title = titleOf(job).replaceAll(/\s+/g, " ");
  return title.length <= titleLengthMax ? title : `${title.slice(0, titleLengthMax - 1)}…`;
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
