import { isError, raceAbort } from "@tutti/stdx";
import { DatasetError } from "./dataset-error.ts";

export function contextClosed(): DatasetError {
  return new DatasetError("executor-closed", "the context is closed; create a new one");
}

/** Throws `timeout`, `executor-closed` or `canceled` if the signal of a query is aborted. */
export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true) throw abortError(signal);
}

function abortError(signal: AbortSignal): DatasetError {
  if (signal.reason instanceof DatasetError && signal.reason.code === "executor-closed") return contextClosed();
  const isTimeout = isError(signal.reason) && signal.reason.name === "TimeoutError";
  return new DatasetError(
    isTimeout ? "timeout" : "canceled",
    isTimeout ? "the query timed out" : "the query was canceled",
    {
      cause: signal.reason,
    },
  );
}

/**
 * Runs work that ends by itself when the signal aborts. Its error is then `timeout` or `canceled`, not that of the last
 * attempt.
 */
export async function reportingAbort<T>(work: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  try {
    return await work();
  } catch (thrown) {
    throwIfAborted(signal);
    throw thrown;
  }
}

/**
 * Rejects as soon as the signal is aborted. Only for work without side effects, because the work may continue in the
 * background.
 * @internal
 */
export async function untilAborted<T>(work: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  throwIfAborted(signal);
  return await reportingAbort(() => raceAbort(work(), signal, abortError), signal);
}
