import type { JobEvents } from "../../core/job-events.ts";
import type { JobOutcome } from "../../core/master-state.ts";
import type { StreamReport } from "../../core/stream-report.ts";
import type { WorkReport } from "./reports.ts";

type Named<Name extends keyof JobEvents> = Name extends unknown
  ? Omit<JobEvents[Name][0], "atMs"> & { readonly event: Name }
  : never;

/** A job as the masters' log has it. That log decides the state of a job. */
export interface JobRecord {
  readonly job: string;
  readonly name: string;
  readonly label?: string | undefined;
  readonly driver: string;
  readonly startedAtMs: number;
  readonly isDetached: boolean;
  /** True if an earlier master has accepted the job. */
  readonly isInherited: boolean;
  /** True if the job runs only after a driver attaches. */
  readonly isHeld: boolean;
  /** undefined: the job is open. */
  readonly end?: JobRecordEnd | undefined;
}

export interface JobRecordEnd {
  readonly outcome: JobOutcome;
  readonly atMs: number;
  readonly why?: string | undefined;
  readonly stack?: string | undefined;
  readonly resultBytes?: number | undefined;
}

export type JobEvent = { readonly job: string } & (
  | ({ readonly event: "jobRecorded" } & JobRecord)
  | (Named<"jobStarted"> & { readonly isDetached?: boolean })
  | Named<"stageStarted" | "stageFinished" | "jobFinished">
  | Named<"taskStarted" | "taskFinished" | "taskFailed" | "taskStopped">
);

/** The events of an executor about one job. */
export const jobEventNames = [
  "jobStarted",
  "stageStarted",
  "taskStarted",
  "taskFinished",
  "taskFailed",
  "taskStopped",
  "stageFinished",
  "jobFinished",
] as const;

/** The events of an executor about its workers. */
export const clusterEventNames = [
  "workerJoined",
  "workerLost",
  "workerPaused",
  "workerExcluded",
  "workerSpared",
  "workerReleased",
] as const;

export type WorkerEvent = Named<(typeof clusterEventNames)[number]>;

/** The first event of a program's monitor. */
export interface ProgramStart {
  /** The name of its main file. */
  readonly program: string;
  readonly pid: number;
  readonly slotCount: number;
}

export interface ElectedEvent {
  readonly event: "elected";
  readonly term: number;
  /** The id of the cluster. undefined: a release up to 0.1.10 has written the event. */
  readonly cluster?: string;
}

/** A line of the event log. `master` names its writer. A log also has events that the summary ignores. */
export type LoggedEvent = { readonly master: string } & (
  | JobEvent
  | WorkerEvent
  | ElectedEvent
  | { readonly event: "deposed" }
  | ({ readonly event: "programStarted" } & ProgramStart)
  | ({ readonly event: "workReported" } & WorkReport)
  | ({ readonly event: "streamReported" } & StreamReport)
);

const namesOfJobs: ReadonlySet<string> = new Set([...jobEventNames, "jobRecorded"]);

export function isJobEvent(event: LoggedEvent): event is LoggedEvent & JobEvent {
  return namesOfJobs.has(event.event) && "job" in event;
}

/** The reason of `workerLost` for a worker that has ended on request. */
export const closedReason = "it was closed";
