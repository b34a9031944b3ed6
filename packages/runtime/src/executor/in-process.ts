import { tmpdir } from "node:os";
import { setImmediate } from "node:timers/promises";
import { assert } from "@tutti/stdx";
import { waitAtMost } from "@tutti/stdx/timers";
import { createInProcessActors } from "../actors/in-process-lane.ts";
import { checkArguments, checkOptions } from "../call-checks.ts";
import type { CallTimes } from "../calls/call-times.ts";
import { createInProcessCalls } from "../calls/in-process-calls.ts";
import { checkClosures } from "../shipping/closure/capture/capture.ts";
import { checkWherePossible } from "../shipping/closure/capture/check-where-possible.ts";
import { sharedPartitionOf, type AnyFunction, type JobGraph, type TaskAttempt } from "../core/job.ts";
import { filledSlices, type SlicedBlocks } from "../core/sliced-blocks.ts";
import { RuntimeError } from "../runtime-error.ts";
import { openAttemptBlocks } from "../blocks/attempt-blocks.ts";
import { createExecutorFrom, type LocalParts } from "./base-executor.ts";
import { createBlockStore, type BlockStore } from "../blocks/block-store.ts";
import type { Executor } from "./executor.ts";
import type { AttemptOutput, Lane, OnStarted } from "../jobs/lane.ts";
import { createTaskMeter } from "../jobs/task-meter.ts";
import type { Launch } from "../core/scheduler.ts";
import { loadTask } from "../jobs/load-task.ts";
import { readBlock, readingBlocks, type SpilledBlock } from "../blocks/stored-block.ts";
import { createInProcessState, type InProcessState } from "../shipping/state/in-process-state.ts";
import { stateNames, threadStateOf, type StateOptions } from "../shipping/state/state-options.ts";

/** A task yields to the event loop after this time, so that timers are at most one frame of a screen late. */
const yieldAfterMs = 12;

/** How long the end of a job waits for its running task. */
const stopGraceMs = 1_000;

/** The name of this thread in events. */
const worker = "main";

/** Live rows, or a file if the rows are kept on disk. */
type RowBlock = readonly unknown[] | SpilledBlock;

/**
 * Runs tasks one after another in this thread: no start-up time, no serialization, and a debugger sees everything.
 * Functions run as they are, but are checked as if they travelled.
 *
 * ```ts
 * import { createInProcessExecutor } from "@tutti/runtime";
 *
 * const executor = createInProcessExecutor();
 * console.log(executor.slotCount); // => 1
 * await executor.close();
 * ```
 */
export function createInProcessExecutor(options: StateOptions = {}): Executor {
  checkArguments("createInProcessExecutor", arguments, 1);
  checkOptions("createInProcessExecutor", options, stateNames);
  return createExecutorFrom(openInProcessParts(options ?? {}));
}

/** Opens the parts for a caller that has checked the options. */
export function openInProcessParts(options: StateOptions, times?: CallTimes): LocalParts<RowBlock, AnyFunction> {
  const state = createInProcessState(threadStateOf(options), options.logger);
  const store = createBlockStore({ memoryBytesMax: Infinity, workBytesMax: Infinity, spillDirectory: tmpdir() });
  return {
    slotCount: 1,
    sharesRows: true,
    threadCount: () => 0,
    calls: createInProcessCalls(state, options.logger, times),
    openActors: (context) => createInProcessActors({ state, logger: options.logger, context }),
    openLane: (job) => openLane(job, store, state),
    drop: (blocks) => store.drop(blocks.filter(isSpilled)),
    async close() {
      await Promise.all([store.close(), state.close()]);
    },
  };
}

/** Live rows need no store, because the garbage collector frees them. */
function isSpilled(block: RowBlock): block is SpilledBlock {
  return !Array.isArray(block);
}

function rowsOf(block: RowBlock): readonly unknown[] {
  return isSpilled(block) ? readBlock(block) : block;
}

function openLane(job: JobGraph, store: BlockStore, state: InProcessState): Lane<RowBlock> {
  for (const stage of job.stages) checkWherePossible(() => checkClosures(stage.closures, job));
  store.sweep();
  let isOver = false;
  const running = new Map<TaskAttempt, Promise<unknown>>();
  let turnStartedAtMs = performance.now();
  let onStarted: OnStarted | undefined;

  const checkpoint = async (): Promise<void> => {
    if (performance.now() - turnStartedAtMs > yieldAfterMs) {
      await setImmediate();
      turnStartedAtMs = performance.now();
    }
    if (isOver) throw new RuntimeError("canceled", `${job.name} has ended`);
  };

  const runTask = async (task: Launch, inputs: readonly (readonly RowBlock[])[]): Promise<AttemptOutput<RowBlock>> => {
    const stage = job.stages[task.stage];
    assert(stage !== undefined, "a launched task belongs to a stage of the job");
    await checkpoint();
    const run = await loadTask(stage.module, stage.exportName);
    onStarted?.(task, { worker, isAdopted: false });
    const { meter, totals } = (onStarted && createTaskMeter()) ?? {};
    const output = await run({
      meter,
      stageName: stage.name,
      partition: task.partition,
      attempt: task.attempt,
      args: stage.args,
      partitionArgs: stage.partitionArgs?.[task.partition],
      closures: stage.closures,
      inputs: inputs.map((blocks, index) => {
        const input = readingBlocks(blocks, rowsOf);
        const isShared = blocks.length > 0 && sharedPartitionOf(stage.inputs[index]!, task.partition) !== undefined;
        const isKept = isShared && !blocks.some(isSpilled);
        return isKept ? Object.assign(input, { keepIndexed: () => blocks.map(rowsOf) }) : input;
      }),
      checkpoint,
    });
    const slices = stage.keepIn === "disk" ? writeSlices(output.slices, task, store) : filledSlices(output.slices);
    const measured = totals && { worker, measures: totals() };
    return { slices, rowCount: output.rowCount, sliceRows: output.sliceRows, notes: output.notes ?? [], ...measured };
  };

  return {
    slotCount: 1,
    encode: (rows) => rows,
    decode: rowsOf,
    hasOverflowed: isSpilled,
    onStarted: (listener) => void (onStarted = listener),
    drop: (blocks) => store.drop(blocks.filter(isSpilled)),
    async runAttempt(task, inputs) {
      const attempt = state.run(task, () => runTask(task, inputs));
      running.set(task, attempt);
      try {
        return await attempt;
      } finally {
        running.delete(task);
      }
    },
    async close() {
      isOver = true;
      if (running.size === 0) return;
      // A task that waits for ever cannot be stopped from here, so its job stops waiting for it.
      const stopped = Promise.allSettled(running.values());
      await waitAtMost(stopped, stopGraceMs, { unref: true });
      for (const task of running.keys()) state.release(task);
    },
  };
}

function writeSlices(
  slices: readonly (readonly unknown[])[],
  { stage, partition, attempt }: TaskAttempt,
  store: BlockStore,
): SlicedBlocks<SpilledBlock> {
  const blocks = openAttemptBlocks(store.place(`${stage}.${partition}.${attempt}`, "disk"), store.claim);
  try {
    // A place on disk has no budget for blocks in memory.
    return blocks.finish(slices) as SlicedBlocks<SpilledBlock>;
  } finally {
    blocks.close();
  }
}
