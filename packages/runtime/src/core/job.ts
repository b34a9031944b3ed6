/** Any function of the user. The module that calls it knows its parameters and result. */
export type AnyFunction = (...args: never[]) => unknown;

/**
 * The module that holds a task's code.
 *
 * Executors on this machine import `url`. Executors on others resolve `specifier` themselves, because a path of the
 * driver's machine means nothing there.
 */
export interface TaskModule {
  /** The name by which other machines import the module. */
  readonly specifier: string;
  /** URL of the module on this machine. */
  readonly url: string;
}

/**
 * Input of a stage's tasks.
 *
 * - `rows`: rows that the driver holds, one array for each task.
 * - `slice`: each task reads one slice of every output of an earlier stage, in partition order.
 * - `listed`: each task reads the whole outputs of the partitions listed for it.
 * - `all`: every task reads every output of an earlier stage.
 *
 * `first` is the partition of this stage that gets the first array, slice or list (default 0). Tasks before it and
 * after the last one read nothing from this input. That is how one stage has several sources.
 */
export type StageInput =
  | { readonly kind: "rows"; readonly partitions: readonly (readonly unknown[])[]; readonly first?: number }
  | { readonly kind: "slice"; readonly from: OutputSource; readonly sliceCount: number; readonly first?: number }
  | {
      readonly kind: "listed";
      readonly from: OutputSource;
      readonly lists: readonly (readonly number[])[];
      readonly first?: number;
      /**
       * True if each list has one partition of kept outputs, and the stage does not change their rows. A thread may
       * then give the same decoded rows to the tasks of several jobs.
       */
      readonly isShared?: true;
    }
  | { readonly kind: "all"; readonly from: OutputSource };

/** The outputs of an earlier stage of the job, or the outputs that an earlier job kept under a key. */
export type OutputSource = { readonly stage: number } | { readonly kept: string };

/**
 * How several tasks share the slices of a stage that are skewed, once all their rows are written. Each task reads the
 * rows that some of the earlier tasks wrote for the slice, and the whole slices of the other inputs.
 */
export interface SliceDivision {
  /** Positions of the inputs whose rows may be divided. Each of their rows must contribute to the output on its own. */
  readonly inputs: readonly number[];
  /** Maximum number of tasks that share a slice. */
  readonly sharesMax: number;
  /** Slices with fewer rows are never divided. */
  readonly rowsMin: number;
}

/** Returns the stage that an input waits for. undefined: none. */
export function stageReadBy(input: StageInput): number | undefined {
  return input.kind === "rows" || "kept" in input.from ? undefined : input.from.stage;
}

/** Returns the partition whose decoded rows a task may share with other jobs. undefined: this input has none. */
export function sharedPartitionOf(input: StageInput, partition: number): number | undefined {
  return input.kind === "listed" && input.isShared ? input.lists[partition - (input.first ?? 0)]?.[0] : undefined;
}

/** Returns the stages whose outputs a stage reads. */
export function stagesReadBy({ inputs }: Stage): ReadonlySet<number> {
  return new Set(inputs.flatMap((input) => stageReadBy(input) ?? []));
}

/** Tasks that run the same code over different partitions. None of them waits for another. */
export interface Stage {
  /** Position in {@link JobGraph.stages}. Inputs refer only to smaller ids, so a graph has no cycles. */
  readonly id: number;
  /** Shown in progress, reports and errors. */
  readonly name: string;
  /** Shown instead of `name` on the web page. Unlike `name`, it may differ when a detached job is resumed. */
  readonly label?: string;
  /** Number of tasks. */
  readonly partitionCount: number;
  /** The sources of the tasks' rows. */
  readonly inputs: readonly StageInput[];
  /** The module with the code of the tasks. */
  readonly module: TaskModule;
  /** Name of the {@link TaskFunction} that the module exports. */
  readonly exportName: string;
  /** Plain data for every task. It crosses threads by structured clone. */
  readonly args: unknown;
  /** Plain data for each task, for example its file split. */
  readonly partitionArgs?: readonly unknown[];
  /** Functions of the user that the tasks call. They are captured once, before the job starts. */
  readonly closures: readonly AnyFunction[];
  /**
   * True if tasks have effects beside their rows, for example if they call a service. Then two attempts at a task never
   * run at once. Otherwise a slow task may get a speculative attempt on another worker, and the first result counts.
   */
  readonly hasEffects?: boolean;
  /**
   * Lets tasks share skewed slices. `partitionCount` is then the number of slices times `sharesMax`: task `slice *
   * sharesMax + share` reads its share of the slice, and tasks without a share do not run. Every input must be `slice`
   * or `all`, and the tasks that write the slices must report their {@link TaskOutput.sliceRows}.
   */
  readonly division?: SliceDivision;
  /** Keeps the outputs with the executor under this key after the job, for `OutputSource.kept` of later jobs. */
  readonly keepAs?: string;
  /**
   * Identifies the input of a stage with `keepAs`. Give it only if each partition can be computed again on its own. If
   * a worker is lost, the executor then keeps the other outputs until the key is released, and a later stage with the
   * same key and version runs only the missing tasks, unless it is the result stage. Default: all outputs are lost
   * together.
   */
  readonly keepVersion?: string;
  /** Storage of kept outputs. Default: `memory-and-disk`. */
  readonly keepIn?: KeepPlace;
  /**
   * Result stage only: stops once this many rows have arrived. Partitions then start 1, 4, 16 … at a time, in order, so
   * that a `take(10)` does not read a whole file.
   */
  readonly rowsWanted?: number;
  /**
   * Result stage only: the job fails with `too-many-rows` as soon as its tasks returned more rows than this. The driver
   * reads none of them. Default: no limit.
   */
  readonly rowsMax?: number;
}

