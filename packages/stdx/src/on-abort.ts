import { runGuarded } from "./guard-listeners.ts";

/** The listeners of one signal. They are one listener for the signal itself. */
class Listeners extends Set<() => void> {
  readonly dispatch = (): void => {
    for (const listener of this) if (this.delete(listener)) runGuarded(listener);
  };
}

const listenersBySignal = new WeakMap<AbortSignal, Listeners>();

/**
 * Calls `listener` when the signal aborts, unless it is aborted already. Use it for any signal that calls may share:
 * `addEventListener` takes time for each present listener, and warns of a leak from the eleventh.
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): void {
  // Callers without types may pass null.
  if (!signal || signal.aborted) return;
  let listeners = listenersBySignal.get(signal);
  if (listeners === undefined) listenersBySignal.set(signal, (listeners = new Listeners()));
  if (listeners.size === 0) signal.addEventListener("abort", listeners.dispatch, { once: true });
  listeners.add(listener);
}

/** Removes a listener of `onAbort`. */
export function offAbort(signal: AbortSignal | undefined, listener: () => void): void {
  const listeners = signal && listenersBySignal.get(signal);
  if (listeners?.delete(listener) === true && listeners.size === 0)
    signal?.removeEventListener("abort", listeners.dispatch);
}
