import { offAbort, onAbort } from "./on-abort.ts";

/** A signal that follows other signals until it is disposed. */
export interface LinkedSignal extends Disposable {
  readonly signal: AbortSignal;
}

/**
 * Creates a signal that follows several others. Dispose it when the call that needs it has ended.
 *
 * `AbortSignal.any` keeps memory for every call as long as a long-lived source has a listener (nodejs/node#54614). This
 * function keeps none after disposal.
 */
export function linkSignals(sources: readonly (AbortSignal | undefined)[]): LinkedSignal {
  const controller = new AbortController();
  const unlinks: (() => void)[] = [];
  const dispose = (): void => {
    for (const unlink of unlinks.splice(0)) unlink();
  };
  for (const source of sources) {
    if (source === undefined) continue;
    if (source.aborted) {
      controller.abort(source.reason);
      break;
    }
    const abort = (): void => {
      controller.abort(source.reason);
      dispose();
    };
    onAbort(source, abort);
    unlinks.push(() => offAbort(source, abort));
  }
  if (controller.signal.aborted) dispose();
  return { signal: controller.signal, [Symbol.dispose]: dispose };
}