/**
 * Storage of kept outputs.
 *
 * - `memory-and-disk`: in memory within the executor's budget, and in files beyond it.
 * - `memory`: in memory only. If an output went to a file, the stage is not kept.
 * - `disk`: in files.
 *
 * An executor in process has no budget, so there the first two are the same.
 */
export type KeepPlace = "memory-and-disk" | "memory" | "disk";

/**
 * A complete job. The last stage is the result stage: the first slice of each of its tasks goes to the driver.
 *
 * - A stage starts when the stages that it reads have finished.
 * - An error in a task ends the job with `task-failed`. A task whose thread is lost gets up to four attempts.
 * - `signal`, `timeoutMs` and `close()` end the job. When the promise settles, none of its tasks is running, except on
 *   a retired thread.
 * - Rows between stages can be numbers, strings, bigints, dates, maps, sets, arrays, plain objects, and the decimals,
 *   timestamps and intervals of frames. Instances of your own classes must be registered.
 *
 * If a row is a `Float64Array` on a `SharedArrayBuffer`, tasks on threads read it without a copy. They must not write
 * to it.
 */
export interface JobGraph {
  /** Name of the job, for events and errors. */
  readonly name: string;
  /**
   * Shown instead of `name` on the web page and by `tutti jobs`, such as `count at report.ts:12`. Unlike `name`,
   * it may differ when a detached job is resumed.
   */
  readonly label?: string;
  /** The stages, in the order of their ids. */
  readonly stages: readonly Stage[];
  /**
   * Only for detached executors. Default: the graph is all that the result depends on.
   * @internal
   */
  readonly identity?: JobIdentity;
}

/**
 * Decides which job of an earlier run is the same as a detached job.
 * @internal
 */
export interface JobIdentity {
  /** The facts beside the graph on which the result depends, such as the versions of files. */
  readonly facts: unknown;
  /** True if the facts describe the whole work, so that the partitions of the graph do not count. */
  readonly isWhole?: boolean;
  /** Strings in the graph that differ in each run. */
  readonly volatile?: readonly string[];
  /** True if a stored failure is no result, and the job runs again. */
  readonly repeatsFailure?: boolean;
  /** True if other actions run, so that the position of the job in the program is uncertain. */
  readonly isConcurrent?: boolean;
  /** Called with the name of the job, and with its position if it is one of the `NumberedJobs`. */
  readonly onNamed?: (job: string, number: number | undefined) => void;
}

/** One attempt to run one task. */
export interface TaskAttempt {
  /** Id of the stage. */
  readonly stage: number;
  /** Index of the task in its stage. */
  readonly partition: number;
  /** 0 for the first attempt. */
  readonly attempt: number;
}

/** Summary of a finished stage. */
export interface StageReport {
  /** Id of the stage. */
  readonly stage: number;
  /** Name of the stage. */
  readonly name: string;
  /** Number of tasks. */
  readonly taskCount: number;
  /** Number of attempts that failed. */
  readonly failedAttemptCount: number;
  /** Rows that its tasks wrote or returned. */
  readonly rowCount: number;
  /**
   * Size of the outputs of a stage with `keepAs`. undefined: they are empty or in the heap, or the executor is Spark.
   * @internal
   */
  readonly keptBytes?: number;
  /** Start of the stage, on a monotonic clock. */
  readonly startedAtMs: number;
  /** End of the stage, on the same clock. */
  readonly endedAtMs: number;
}
