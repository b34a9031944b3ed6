interface SharedWaits {
  readonly waits: Set<() => void>;
  readonly listener: () => void;
}

/** The waits of each signal share one listener, because adding a listener takes time for each present one. */
const waitsBySignal = new WeakMap<AbortSignal, SharedWaits>();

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
    void work.then(resolve, reject).then(signal.aborted ? undefined : onAbort(signal, abort));
  });
}

/** Returns a function that ends the wait. */
function onAbort(signal: AbortSignal, abort: () => void): () => void {
  const shared = waitsBySignal.get(signal) ?? createWaits();
  const { waits, listener } = shared;
  waitsBySignal.set(signal, shared);
  if (waits.add(abort).size === 1) signal.addEventListener("abort", listener);
  return () => {
    if (waits.delete(abort) && waits.size === 0) signal.removeEventListener("abort", listener);
  };
}

function createWaits(): SharedWaits {
  const waits = new Set<() => void>();
  return { waits, listener: () => waits.forEach((abort) => abort()) };
}
