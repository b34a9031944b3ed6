import type { JobEvents } from "../../core/job-events.ts";
import type { JobGraph, StageReport } from "../../core/job.ts";
import type { StreamReport } from "../../core/stream-report.ts";
import type { TaskNote } from "../../core/task.ts";
import type { PortableError } from "../../jobs/portable-error.ts";
import type { WorkReport } from "../../monitor/summary/reports.ts";
import type { MasterReport } from "./master-report.ts";
import type { Announcement, NoteMessage, ToWorker, WarningMessage, WorkerAnswer } from "./messages.ts";
import type { PackageVersion } from "./used-packages.ts";
import type { ReceiptChange } from "../../executor/detached-name.ts";
import type { SettingHashes } from "../../shipping/state/thread-profile.ts";

/** A job as a driver sends it. Its broadcasts and bundles were sent before, over the same link. */
export interface SentJob {
  /** The graph. Its stages have no closures. */
  readonly graph: JobGraph;
  readonly code: readonly SentCode[];
}

export interface SentCode {
  readonly closures: Uint8Array;
  readonly broadcastIds: readonly string[];
  /** Hash of the bundle from which the closures import. */
  readonly bundle: string | undefined;
  readonly settings?: SettingHashes | undefined;
}

/** Messages from a driver to the master. */
export type FromDriver =
  /**
   * The first message over each link. Links have increasing numbers, and the driver's name stays the same. Requests
   * that are not listed as open are over for the driver.
   */
  | {
      readonly kind: "hello";
      readonly driver: string;
      readonly linkNumber: number;
      readonly openRequests: readonly string[];
    }
  | Announcement
  | Extract<ToWorker, { kind: "broadcast" | "bundle" | "dropBroadcast" | "forget" | "calls" | "abort" | "cancel" }>
  /** Sent again over each link until the job ends. A master that knows the request continues the job. */
  | { readonly kind: "submit"; readonly request: string; readonly job: SentJob }
  /** Starts a detached job. Sent again over each link until the job has a name. */
  | { readonly kind: "detach"; readonly request: string; readonly job: SentJob }
  /** Asks for the events and the result of a detached job. Sent again over each link until the job ends. */
  | { readonly kind: "attach"; readonly request: string; readonly job: string }
  /** Stops waiting for a detached job. The job goes on. */
  | { readonly kind: "leaveJob"; readonly request: string }
  | { readonly kind: "cancelJob"; readonly request: string }
  /** Confirms that the driver has received the end of this job. */
  | { readonly kind: "received"; readonly request: string }
  | { readonly kind: "release"; readonly key: string }
  /** The packages that the driver's functions use. Sent before the work that needs new ones. */
  | { readonly kind: "packages"; readonly packages: readonly PackageVersion[] }
  | { readonly kind: "stream"; readonly report: StreamReport }
  | { readonly kind: "work"; readonly report: WorkReport }
  /** Sent again over each link until it is answered. */
  | ({ readonly kind: "useName"; readonly id: string } & NameQuestion)
  | { readonly kind: "bye" }
  /** A question of a tool. */
  | { readonly kind: "ask"; readonly id: string; readonly question: MasterQuestion };

export type MasterQuestion =
  | { readonly kind: "report" }
  | { readonly kind: "kill"; readonly job: string }
  /** Deletes the result of a detached job, or the receipt of a write. */
  | { readonly kind: "forget"; readonly job: string };

export interface NameQuestion {
  readonly name: string;
  /** undefined: the driver asks for the state of the name. */
  readonly changes?: readonly ReceiptChange[];
}

export interface NameAnswer {
  /** True if a receipt is not the expected one, so that nothing has changed. */
  readonly isRejected: boolean;
  /** These two are empty in the answer to changes. */
  readonly receipts: ReadonlyMap<string, string>;
  readonly numbered: ReadonlyMap<number, NumberedJob>;
}

/** A job that a release up to 0.1.10 has stored. */
export interface NumberedJob {
  readonly shape: string;
  readonly receipt: string | undefined;
}

/** Messages from the master to a driver. */
export type ToDriver =
  /** `isWatched`: the master has a page or an event log, so the driver reports its own work. */
  | { readonly kind: "welcome"; readonly master: string; readonly slotCount: number; readonly isWatched: boolean }
  | { readonly kind: "slots"; readonly slotCount: number }
  | { readonly kind: "event"; readonly request: string | undefined; readonly event: DriverEvent }
  /** Blocks of one partition of the result. They precede `jobEnded`. */
  | {
      readonly kind: "result";
      readonly request: string;
      readonly partition: number;
      readonly blocks: readonly Uint8Array[];
    }
  | { readonly kind: "jobEnded"; readonly request: string; readonly end: JobEnd }
  | ({ readonly kind: "detached"; readonly request: string } & DetachAnswer)
  | { readonly kind: "nameUsed"; readonly id: string; readonly answer: NameAnswer }
  | WorkerAnswer
  | NoteMessage
  | WarningMessage
  | { readonly kind: "answer"; readonly id: string; readonly report: MasterReport };

/** The name of a detached job, or the reason why it could not start. */
export type DetachAnswer = NamedJob | { readonly error: PortableError };

export interface NamedJob {
  readonly job: string;
  readonly earlier?: EarlierJob;
}

/** A detached job that an earlier request with the same name has started. */
interface EarlierJob {
  /** Time since its end. undefined: it is running. */
  readonly ageMs: number | undefined;
}

export type JobEnd =
  | {
      readonly kind: "succeeded";
      readonly partitionCount: number;
      readonly notes: readonly TaskNote[];
      readonly kept: readonly string[];
      readonly stages: readonly StageReport[];
    }
  | { readonly kind: "failed"; readonly error: PortableError };

/** An event and its name. */
export type DriverEvent = {
  readonly [Name in keyof JobEvents]: { readonly name: Name; readonly told: JobEvents[Name][0] };
}[keyof JobEvents];
