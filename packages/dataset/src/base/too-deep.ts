import { DatasetError } from "./dataset-error.ts";

/** True for the error that the runtime throws when recursion leaves no room on the stack. */
export function isStackOverflow(thrown: unknown): boolean {
  return thrown instanceof RangeError && thrown.message === "Maximum call stack size exceeded";
}

/** The error for a frame whose steps are nested deeper than the stack, or the engine, allows. */
export function frameTooDeep(cause: unknown): DatasetError {
  const what =
    "the frame is made of too many steps one upon another, or an expression of too many parts; " +
    "call cache() on the frame after every few hundred steps: later steps then begin at the kept rows";
  return new DatasetError("invalid-plan", what, { cause });
}

/** The error for an RDD whose steps are nested deeper than the stack allows. */
export function rddTooDeep(cause: unknown): DatasetError {
  const what =
    "the RDD is made of too many steps one upon another; " +
    "cut its lineage every few hundred steps: checkpoint(directory), or persist() and an action such as count()";
  return new DatasetError("invalid-plan", what, { cause });
}
