import { isUnresolvedName, messageOf, retry } from "@tutti/stdx";
import type { Logger } from "../ports/logger.ts";

const timeoutMs = 60_000;

/**
 * Repeats the start of a server while its own name does not resolve. A pod gets its DNS record only after it has
 * started.
 * @internal
 */
export function startWhenResolved<Server>(start: () => Promise<Server>, logger: Pick<Logger, "warn">): Promise<Server> {
  let hasWarned = false;
  const isRetryable = (thrown: unknown): boolean => {
    if (!isUnresolvedName(thrown)) return false;
    if (!hasWarned) logger.warn(`trying again for ${timeoutMs / 1000} s: ${messageOf(thrown)}`);
    hasWarned = true;
    return true;
  };
  return retry(start, { timeoutMs, firstDelayMs: 250, delayMsMax: 2000, isRetryable });
}
