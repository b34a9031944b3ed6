import type { AnyFunction } from "./job.ts";

/** Input of one attempt at a task. */
export interface TaskContext {
  /** Name of the stage. */
  readonly stageName: string;
  /** Index of the task in its stage. */
  readonly partition: number;
  /** 0 for the first attempt. */
  readonly attempt: number;
  /** {@link Stage.args} of the stage. */
  readonly args: unknown;
  /** The task's entry of {@link Stage.partitionArgs}. */
  readonly partitionArgs: unknown;
  /** The functions of {@link Stage.closures}. */
  readonly closures: readonly AnyFunction[];
  /**
   * One entry for each input of the stage. It iterates over blocks of rows in the order of the partitions that wrote
   * them, so that every attempt sees the same rows in the same order. Encoded blocks are decoded one by one, and again
   * in each iteration. Each entry is also a {@link TaskInput}.
   */
  readonly inputs: readonly Iterable<readonly unknown[]>[];
  /**
   * How the task stays within its memory budget. undefined in process, where rows are live values without a known size.
   */
  readonly memory?: TaskMemory | undefined;
  /** undefined: nobody shows the measures of this task. */
  readonly meter?: TaskMeter | undefined;
  /**
   * Await this between batches. It lets timers and signals run if the task shares its thread with the application, and
   * throws if the job is over.
   */
  readonly checkpoint: () => Promise<void> | void;
}

/** The blocks of one input of a task. */
export interface TaskInput extends Iterable<readonly unknown[]> {
  /**
   * Only for a shared input. Returns all blocks if later jobs get the same arrays, and the budget has room for an index
   * of this size beside them. Keep the index in a `WeakMap` by the first block, so that it ends with the rows.
   */
  readonly keepIndexed?: (bytesPerRow: number) => readonly (readonly unknown[])[] | undefined;
}

/** Counts what the executor cannot see. It counts the bytes of `inputs`, `memory` and the output itself. */
export interface TaskMeter {
  /** Adds rows that the task read, from any source. */
  readonly addRows: (count: number) => void;
  /** Adds bytes that the task read from files. */
  readonly addInput: (bytes: number) => void;
  /** Adds bytes that the task spilled to files of its own. */
  readonly addSpilled: (bytes: number) => void;
}

/** The memory budget of a task. */
export interface TaskMemory {
  /**
   * Encoded size of the rows that the task may hold. Live rows take several times as much. It shrinks while memory is
   * short.
   */
  readonly bytesMax: number;
  /** Writes slices before the task ends. They come before {@link TaskOutput.slices}, in the order of the calls. */
  readonly emit: (slices: readonly (readonly unknown[])[]) => void;
  /**
   * Writes rows to a temporary file that is deleted with the task. Returns a function that reads them, any number of
   * times.
   */
  readonly spill: (rows: readonly unknown[]) => () => unknown[];
}

/** Output of a task: rows in slices, one for each task that reads them, or one for the driver. */
export interface TaskOutput {
  /** The rows, one array for each reader. A hole counts as an empty array, and costs no time. */
  readonly slices: readonly (readonly unknown[])[];
  /** The number of rows to report, including emitted ones. `rowsWanted` counts these. */
  readonly rowCount: number;
  /** Row counts by slice. {@link Stage.division} needs them. */
  readonly sliceRows?: readonly number[];
  /** Plain data for the driver, by name. The driver gets the notes of each successful task once. */
  readonly notes?: readonly TaskNote[];
}

/** A value that a task reports beside its rows, such as its part of an accumulator. */
export type TaskNote = readonly [name: string, value: unknown];

/**
 * The function that a task module exports. A task runs again if its output is lost. If it then returns other rows, the
 * tasks that have read the lost ones run again, too.
 */
export type TaskFunction = (context: TaskContext) => Promise<TaskOutput> | TaskOutput;
