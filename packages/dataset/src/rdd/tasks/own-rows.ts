import type { TaskContext, TaskOutput } from "@tutti/runtime";
import { copyRows } from "@tutti/runtime/internal";
import type { StageProgram } from "../program.ts";
import { branchOfTask } from "./stage-access.ts";

/**
 * Runs a task so that neither its functions nor the receiver of its result can change stored rows. Only tasks in
 * process, which have no memory budget, get the stored rows themselves.
 */
export async function withOwnRows(
  context: TaskContext,
  run: (context: TaskContext) => Promise<TaskOutput>,
): Promise<TaskOutput> {
  if (context.memory !== undefined || context.inputs.length === 0) return await run(context);
  // The function of an operator only creates the code that gets the rows.
  const hasOperator = branchOfTask(context).steps.some(({ kind }) => kind === "operate");
  const { copies = "inputs" } = context.args as StageProgram;
  if (hasOperator || copies === "inputs") return await run(withCopiedInputs(context));
  const output = await run(context);
  if (copies === "nothing") return output;
  const hasSteps = branchOfTask(context).steps.length > 0;
  const form = unpackedInputsOf(context).length === 0 ? undefined : hasSteps ? "groups" : "new groups";
  return { ...output, slices: output.slices.map((rows) => ([] as unknown[]).concat(...copyRows(rows, form))) };
}

/** Returns the inputs whose pairs the source of a task groups by key. */
function unpackedInputsOf(context: TaskContext): readonly number[] {
  const { source } = branchOfTask(context);
  return source.kind === "combined" ? [source.input] : source.kind === "cogrouped" ? source.inputs : [];
}

function withCopiedInputs(context: TaskContext): TaskContext {
  const { readOnlyInputs = [] } = context.args as StageProgram;
  const unpacked = unpackedInputsOf(context);
  const copying = (blocks: Iterable<readonly unknown[]>, index: number): Iterable<readonly unknown[]> => ({
    *[Symbol.iterator]() {
      for (const block of blocks) yield* copyRows(block, unpacked.includes(index) ? "pairs" : undefined);
    },
  });
  return {
    ...context,
    inputs: context.inputs.map((blocks, index) =>
      (blocks as readonly unknown[]).length === 0 || readOnlyInputs.includes(index) ? blocks : copying(blocks, index),
    ),
  };
}
