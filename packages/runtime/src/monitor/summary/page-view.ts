// The data that the page requests. Browsers import this file, too.
import type { StreamReport } from "../../core/stream-report.ts";
import type { ProgramStart } from "./logged-event.ts";
import type { JobReport, WorkReport } from "./reports.ts";

/** The part of the cluster that the page shows. "": no choice. */
export interface PageQuery {
  /** The key or the id of the job whose details are shown. */
  readonly job: string;
  readonly state: string;
  /** A part of the name or of the error, or the id of a job. */
  readonly name: string;
  /** The key of the first job in the list, or `oldest`. */
  readonly from: string;
}

export function pageQueryOf(parameters: URLSearchParams): PageQuery {
  const get = (name: keyof PageQuery): string => parameters.get(name) ?? "";
  return { job: get("job"), state: get("state"), name: get("name"), from: get("from") };
}

/** The server of the page. */
export type PageSource =
  | { readonly kind: "live" }
  /** `leader`: the address of the elected master. undefined: none is known. */
  | {
      readonly kind: "standby";
      readonly address: string;
      readonly leader: string | undefined;
      readonly problem: string | undefined;
    }
  | { readonly kind: "history"; readonly file: string };

export interface PageView {
  readonly source: PageSource;
  /** The time that the view describes. */
  readonly nowMs: number;
  /** undefined: there was no event. */
  readonly lastEventMs: number | undefined;
  /** The master that was elected last. undefined: none is known. */
  readonly master: string | undefined;
  /** undefined: the events are those of a cluster. */
  readonly program: ProgramStart | undefined;
  /** 0: unknown. */
  readonly term: number;
  /** The number of that master's cluster in the event log. */
  readonly cluster: number;
  readonly workers: readonly WorkerView[];
  readonly streams: readonly StreamView[];
  readonly jobs: JobPage;
  /** undefined: no job was chosen, or it is not kept. */
  readonly job: JobView | undefined;
  /** The same for a query, a map, an actor, a generator or a call. */
  readonly work: WorkView | undefined;
  /** Newest first. */
  readonly notices: readonly Notice[];
  /** Sentences about the data that the view lacks. */
  readonly omissions: readonly string[];
}

export interface JobPage {
  readonly rows: readonly JobRow[];
  /** The position of the first row among the matching jobs. */
  readonly offset: number;
  readonly matchCount: number;
  /** `PageQuery.from` of the neighboring pages. undefined: there is no such page. */
  readonly newer: string | undefined;
  readonly older: string | undefined;
}

/** A job or other work in the list. */
export interface JobRow extends Pick<JobReport, "job" | "state" | "isDetached" | "startedAtMs" | "endedAtMs"> {
  readonly key: string;
  readonly cluster: number;
  /** "": the event log lacks the start of the job. */
  readonly title: string;
  readonly doneCount: number;
  readonly taskCount: number;
  /** Such as `3 of 8` tasks, or `20 rows`. */
  readonly amount: string;
  /** The start of its error, its slowest running task, or the cause of its wait. */
  readonly remark: string;
}

export interface JobView extends JobRow, JobReport {
  readonly timeline: TimelineView;
}

export type WorkView = JobRow & Omit<WorkReport, keyof JobRow>;

export interface TimelineView {
  readonly attempts: readonly AttemptView[];
  readonly droppedCount: number;
}

/** A running attempt has only the bytes that it was given. undefined: unknown. */
export interface AttemptMeasures {
  readonly ranMs?: number | undefined;
  readonly readRowCount?: number | undefined;
  readonly readBytes?: number | undefined;
  readonly rowCount?: number | undefined;
  readonly writtenBytes?: number | undefined;
}

export interface AttemptView extends AttemptMeasures {
  readonly stage: number;
  readonly partition: number;
  readonly worker: string;
  readonly isSpeculative: boolean;
  readonly startMs: number;
  /** undefined: the attempt is running. */
  readonly endMs: number | undefined;
  readonly outcome: "running" | "done" | "stopped" | "failed";
}

export interface WorkerView {
  readonly worker: string;
  readonly host: string;
  readonly address: string;
  readonly isRegistered: boolean;
  /** As in `tutti workers`, or else `stopped` or `lost`. */
  readonly state: string;
  /** Why the worker gets no tasks. */
  readonly remark: string;
  readonly slotCount: number;
  readonly busySlotCount?: number;
  readonly residentBytes?: number | undefined;
  readonly doneCount: number;
  readonly failedCount: number;
}

export interface StreamView extends StreamReport {
  readonly recentRowsPerSecond: number;
  /** The age of its phase. */
  readonly phaseMs: number | undefined;
}

export type Tone = "" | "good" | "bad" | "busy" | "soft";

export interface Notice {
  /** Counts from 1. */
  readonly number: number;
  readonly atMs: number;
  readonly text: string;
  readonly tone: Tone;
}
