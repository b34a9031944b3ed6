import type { AsyncResource } from "node:async_hooks";
import type { Flattened } from "../codec/flat-values.ts";
import type { Packed } from "../codec/pack-classes.ts";
import type { TravelRules } from "../codec/serialized-values.ts";
import type { AnyFunction } from "../core/job.ts";
import type { Logger } from "../logger.ts";
import type { BatchAborts } from "./batch-aborts.ts";
import type { BatchPlace } from "./batch-leases.ts";
import type { CallNote, Slice, WantedNotes } from "./call-notes.ts";

/** An attempt at a call. */
export interface Call<Code> extends WantedNotes {
  readonly code: Code;
  /** undefined: it is a call of `submit`. */
  readonly slice: Slice | undefined;
  readonly args: readonly unknown[];
  /** The packed instances within `args`, if the lane `isSerialized`. */
  readonly classes?: Packed["classes"];
  /** True if `args` may have objects of other calls, so that the function must get a copy. */
  readonly isShared?: boolean | undefined;
  /** Takes the place of `args`, if the lane `takesFlatArgs`. */
  readonly flatArgs: Flattened | undefined;
  /** See `sharedNowMs`. undefined: the call is not timed. */
  readonly queuedAtMs: number | undefined;
  /** The asynchronous context of the caller. */
  readonly context: AsyncResource;
  /** Buffers that are moved instead of copied. */
  readonly transfers: readonly ArrayBuffer[];
}

export type CallAnswer =
  | { readonly kind: "value"; readonly value: unknown }
  | { readonly kind: "error"; readonly error: unknown };

export interface BatchEnd {
  /**
   * One for each call or item that ran, in order, except for those in a note. A batch may end early, after at least
   * one of them.
   */
  readonly answers: readonly CallAnswer[];
  /** How long the calls ran, without their way to the worker and back. */
  readonly ranMs: number;
}

/** The place of a batch, and the receiver of the notes of its calls. */
export interface BatchStart extends BatchPlace {
  readonly onNote: (note: CallNote<CallAnswer>) => void;
  /** An aborted call is answered with an error instead of being started. If it runs, its signal is aborted. */
  readonly aborts: BatchAborts;
}

/** A batch that runs on a worker. */
export interface RunningBatch {
  /** Called as soon as all its calls are canceled. */
  readonly onCanceled?: () => void;
  /** Rejects with `worker-lost` if another worker may succeed, and with any other error if it would not. */
  readonly end: Promise<BatchEnd>;
  /** Ends the worker, if that is possible. `waitingCodes` returns the functions of the calls that wait for a worker. */
  readonly abandon: (waitingCodes: () => readonly unknown[]) => void;
  /** Resolves when the functions of an abandoned batch have returned. undefined: `abandon` ends them. */
  readonly untilReturned?: () => Promise<unknown>;
}

/** Connects calls to workers. The lane decides in which form it sends functions. */
export interface CallLane<Code> extends TravelRules {
  /** True if arguments of plain data may be copied into their flat form, which then needs no second copy. */
  readonly takesFlatArgs?: boolean;
  readonly logger?: Logger | undefined;
  /** Current number of batches that may run at once. At least 1. */
  readonly slotCount: () => number;
  /**
   * Captures a function as it is now. Throws `cannot-travel`. `submit`: the function is for one call, and this `submit`
   * has just got it. `itemCount`: it is for a map of a collection.
   */
  prepare(fn: AnyFunction, submit?: AnyFunction, itemCount?: number): Code;
  /** Returns the part that functions share if only their variables differ. Default: the function itself. */
  readonly templateOf?: (code: Code) => object;
  /** Makes the workers forget a function. */
  forget(code: Code): void;
  /** Returns how many of the first calls one batch can hold: at least 1. undefined: batches have no limit of bytes. */
  readonly countFitting?: (calls: readonly Call<Code>[]) => number;
  /** Runs calls on one worker, one after another. At most `slotCount` batches run at once, and those beside them. */
  run(batch: readonly Call<Code>[], start: BatchStart): RunningBatch;
}

/** A lane whose workers are in this process. */
export interface LocalLane<Code> extends CallLane<Code> {
  /** See `Pool.warmUp`. */
  warmUp(functions: readonly AnyFunction[]): Promise<void>;
}
