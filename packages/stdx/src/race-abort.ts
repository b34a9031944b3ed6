import { offAbort, onAbort } from "./on-abort.ts";

/** Stops waiting for work that cannot be canceled. At an abort it rejects with the result of `toError`. */
export function raceAbort<T>(
  work: Promise<T>,
  signal: AbortSignal | undefined,
  toError: (signal: AbortSignal) => Error,
): Promise<T> {
  if (signal === undefined) return work;
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(toError(signal));
    if (signal.aborted) abort();
    onAbort(signal, abort);
    void work.then(resolve, reject).then(() => offAbort(signal, abort));
  });
}
