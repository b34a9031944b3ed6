import { connectionsWithin, readFileLimit } from "@tutti/stdx/server";
import type { Logger } from "../../ports/logger.ts";
import type { RefusalReason, ServerEvents } from "../../ports/server-event.ts";
import { processClock } from "../shared/server-clock.ts";
import type { ResolvedOptions } from "../shared/server-options.ts";

/** Minimum time between two warnings about the same limit. */
const pauseMs = 60_000;

/** Names the limit that a connection has exceeded, and the remedy. */
function explainLimit(reason: RefusalReason, { connectionsMax, connectionsPerAddressMax }: ResolvedOptions): string {
  if (reason === "too-fast")
    return "new connections exceed the rate of connectionThrottle; raise it (connectionThrottleTokens in zoo.cfg)";
  if (reason === "too-many-of-address") {
    const problem = `this address has reached its limit of ${connectionsPerAddressMax} connections`;
    return `${problem}; raise connectionsPerAddressMax (maxClientCnxns in zoo.cfg), or share sessions`;
  }
  const problem = `the server has reached its limit of ${connectionsMax || connectionsWithin(readFileLimit())} connections`;
  return connectionsMax > 0
    ? `${problem}; raise connectionsMax (maxCnxns in zoo.cfg)`
    : `${problem}, which leaves it descriptors for its files; raise ulimit -n, and restart it`;
}

/** Returns a listener that warns of refused connections, at most once a minute for each limit. */
export function createRefusalLog(
  options: ResolvedOptions,
  logger: Logger,
): (...event: ServerEvents["connectionRefused"]) => void {
  const warnings = new Map<RefusalReason, { readonly atMs: number; omittedCount: number }>();
  return ({ remote, reason }) => {
    const nowMs = processClock.monotonicMs();
    const last = warnings.get(reason);
    if (last !== undefined && nowMs - last.atMs < pauseMs) {
      last.omittedCount += 1;
      return;
    }
    warnings.set(reason, { atMs: nowMs, omittedCount: 0 });
    const omitted = last?.omittedCount ? ` (${last.omittedCount} more since the last warning)` : "";
    logger.warn(`${remote}: refused, ${reason}: ${explainLimit(reason, options)}${omitted}`);
  };
}
