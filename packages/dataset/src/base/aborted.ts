import { DatasetError } from "./dataset-error.ts";

export function contextClosed(): DatasetError {
  return new DatasetError("executor-closed", "the context is closed; create a new one");
}

/** Throws `timeout`, `executor-closed` or `canceled` if the signal of a query is aborted. */
export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted !== true) return;
  if (signal.reason instanceof DatasetError && signal.reason.code === "executor-closed") throw contextClosed();
  const isTimeout = signal.reason instanceof DOMException && signal.reason.name === "TimeoutError";
  throw new DatasetError(
    isTimeout ? "timeout" : "canceled",
    isTimeout ? "the query timed out" : "the query was canceled",
    {
      cause: signal.reason,
    },
  );
}

/** Runs work that ends by itself when the signal aborts. Its error is then `timeout` or `canceled`, not that of the last attempt. */
export async function reportingAbort<T>(work: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  try {
    return await work();
  } catch (thrown) {
    throwIfAborted(signal);
    throw thrown;
  }
}

/** Rejects as soon as the signal is aborted. Only for work without side effects, because the work may continue in the background. */
export async function untilAborted<T>(work: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  throwIfAborted(signal);
  const aborted = Promise.withResolvers<never>();
  signal?.addEventListener("abort", aborted.reject, { once: true });
  try {
    return await Promise.race([work(), aborted.promise]);
  } catch (thrown) {
    throwIfAborted(signal);
    throw thrown;
  } finally {
    signal?.removeEventListener("abort", aborted.reject);
  }
}
