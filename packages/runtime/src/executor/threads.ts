import { tmpdir, totalmem } from "node:os";
import { assert, checkNumber, kinds, type OptionNames } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../call-checks.ts";
import type { SentFunction } from "../calls/function-table.ts";
import { createThreadActors } from "../threads/pool/thread-actors.ts";
import { createThreadCalls } from "../threads/pool/thread-calls.ts";
import { captureWithState } from "../shipping/closure/capture/capture.ts";
import { sharedPartitionOf, type JobGraph } from "../core/job.ts";
import type { Launch } from "../core/scheduler.ts";
import { invalidArgument, RuntimeError } from "../runtime-error.ts";
import { createExecutorFrom, type LocalParts } from "./base-executor.ts";
import { createBlockStore, type BlockStore } from "../blocks/block-store.ts";
import type { Executor } from "./executor.ts";
import type { AttemptOutput, Lane, OnStarted } from "../jobs/lane.ts";
import { readBlock, shareBytes, shareRows, type StoredBlock } from "../blocks/stored-block.ts";
import { taskBudget } from "../blocks/task-budget.ts";
import { ThreadPool, type ThreadPoolOptions } from "../threads/pool/thread-pool.ts";
import { reviveError } from "../jobs/portable-error.ts";
import { processMemoryBytes, defaultThreadCount, mainBytes, threadBytes } from "../threads/process-memory.ts";
import type { TaskMessage, ToThread } from "../threads/thread-messages.ts";
import type { Thread } from "../threads/pool/thread.ts";
import { bytesOf, measuresOf, sumOfBytes, threadNamer } from "./thread-measures.ts";
import { poolRules } from "./option-checks.ts";
import { reportWarning } from "../shipping/state/sealed-digest.ts";
import { stateNames, threadStateOf, type StateOptions } from "../shipping/state/state-options.ts";
import { createStateWatch, type StateWatch } from "../shipping/state/state-watch.ts";

const optionNames: OptionNames<ThreadExecutorOptions> = {
  threadsMax: true,
  memoryBytesMax: true,
  heapBytesMax: kinds.number(0),
  spillDirectory: kinds.text,
  ...stateNames,
};

/**
 * A task that does not notice the end of its job within this time loses its thread, because its code may loop for ever.
 */
const stopGraceMs = 1_000;

/** Divisor of the budget for rows that tasks work on, measured encoded. Live rows take several times as much memory. */
const workShare = 4;

/** A larger share gives fewer and longer sorted runs, which is no faster. */
const workBytesMax = 64 * 1024 * 1024;

/** A thread hardly starts with less. */
const heapBytesMin = 16 * 1024 * 1024;

/** Options of {@link createThreadExecutor}. */
export interface ThreadExecutorOptions extends StateOptions {
  /**
   * Number of threads, from 1 to 1024. Default: one for each core, but at most one for each 64 MiB of memory beyond 128
   * MiB. Spark: `local[N]`.
   */
  readonly threadsMax?: number;
  /**
   * Memory for encoded rows between stages and for persisted rows. Other rows go to files. Threads use the rest for
   * decoded rows of caches. Sorts and groups go through files when a task holds more than this budget, divided by four
   * and by the number of threads. Default: a quarter of the machine's or container's memory, without what Node.js and
   * its threads need. Spark: `spark.memory.fraction`.
   */
  readonly memoryBytesMax?: number;
  /**
   * Limit of the JavaScript heap of each thread, at least 16 MiB. Sorts and groups spill to stay within it. A task that
   * needs more fails, and its thread is replaced.
   * Default: V8's own limit, some gigabytes. In a container with less memory than the machine, the main
   * thread and the others share it equally.
   */
  readonly heapBytesMax?: number;
  /**
   * Directory for temporary files. `close()` removes them, or a later job if this process is killed. Default: the
   * system's directory for temporary files.
   */
  readonly spillDirectory?: string;
}

/**
 * Creates an executor that runs tasks on worker threads of this process. Threads start with the first tasks that need
 * them (about 30 ms each) and end with `close()`. Idle threads do not keep the program alive.
 *
 * ```ts
 * import { createThreadExecutor } from "@tutti/runtime";
 *
 * const executor = createThreadExecutor({ threadsMax: 2 });
 * console.log(executor.slotCount); // => 2
 * await executor.close();
 * ```
 */
