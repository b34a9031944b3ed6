import type { TaskContext, TaskOutput } from "@tutti/runtime";
import { withWarningNotes } from "../base/task-warnings.ts";
import { watchTask } from "../base/watch-task.ts";
import { withAccumulators } from "./accumulator.ts";
import { openOutput } from "./open-output.ts";
import { withOwnRows } from "./own-rows.ts";
import { registerPairChecks } from "./pair.ts";
import { openPipeline } from "./pipeline.ts";
import type { StageProgram } from "./program.ts";
import { batchesOf } from "./read-source.ts";
import { branchOfTask } from "./stage-access.ts";

/**
 * Runs a task of an RDD stage: source → steps → sink, batch by batch.
 * @internal
 */
export async function runRddStage(context: TaskContext): Promise<TaskOutput> {
  registerPairChecks();
  const { sink, branches } = context.args as StageProgram;
  const mayWait =
    ["file", "frame"].includes(sink.kind) ||
    branches.some(({ source }) => ["text", "objects", "files", "parquet", "frame"].includes(source.kind));
  const ended = new AbortController();
  // A remote store may retry a request for many seconds, and a query may wait for admission.
  const stopWatching = mayWait ? watchTask(context, () => ended.abort()) : undefined;
  try {
    return await withWarningNotes(() =>
      withAccumulators(() => withOwnRows(context, (own) => runProgram(own, ended.signal))),
    );
  } finally {
    stopWatching?.();
  }
}

async function runProgram(context: TaskContext, signal: AbortSignal): Promise<TaskOutput> {
  const program = context.args as StageProgram;
  const branch = branchOfTask(context);
  const output = await openOutput(program.sink, context, signal);
  try {
    const pipeline = openPipeline(branch, context, output.loopSink);
    for await (const batch of batchesOf(branch.source, context, signal)) {
      await context.checkpoint();
      await pipeline.push(batch);
      if ((await output.afterBatch?.()) === "enough") return await output.finish();
    }
    await pipeline.end();
    await output.afterBatch?.();
    return await output.finish();
  } finally {
    await output.release?.();
  }
}
