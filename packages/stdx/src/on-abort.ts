import { runGuarded } from "./guard-listeners.ts";

/** A signal has one listener of its own, which calls the others. */
const bySignal = new WeakMap<AbortSignal, Set<() => void> & { readonly dispatch: () => void }>();

/**
 * Calls `listener` when the signal aborts, unless it is aborted already. Use it for any signal that calls may share:
 * `addEventListener` takes time for each present listener, and warns of a leak from the eleventh.
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): void {
  if (!signal || signal.aborted) return;
  const dispatch = (): void => listeners.forEach((one) => listeners.delete(one) && runGuarded(one));
  const listeners = bySignal.get(signal) ?? Object.assign(new Set<() => void>(), { dispatch });
  if (listeners.size === 0) signal.addEventListener("abort", listeners.dispatch, { once: true });
  bySignal.set(signal, listeners.add(listener));
}

export function offAbort(signal: AbortSignal | undefined, listener: () => void): void {
  const listeners = signal && bySignal.get(signal);
  if (listeners?.delete(listener) && listeners.size === 0) signal?.removeEventListener("abort", listeners.dispatch);
}
