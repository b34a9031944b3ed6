import type { BroadcastShipment } from "../broadcast/broadcast.ts";
import type { Relocation } from "../closure/relocation.ts";
import type { TaskNote } from "../core/task.ts";
import type { AnnouncedFunction, AnnouncedStage } from "./announcement.ts";
import type { AttemptPlace } from "./attempt-blocks.ts";
import type { StoredBlock } from "./stored-block.ts";

/** Messages to a thread. A stage is announced to each thread once, before its first task there. */
export type ToThread =
  | (AnnouncedStage & Relocated)
  /** Sent once to each thread, and again after the broadcast was dropped. */
  | { readonly kind: "broadcast"; readonly shipment: BroadcastShipment }
  | { readonly kind: "dropBroadcast"; readonly id: string }
  | {
      readonly kind: "task";
      readonly stageKey: string;
      readonly partition: number;
      readonly attempt: number;
      readonly partitionArgs: unknown;
      readonly inputs: readonly (readonly StoredBlock[])[];
      readonly place: AttemptPlace;
      /** One word, set to 1 when the job is over. A busy thread sees it without reading its messages. */
      readonly jobIsOver: Int32Array<SharedArrayBuffer>;
    }
  /** A function for `calls`. Sent once to each thread. */
  | (AnnouncedFunction & Relocated)
  | ({ readonly kind: "calls" } & SentBatch)
  | { readonly kind: "forget"; readonly keys: readonly string[] };

interface Relocated {
  readonly relocation?: Relocation | undefined;
}

export interface SentCall {
  readonly key: string;
  readonly args: readonly unknown[];
}

/** Calls that run one after another, and are answered together. */
export interface SentBatch {
  readonly calls: readonly SentCall[];
  /** Size of the results above which the remaining calls do not run. undefined: all run. */
  readonly resultBytesMax?: number | undefined;
}

export type SentAnswer =
  | { readonly kind: "value"; readonly value: unknown }
  | { readonly kind: "error"; readonly error: PortableError };

export type DoneMessage = Extract<FromThread, { kind: "done" }>;
export type CalledMessage = Extract<FromThread, { kind: "called" }>;

/** Messages from a thread. It runs one task or one batch of calls at a time, so an answer needs no id. */
export type FromThread =
  | {
      readonly kind: "done";
      readonly slices: readonly (readonly StoredBlock[])[];
      readonly rowCount: number;
      readonly sliceRows: readonly number[] | undefined;
      readonly notes: readonly TaskNote[];
    }
  | { readonly kind: "called"; readonly answers: readonly SentAnswer[]; readonly ranMs: number }
  | { readonly kind: "failed"; readonly error: PortableError }
  /** An error that nothing in the thread caught. The thread must be ended. */
  | { readonly kind: "crashed"; readonly error: PortableError };

/** An error that crosses threads. The class name survives, the class does not. */
export interface PortableError {
  readonly name: string;
  readonly message: string;
  readonly stack: string | undefined;
  readonly code: string | undefined;
  readonly cause: PortableError | undefined;
}
