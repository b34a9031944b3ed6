import { DatasetError } from "./dataset-error.ts";

/** True for the error that the runtime throws when recursion leaves no room on the stack. */
export function isStackOverflow(thrown: unknown): boolean {
  return thrown instanceof RangeError && thrown.message === "Maximum call stack size exceeded";
}

/** The error for a frame whose steps are nested deeper than the stack, or the engine, allows. */
export function frameTooDeep(cause: unknown): DatasetError {
  const what =
    "the query plan or one of its expressions is nested too deeply; " +
    "call cache() after every few hundred operations, so that later ones start from the cached rows; " +
    "within one expression, chain when() instead of nesting it, and declare a deeply nested value of a file as a string";
  return new DatasetError("invalid-plan", what, { cause });
}

/** The error for an RDD whose steps are nested deeper than the stack allows. */
export function rddTooDeep(cause: unknown): DatasetError {
  const what =
    "the lineage of the RDD is too long; " +
    "truncate it every few hundred transformations with checkpoint(directory), or with persist() and an action such as count()";
  return new DatasetError("invalid-plan", what, { cause });
}
