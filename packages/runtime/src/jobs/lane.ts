import type { TaskMeasures } from "../core/job-events.ts";
import type { TaskAttempt } from "../core/job.ts";
import type { Launch } from "../core/scheduler.ts";
import type { SlicedBlocks } from "../core/sliced-blocks.ts";
import type { TaskNote } from "../core/task.ts";

/** Output of one attempt. */
export interface AttemptOutput<Block> {
  readonly slices: SlicedBlocks<Block>;
  readonly rowCount: number;
  /** Row counts by slice, if the task reported them. */
  readonly sliceRows?: readonly number[] | undefined;
  readonly notes: readonly TaskNote[];
  /** Equal for outputs with the same content. Only lanes that can lose outputs need it. */
  readonly digest?: string;
  /** Name of the attempt, if the lane has one that outlives the job. */
  readonly task?: string;
  /** The worker that ran it. */
  readonly worker?: string;
  readonly measures?: TaskMeasures;
}

/** The place where an attempt runs. */
export interface AttemptPlace {
  readonly worker: string;
  /** True if an earlier master has started it. */
  readonly isAdopted: boolean;
  /** The size of its input blocks. */
  readonly givenBytes?: number;
}

export type OnStarted = (task: Launch, where: AttemptPlace) => void;

/** Connects one job to its workers. The lane decides what a block is: live rows, or bytes that threads share. */
export interface Lane<Block> {
  readonly slotCount: number;
  /** True if the slots keep decoded rows of this job, so that each attempt needs a `seat`. */
  readonly keepsRows?: boolean;
  encode(rows: readonly unknown[]): Block;
  decode(block: Block): readonly unknown[];
  /** True if the block is in a file because memory was short. Outputs only for memory are then not kept. */
  hasOverflowed(block: Block): boolean;
  /** Returns the size of a block. Default: the blocks are in the heap, and have no size. */
  bytesOf?(block: Block): number;
  /**
   * Only for lanes that can lose blocks after the attempt has ended. Call `onGone` with a test for the lost blocks.
   * Outputs then stay until the end of the job, because lost ones may be recomputed from them.
   */
  watch?(onGone: (isGone: (block: Block) => boolean) => void): void;
  /** True if an output of an earlier job was computed from blocks with the content of these. Default: it was. */
  isComputedFrom?(output: AttemptOutput<Block>, inputs: readonly (readonly Block[])[]): boolean;
  /** Calls `listener` when an attempt has a worker. Lanes in this process measure their attempts only then. */
  onStarted?(listener: OnStarted): void;
  /** Calls `listener` when an attempt has finished its work and only its output is still in flight. */
  onEnding?(listener: (task: TaskAttempt) => void): void;
  /** Frees blocks. */
  drop(blocks: readonly Block[]): void;
  /**
   * Runs one attempt. Rejects with `worker-lost` if another worker may succeed, with `block-lost` if its inputs are
   * lost (after `onGone` was called), and with any other error if the task itself failed.
   */
  runAttempt(task: Launch, inputs: readonly (readonly Block[])[]): Promise<AttemptOutput<Block>>;
  /** Stops an attempt whose result is not needed, because another attempt was faster or its input has changed. */
  stop?(task: TaskAttempt): void;
  /**
   * Stops running attempts and forgets the job. Called once, at the end of the job. Resolves when no attempt is
   * running, so that a cleanup after the job does not race with it. Outputs of `keptStages` stay.
   */
  close(keptStages: ReadonlySet<number>): Promise<void>;
}