export function createThreadExecutor(options: ThreadExecutorOptions = {}): Executor {
  checkArguments("createThreadExecutor", arguments, 1);
  checkOptions("createThreadExecutor", options, optionNames, poolRules("threadsMax"));
  return createExecutorFrom(openThreadParts(options ?? {}, "threadsMax"));
}

/** Opens the parts for a caller that has checked the names of the options. `sizeName` is its name for `threadsMax`. */
export function openThreadParts(
  options: ThreadExecutorOptions,
  sizeName: "threads" | "threadsMax",
  { times, idleMs }: Pick<ThreadPoolOptions, "times" | "idleMs"> = {},
): LocalParts<StoredBlock, SentFunction> {
  const threadsMax = options.threadsMax ?? defaultThreadCount();
  checkNumber(sizeName, threadsMax, kinds.count(sizeName === "threads" ? 0 : 1, 1024), invalidArgument);
  const memoryBytesMax = options.memoryBytesMax ?? defaultMemoryBytes(threadsMax);
  checkNumber("memoryBytesMax", memoryBytesMax, kinds.number(0), invalidArgument);
  const heapBytesMax = options.heapBytesMax ?? defaultHeapBytes(threadsMax);
  checkNumber("heapBytesMax", heapBytesMax ?? Infinity, kinds.number(heapBytesMin), invalidArgument);
  const state = threadStateOf(options);
  const watch = createStateWatch({ ...state, isRemote: false });
  const preferredBytes = Math.min(workBytesMax, memoryBytesMax / (workShare * threadsMax));
  const store = createBlockStore({
    memoryBytesMax,
    workBytesMax: taskBudget({ preferredBytes, heapBytesMax }),
    spillDirectory: options.spillDirectory ?? tmpdir(),
  });
  const poolOptions: ThreadPoolOptions = {
    threadsMax,
    heapBytesMax,
    profile: state,
    followsProcess: true,
    times,
    idleMs,
    onSpill: store.claim,
    onWarning: (warning) => reportWarning(warning, options.logger),
  };
  const pool = new ThreadPool(poolOptions);
  let laneCount = 0;
  const nameOf = threadNamer();
  return {
    slotCount: threadsMax,
    threadCount: () => pool.size(),
    calls: createThreadCalls(pool, { slotCount: threadsMax, watch, logger: options.logger }),
    openActors: () => createThreadActors(poolOptions, { watch, logger: options.logger }),
    openLane: (job) => openLane(job, { pool, store, watch, nameOf, slotCount: threadsMax, laneId: (laneCount += 1) }),
    drop: (blocks) => drop(blocks, { pool, store }),
    async close() {
      await pool.close();
      await store.close();
    },
  };
}

/** Tasks would write thousands of small blocks with less. */
const memoryBytesLeast = 16 * 1024 * 1024;

function defaultMemoryBytes(threadsMax: number): number {
  const freeBytes = processMemoryBytes() - mainBytes - threadsMax * threadBytes;
  return Math.max(memoryBytesLeast, Math.floor(freeBytes / 4));
}

/** Tasks of common sizes would fail with less. */
const heapBytesLeast = 64 * 1024 * 1024;

/** About V8's own limit of a heap. */
const heapBytesLargest = 4 * 1024 ** 3;

/**
 * Returns a heap limit for each thread, because V8 sizes each heap as if it were alone, and ignores limits of outer
 * cgroups. It would collect garbage only when the system already ends the process. undefined: V8's own limit is low
 * enough.
 */
function defaultHeapBytes(threadsMax: number): number | undefined {
  const bytes = processMemoryBytes();
  const share = Math.floor(bytes / (threadsMax + 1));
  return bytes < totalmem() && share < heapBytesLargest ? Math.max(heapBytesLeast, share) : undefined;
}

interface LaneParts {
  readonly pool: ThreadPool;
  readonly store: BlockStore;
  readonly slotCount: number;
  readonly watch: StateWatch;
  readonly laneId: number;
  readonly nameOf: (thread: Thread) => string;
}

type Inputs = readonly (readonly StoredBlock[])[];

/** The names of the partitions whose rows a thread may keep, by their first block. */
const keptNames = new WeakMap<StoredBlock, string>();
let keptNameCount = 0;

function keptNameOf([first]: readonly StoredBlock[]): string | undefined {
  if (first === undefined) return undefined;
  if (!keptNames.has(first)) keptNames.set(first, `rows ${(keptNameCount += 1)}`);
  return keptNames.get(first);
}

