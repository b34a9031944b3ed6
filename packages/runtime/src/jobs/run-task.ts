import { loadClosures, type Surroundings } from "../shipping/closure/rebuild/revive.ts";
import type { Stage } from "../core/job.ts";
import type { SlicedBlocks } from "../core/sliced-blocks.ts";
import type { TaskContext, TaskFunction, TaskNote } from "../core/task.ts";
import type { AnnouncedStage } from "./announcement.ts";
import type { AttemptBlocks } from "../blocks/attempt-blocks.ts";
import { loadTask } from "./load-task.ts";
import { createTaskMeter, type MeterTotals } from "./task-meter.ts";
import type { StoredBlock } from "../blocks/stored-block.ts";

/** The output of an attempt, as a thread reports it. */
export interface DoneMessage extends MeterTotals {
  readonly kind: "done";
  readonly slices: SlicedBlocks<StoredBlock>;
  readonly rowCount: number;
  readonly sliceRows: readonly number[] | undefined;
  readonly notes: readonly TaskNote[];
}

/** A stage whose code has been loaded in this thread. */
export interface LoadedStage extends Pick<Stage, "name" | "args" | "closures"> {
  readonly run: TaskFunction;
}

export async function loadStage(stage: AnnouncedStage, here: Surroundings): Promise<LoadedStage> {
  const run = await loadTask(stage.module, stage.exportName);
  return { name: stage.name, args: stage.args, run, closures: (await loadClosures(stage.closures, here, false))() };
}

/** The parts of a task's context that depend on where it runs. */
export interface TaskParts extends Pick<
  TaskContext,
  "partition" | "attempt" | "partitionArgs" | "inputs" | "checkpoint"
> {
  readonly blocks: AttemptBlocks;
  readonly isMetered: boolean;
}

/** Runs one attempt: on a thread, on a worker, or in a process of another scheduler. Closes its blocks. */
export async function runTask(stage: LoadedStage, { blocks, isMetered, ...parts }: TaskParts): Promise<DoneMessage> {
  const { meter, totals } = createTaskMeter();
  try {
    const output = await stage.run({
      ...parts,
      stageName: stage.name,
      args: stage.args,
      closures: stage.closures,
      memory: blocks.memory,
      meter: isMetered ? meter : undefined,
    });
    // A task on a retired thread may outlive its job, and its blocks would then never be freed.
    await parts.checkpoint();
    const slices = blocks.finish(output.slices);
    const { rowCount, sliceRows, notes = [] } = output;
    meter.addSpilled(blocks.spilledBytes());
    return { kind: "done", slices, rowCount, sliceRows, notes, ...totals() };
  } finally {
    blocks.close();
  }
}
