import type { AnyFunction, TaskContext, TaskOutput } from "@tutti/runtime";
import { copyRows } from "@tutti/runtime/internal";
import type { InlinedStage, StageProgram } from "../program.ts";
import { rowBytes } from "./row-bytes.ts";

type Blocks = Iterable<readonly unknown[]>;
type RunTask = (context: TaskContext) => Promise<TaskOutput>;

/** The tasks of a stage share their generated loops only if they have the same list of closures. */
const closureLists = new WeakMap<InlinedStage, readonly AnyFunction[]>();

/** Runs the inlined stages of a task. Returns a context whose inputs have their rows. */
export async function withInlinedInputs(context: TaskContext, run: RunTask): Promise<TaskContext> {
  const { inlined } = context.args as StageProgram;
  if (inlined === undefined) return context;
  const inputs = [...context.inputs];
  for (const stage of inlined) {
    if (context.partition < stage.first || context.partition >= stage.first + stage.partitionCount) continue;
    const blocks = await runInlined(stage, context, run);
    for (const target of stage.targets) inputs[target] = blocks;
  }
  return { ...context, inputs };
}

async function runInlined(stage: InlinedStage, context: TaskContext, run: RunTask): Promise<Blocks> {
  const { memory } = context;
  const closures = closureLists.get(stage) ?? context.closures.slice(...stage.closures);
  closureLists.set(stage, closures);
  const spilled: (() => unknown[])[] = [];
  const { slices } = await run({
    ...context,
    args: stage.program,
    partition: context.partition - stage.first,
    inputs: context.inputs.slice(...stage.inputs),
    closures,
    memory: memory && {
      get bytesMax() {
        return memory.bytesMax;
      },
      spill: memory.spill,
      emit: ([rows = []]) => void spilled.push(memory.spill(rows)),
    },
  });
  let held = slices[0] ?? [];
  // The reader needs the memory for its groups.
  if (memory !== undefined && rowBytes(held) > memory.bytesMax / 4) {
    spilled.push(memory.spill(held));
    held = [];
  }
  return {
    *[Symbol.iterator]() {
      for (const read of spilled) yield read();
      // In process, the reader copies its inputs itself.
      yield* stage.isCopied && memory !== undefined ? copyRows(held) : [held];
    },
  };
}
