import { setTimeout as delay } from "node:timers/promises";
import type { TimerOptions } from "./deadline.ts";

/** Settles as `work` does, or resolves with undefined after `timeoutMs`. The work itself continues. */
export async function waitAtMost<T>(
  work: Promise<T>,
  timeoutMs: number,
  options?: TimerOptions,
): Promise<T | undefined> {
  const timer = new AbortController();
  try {
    return await Promise.race([
      work,
      delay(timeoutMs, undefined, { signal: timer.signal, ref: options?.unref !== true }),
    ]);
  } finally {
    timer.abort();
  }
}