function drop(blocks: readonly StoredBlock[], { pool, store }: Pick<LaneParts, "pool" | "store">): void {
  const names = blocks.flatMap((block) => keptNames.get(block) ?? []);
  if (names.length > 0) pool.forget(names);
  store.drop(blocks);
}

function openLane(job: JobGraph, { pool, store, watch, slotCount, laneId, nameOf }: LaneParts): Lane<StoredBlock> {
  // Capture all functions before anything starts, so that a function of the last stage does not fail a job that is half
  // done.
  const captured = job.stages.map((stage) => {
    const { bytes, broadcasts } = captureWithState(stage.closures, watch, job);
    return { bytes: shareBytes(bytes), broadcasts };
  });
  store.sweep();
  const jobIsOver = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const busy = new Map<Promise<unknown>, Thread>();
  const keyOf = (stageId: number): string => `${laneId}.${stageId}`;
  let onStarted: OnStarted | undefined;

  const describe = (stageId: number): Extract<ToThread, { kind: "stage" }> => {
    const stage = job.stages[stageId];
    const own = captured[stageId];
    assert(stage !== undefined && own !== undefined, "a launched task belongs to a stage of the job");
    const { name, module, exportName, args } = stage;
    const broadcastIds = own.broadcasts.map((one) => one.shipment.id);
    const stageKey = keyOf(stageId);
    return { kind: "stage", stageKey, name, module, exportName, args, closures: own.bytes, broadcastIds };
  };

  /** Decoded rows get only the part of the budget that stored blocks leave. */
  const keptOf = (
    thread: Thread,
    { stage, partition, seat }: Launch,
    inputs: Inputs,
  ): Required<TaskMessage>["kept"] => {
    const isAtHome = seat?.isAtHome === true && pool.threadOf(seat.slot) === thread;
    const names = (isAtHome ? (job.stages[stage]?.inputs ?? []) : []).map((input, index) =>
      sharedPartitionOf(input, partition) === undefined ? undefined : keptNameOf(inputs[index] ?? []),
    );
    return { bytesMax: store.freeBytes() / slotCount, names };
  };

  const runOn = async (thread: Thread, task: Launch, inputs: Inputs): Promise<AttemptOutput<StoredBlock>> => {
    if (Atomics.load(jobIsOver, 0) === 1) throw new RuntimeError("canceled", `${job.name} has ended`);
    const { partition, attempt } = task;
    const stageKey = keyOf(task.stage);
    const stage = job.stages[task.stage];
    const place = store.place(`${stageKey}.${partition}.${attempt}`, stage?.keepIn);
    try {
      for (const broadcast of captured[task.stage]?.broadcasts ?? []) thread.share(broadcast);
      thread.announce(stageKey, () => describe(task.stage));
      const partitionArgs = stage?.partitionArgs?.[partition];
      const message = { stageKey, partition, attempt, partitionArgs, inputs, jobIsOver, place };
      const isMetered = onStarted !== undefined;
      onStarted?.(task, { worker: nameOf(thread), isAdopted: false, givenBytes: sumOfBytes(inputs.flat()) });
      const [end] = await thread.runTasks([{ ...message, isMetered, kept: keptOf(thread, task, inputs) }]);
      if (end.kind === "failed") throw reviveError(end.error);
      return isMetered ? { ...end, worker: nameOf(thread), measures: measuresOf(end, stage, inputs) } : end;
    } catch (thrown) {
      store.discard(place);
      throw thrown;
    }
  };

  return {
    slotCount,
    keepsRows: job.stages.some(({ inputs }) => inputs.some((input) => input.kind === "listed" && input.isShared)),
    encode: shareRows,
    decode: readBlock,
    hasOverflowed: (block) => !(block instanceof Uint8Array),
    bytesOf,
    onStarted: (listener) => void (onStarted = listener),
    drop: (blocks) => drop(blocks, { pool, store }),
    async runAttempt(task, inputs) {
      const thread = await pool.borrow(undefined, task.seat?.slot);
      const done = Promise.withResolvers<void>();
      busy.set(done.promise, thread);
      try {
        return await runOn(thread, task, inputs);
      } finally {
        busy.delete(done.promise);
        done.resolve();
        pool.giveBack(thread);
      }
    },
    async close() {
      Atomics.store(jobIsOver, 0, 1);
      pool.forget(job.stages.map((stage) => keyOf(stage.id)));
      const grace = setTimeout(() => {
        for (const thread of busy.values()) void thread.terminate();
      }, stopGraceMs);
      await Promise.all(busy.keys());
      clearTimeout(grace);
    },
  };
}
