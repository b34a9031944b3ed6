import { copyRows, type AnyFunction, type TaskContext } from "@tutti/runtime";
import { assert } from "@tutti/stdx";
import type { StageProgram, Branch } from "./program.ts";

/** Returns the closure at a position of the program. */
export function closureAt(context: TaskContext, index: number): AnyFunction {
  const closure = context.closures[index];
  assert(closure !== undefined, "a program names closures that its stage has");
  return closure;
}

/** Returns the blocks of an input. Each iteration reads them again. */
export function blocksAt(context: TaskContext, index: number): Iterable<readonly unknown[]> {
  const input = context.inputs[index];
  assert(input !== undefined, "a program names inputs that its stage has");
  return input;
}

/** Returns all rows of an input, for inputs that are small or needed as a whole. */
export function rowsAt(context: TaskContext, index: number): unknown[] {
  return [...blocksAt(context, index)].flat();
}

/** Returns the elements of blocks, and reads each block when it is needed. */
export function* elementsOf<T>(blocks: Iterable<readonly unknown[]>): Generator<T> {
  for (const block of blocks) yield* block as readonly T[];
}

/** Returns a context whose rows the task may change. Only tasks in process, which have no memory budget, get the stored rows themselves. */
export function withOwnRows(context: TaskContext): TaskContext {
  if (context.memory !== undefined) return context;
  const { readOnlyInputs = [] } = context.args as StageProgram;
  const source = branchOfTask(context).source;
  const unpacked = source.kind === "combined" ? [source.input] : source.kind === "cogrouped" ? source.inputs : [];
  const copying = (blocks: Iterable<readonly unknown[]>, index: number): Iterable<readonly unknown[]> => ({
    *[Symbol.iterator]() {
      for (const block of blocks) yield* copyRows(block, unpacked.includes(index));
    },
  });
  return {
    ...context,
    inputs: context.inputs.map((blocks, index) =>
      (blocks as readonly unknown[]).length === 0 || readOnlyInputs.includes(index) ? blocks : copying(blocks, index),
    ),
  };
}

export function branchOfTask({ args, partition }: TaskContext): Branch {
  const branch = (args as StageProgram).branches.findLast((one) => one.first <= partition && one.partitionCount > 0);
  assert(branch !== undefined, "every partition of a stage lies in a branch");
  return branch;
}
