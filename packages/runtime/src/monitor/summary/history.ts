import { closeSync, fstatSync, openSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import { RuntimeError } from "../../runtime-error.ts";
import { EventSummary, type Listed } from "./event-summary.ts";
import { JobSummary, type Surroundings } from "./job-summary.ts";
import { isJobEvent, type LoggedEvent } from "./logged-event.ts";
import type { JobRow, JobView, PageQuery, PageView, WorkView } from "./page-view.ts";
import { applyLine, readLines } from "./read-events.ts";
import { countText } from "./texts.ts";
import { WorkSummary } from "./work-summary.ts";
import { compareRows, viewSummary } from "./view-summary.ts";

/** Lines between two checks for a signal. */
const linesPerTurn = 20_000;

/** All jobs of a history have ended, so their reports do not depend on the time or the workers. */
const afterEnd: Surroundings = { nowMs: 0, workers: [] };

/** The part of the file that has the events of a job. */
interface JobPlace {
  readonly start: number;
  end: number;
  /** The masters that have run the job. Other clusters may have a job with the same id. */
  readonly masters: string[];
}

export interface History {
  readonly summary: EventSummary;
  readonly eventCount: number;
  readonly jobCount: number;
  readonly view: (query: PageQuery) => PageView;
  close(): void;
}

/**
 * Reads a whole event log. It keeps a row for each job, and reads the details of a job from the file when a page asks
 * for them.
 */
export async function openHistory(path: string, signal?: AbortSignal): Promise<History> {
  let file: number | undefined;
  try {
    file = openSync(path, "r");
    return await readHistory(path, file, signal);
  } catch (cause) {
    if (file !== undefined) closeSync(file);
    if (cause instanceof RuntimeError) throw cause;
    throw new RuntimeError("invalid-argument", `cannot read the event log ${path}: ${String(cause)}`, { cause });
  }
}

async function readHistory(path: string, file: number, signal: AbortSignal | undefined): Promise<History> {
  const places = new Map<Listed, JobPlace>();
  const entries = new Map<string, { readonly row: JobRow; readonly place: JobPlace | undefined }>();
  const addEntry = (job: Listed): void => {
    entries.set(job.key, { row: job.row(afterEnd), place: places.get(job) });
    places.delete(job);
  };
  const summary = new EventSummary(addEntry);
  let eventCount = 0;
  let skippedCount = 0;
  for (const line of readLines(file)) {
    const isEvent = applyLine(line, (event, atMs) => {
      const job = summary.apply(event, atMs);
      if (job === undefined) return;
      const place = places.get(job) ?? { start: line.start, end: line.end, masters: [event.master] };
      places.set(job, place);
      place.end = line.end;
      if (!place.masters.includes(event.master)) place.masters.push(event.master);
    });
    if (isEvent) eventCount += 1;
    else if (line.text?.trim() !== "") skippedCount += 1;
    if ((eventCount + skippedCount) % linesPerTurn === 0) await nextTurn();
    if (signal?.aborted === true) throw new RuntimeError("canceled", `stopped while reading ${path}`);
  }
  if (eventCount === 0 && skippedCount > 0) {
    const what = `${path} is no event log: it has no line that a master or a program has written`;
    throw new RuntimeError(
      "invalid-argument",
      `${what}; pass the uncompressed file of tutti master --event-log, or of the option eventLog`,
    );
  }
  summary.interrupt();
  // A master reports the streams of a lost driver, but a killed program cannot.
  if (summary.cluster.program !== undefined) summary.streams.disconnectAll();
  const kept = new Map([...summary.jobs.all(), ...summary.work.all()].map((job) => [job.key, job]));
  for (const job of kept.values()) addEntry(job);

  let shown: JobView | WorkView | undefined;
  const viewOf = (key: string): typeof shown => {
    if (shown?.key === key) return shown;
    const { row, place } = entries.get(key) ?? {};
    const job = kept.get(key);
    const isWhole = job instanceof WorkSummary || (job !== undefined && job.attempts.size > 0);
    // A pipe cannot be read twice.
    const canReplay = row !== undefined && place !== undefined && fstatSync(file).isFile();
    shown = (isWhole || !canReplay ? job : replay(file, row, place))?.view(afterEnd);
    // The file may have been rewritten.
    return shown?.key === key ? shown : undefined;
  };
  const rows = Array.from(entries.values(), ({ row }) => row).sort(compareRows);
  const omissions = skippedCount === 0 ? [] : [`Skipped: ${countText(skippedCount, "line")} without an event.`];
  const nowMs = summary.lastMs ?? 0;
  const parts = { nowMs, workers: summary.reportWorkers(nowMs), index: { rows, viewOf, omissions } };
  return {
    summary,
    eventCount,
    jobCount: rows.length,
    view: (query) => viewSummary(summary, query, { ...parts, source: { kind: "history", file: path } }),
    close: () => closeSync(file),
  };
}

/** Rebuilds a job or other work from its part of the file. */
function replay(file: number, row: JobRow, place: JobPlace): Listed {
  let work: WorkSummary | undefined;
  const job = new JobSummary(row.job, row.cluster, row.startedAtMs);
  const apply = (event: LoggedEvent, atMs: number): void => {
    if (!place.masters.includes(event.master)) return;
    if (event.event === "elected") job.interrupt();
    else if (event.event === "workerLost") job.attempts.loseWorker(event.worker, atMs);
    else if (isJobEvent(event) && event.job === row.job) job.apply(event, atMs);
    else if (event.event === "workReported" && event.work === row.job)
      (work ??= new WorkSummary(event, row.cluster)).apply(event, atMs);
  };
  const relevant = new RegExp(`"(?:${row.job.replaceAll(/\W/g, ".")}|elected|workerLost)"`);
  for (const line of readLines(file, place)) if (relevant.test(line.text ?? "")) applyLine(line, apply);
  (work ?? job).interrupt();
  return work ?? job;
}
