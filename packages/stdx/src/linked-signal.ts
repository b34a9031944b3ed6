import { offAbort, onAbort } from "./on-abort.ts";

/** A signal that follows other signals until it is disposed. */
export interface LinkedSignal extends Disposable {
  readonly signal: AbortSignal;
}

/**
 * Creates a signal that follows several others. Dispose it when the call that needs it has ended. `AbortSignal.any` keeps
 * memory for every call as long as a long-lived source has a listener (nodejs/node#54614).
 */
export function linkSignals(sources: readonly (AbortSignal | undefined)[]): LinkedSignal {
  const controller = new AbortController();
  const dispose = (): void => sources.forEach((source) => offAbort(source, abort));
  const abort = (): void => {
    controller.abort(sources.find((source) => source?.aborted)?.reason);
    dispose();
  };
  if (sources.some((source) => source?.aborted)) abort();
  else for (const source of sources) onAbort(source, abort);
  return { signal: controller.signal, [Symbol.dispose]: dispose };
}
