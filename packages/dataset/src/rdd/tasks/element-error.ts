import { RuntimeError } from "@tutti/runtime";
import { thrownText } from "@tutti/runtime/internal";
import { messageOf } from "@tutti/stdx";
import { DatasetError, isRuntimeError } from "../../base/dataset-error.ts";
import { hideSecrets } from "../../base/hide-secrets.ts";
import { shorten } from "../../base/shorten.ts";

export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof value === "object" && value !== null && typeof (value as { then?: unknown }).then === "function";
}

/** Throws for a promise that nothing would await. `subject` names its place. */
export function rejectPromise(value: unknown, subject: string): void {
  if (!isThenable(value)) return;
  // Its own failure must not end the process.
  if (value instanceof Promise) value.catch(() => undefined);
  throw new DatasetError(
    "invalid-argument",
    `${subject} must not be a promise, because it is not awaited; await it in mapPartitions or foreach`,
  );
}

/** Adds the source element to the error of a user's function. */
export function elementError(thrown: unknown, element: unknown): RuntimeError {
  const what = thrownText(thrown);
  return new RuntimeError("task-failed", `${what}, while processing the element ${shorten(element)}`, {
    cause: thrown,
  });
}

/**
 * Adds the file that a task reads to the error of one of its steps. Errors of the executor stay, because their codes
 * decide about retries.
 */
export function withInputFile(thrown: unknown, file: string | undefined): unknown {
  if (file === undefined || (isRuntimeError(thrown) && thrown.code !== "task-failed")) return thrown;
  if (thrown instanceof DatasetError && thrown.code === "write-failed") return thrown;
  return new RuntimeError("task-failed", `${messageOf(thrown)}, in the input file ${hideSecrets(file)}`, {
    cause: thrown,
  });
}
