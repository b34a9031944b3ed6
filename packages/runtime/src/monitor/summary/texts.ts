// Texts that the commands and the page share. Browsers run this file, too.
import type { JobStageReport, RunningTaskReport, WorkerReport } from "./reports.ts";

/** The filter of jobs searches this much of an error. */
export const remarkLengthMax = 1000;

export function cutText(text: string, lengthMax: number): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax - 1)}…` : text;
}

/** Returns, for example, "1 worker" or "1,200 workers". */
export function countText(count: number, noun: string): string {
  return `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
}

const byteUnits = ["B", "KiB", "MiB", "GiB", "TiB"];

export function bytesText(bytes: number | undefined): string {
  if (bytes === undefined) return "";
  const power = Math.min(byteUnits.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  const value = bytes / 1024 ** power;
  return `${value.toFixed(power > 0 && value < 10 ? 1 : 0)} ${byteUnits[power]}`;
}

export function durationText(ms: number | undefined): string {
  if (ms === undefined) return "";
  if (ms < 1000) return `${Math.max(0, Math.round(ms))} ms`;
  if (ms < 120_000) return `${(ms / 1000).toFixed(1)} s`;
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 120) return `${minutes} min ${Math.floor(ms / 1000) % 60} s`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} d ${hours % 24} h`;
}

/** Names the partition that a task reads, such as `2`, or `2 (part 3)` if the stage has split that partition. */
export function partitionText(task: number, { sharesMax = 1, splitPartitions }: JobStageReport): string {
  const partition = Math.floor(task / sharesMax);
  return splitPartitions?.includes(partition) === true
    ? `${partition} (part ${(task % sharesMax) + 1})`
    : `${partition}`;
}

export function slowTaskText({ stage, partition, partitionName, worker, runningMs }: RunningTaskReport): string {
  return `stage ${stage}, partition ${partitionName ?? partition} on ${worker}, for ${durationText(runningMs)}`;
}

export function workerStateOf({ isUp, isPaused, isDraining, exclusions }: WorkerReport): string {
  if (!isUp) return "link down";
  if (isDraining) return "draining";
  if (exclusions.some(({ stage }) => stage === undefined)) return "excluded";
  return isPaused ? "waits for memory" : "up";
}

/** Returns a sentence for each reason why the worker gets no tasks. */
export function exclusionTexts({ worker, exclusions }: WorkerReport): readonly string[] {
  return exclusions.map(({ stage, reason, forMs }) => {
    const what = stage === undefined ? "no tasks" : `no tasks of the stage ${stage}`;
    return `${worker} gets ${what} for another ${Math.ceil(forMs / 1000)} s: ${reason}`;
  });
}
