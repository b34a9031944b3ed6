import type { TaskContext, TaskOutput } from "@tutti/runtime";
import { withWarningNotes } from "../../base/warnings/task-warnings.ts";
import { watchTask } from "../../base/queries/watch-task.ts";
import { withAccumulators } from "../accumulator.ts";
import { withCountedInputs } from "./count-inputs.ts";
import { withInputFile } from "./element-error.ts";
import { openOutput } from "./open-output.ts";
import { withOwnRows } from "./own-rows.ts";
import { registerPairChecks } from "../pair.ts";
import { openPipeline } from "./pipeline.ts";
import type { Branch, StageProgram } from "../program.ts";
import { joinByHash } from "../shuffle/hash-join.ts";
import { batchesOf, inputFileOf } from "./read-source.ts";
import { withInlinedInputs } from "./run-inlined.ts";
import { blocksAt, branchOfTask } from "./stage-access.ts";
import { registerCloneZero } from "../zero-value.ts";

/**
 * Runs a task of an RDD stage: source → steps → sink, batch by batch.
 * @internal
 */
export async function runRddStage(context: TaskContext): Promise<TaskOutput> {
  registerPairChecks();
  registerCloneZero();
  const { sink, branches } = context.args as StageProgram;
  const mayWait =
    ["file", "frame"].includes(sink.kind) ||
    branches.some(({ source }) => ["text", "objects", "files", "parquet", "frame"].includes(source.kind));
  const ended = new AbortController();
  // A remote store may retry a request for many seconds, and a query may wait for admission.
  const stopWatching = mayWait ? watchTask(context, () => ended.abort()) : undefined;
  try {
    return await withWarningNotes(async () => {
      const output = await withAccumulators(context, () => runTask(withCountedInputs(context), ended.signal));
      const { isRepeat = false } = context.args as StageProgram;
      return { ...output, notes: isRepeat ? [] : output.notes };
    });
  } finally {
    stopWatching?.();
  }
}

/**
 * Runs a stage that writes compressed files. Detached jobs store this name, and a master recognizes them by it.
 * @internal
 */
export async function runRddStage2(context: TaskContext): Promise<TaskOutput> {
  return await runRddStage(context);
}

async function runTask(context: TaskContext, signal: AbortSignal): Promise<TaskOutput> {
  const complete = await withInlinedInputs(context, (inner) => runTask(inner, signal));
  return await withOwnRows(complete, (own) => runProgram(own, signal));
}

async function runProgram(context: TaskContext, signal: AbortSignal): Promise<TaskOutput> {
  const program = context.args as StageProgram;
  const branch = branchOfTask(context);
  const output = await openOutput(program.sink, context, signal);
  const nameFile = (thrown: unknown): never => {
    throw withInputFile(thrown, inputFileOf(branch.source, context));
  };
  try {
    const joined = await joinedRows(branch, context);
    const pipeline = openPipeline(joined ? { ...branch, steps: branch.steps.slice(1) } : branch, context, output);
    // The rows of inputs are counted as they are read.
    const meter = "input" in branch.source || "inputs" in branch.source ? undefined : context.meter;
    for await (const batch of joined ?? batchesOf(branch.source, context, signal)) {
      meter?.addRows(batch.length);
      if (await pipeline.push(batch).catch(nameFile)) return await output.finish();
    }
    await pipeline.end().catch(nameFile);
    return await output.finish();
  } finally {
    await output.release?.();
  }
}

/** Returns the rows after the first step, if that is a join and fits into memory. */
async function joinedRows(
  { source, steps: [first] }: Branch,
  context: TaskContext,
): Promise<Iterable<readonly unknown[]> | undefined> {
  if (source.kind !== "cogrouped" || first?.kind !== "flatMap" || first.join === undefined) return undefined;
  const [left, right] = source.inputs as readonly [number, number];
  return await joinByHash([blocksAt(context, left), blocksAt(context, right)], first.join, context);
}
