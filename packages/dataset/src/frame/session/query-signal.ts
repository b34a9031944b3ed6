import { showValue } from "@tutti/stdx";
import { throwIfAborted } from "../../base/aborted.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import type { QueryOptions } from "../data-frame.ts";

/** Ends of queries in milliseconds since 1970, by their signals. A timer cannot fire while JavaScript is busy. */
const deadlines = new WeakMap<AbortSignal, number>();

/** Returns one signal for the caller's signal and the timeout. undefined: the query has neither. */
export function signalOf({ signal, timeoutMs }: QueryOptions): AbortSignal | undefined {
  if (timeoutMs === undefined) return signal;
  if (!Number.isFinite(timeoutMs) || timeoutMs < 0)
    throw new DatasetError(
      "invalid-argument",
      `timeoutMs must be a finite non-negative number, got ${showValue(timeoutMs)}`,
    );
  const timeout = AbortSignal.timeout(timeoutMs);
  const both = signal === undefined ? timeout : AbortSignal.any([signal, timeout]);
  deadlines.set(both, Date.now() + timeoutMs);
  return both;
}

/** Returns when the time of a query is over, in milliseconds since 1970. undefined: it has no bound. */
export function deadlineOf(signal: AbortSignal | undefined): number | undefined {
  return signal && deadlines.get(signal);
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
