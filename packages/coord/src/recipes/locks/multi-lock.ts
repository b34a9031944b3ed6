import { isFromIteration, linkSignals, offAbort, onAbort } from "@tutti/stdx";
import { checkArguments } from "../../call-checks.ts";
import { withBackground } from "../../client/calls/background.ts";
import type { CallOptions } from "../../client/session/session.ts";
import { checkAlive, type Lease } from "./lease.ts";
import type { Lock } from "./lock.ts";
import { hasCode, throwIfAborted, waitWithin, withLimits } from "../shared/recipe-options.ts";
import { checked } from "../../client/session/call-options.ts";

/** Several locks that are held together. */
export interface MultiLease extends AsyncDisposable {
  /** The lease of each lock. */
  readonly leases: readonly Lease[];
  /** Aborts when one of the locks may be lost. */
  readonly signal: AbortSignal;
  /** Releases all locks, the last one first. See `Lease.release`. */
  release(options?: CallOptions): Promise<void>;
}

/**
 * Acquires all locks, or none if it fails. It acquires them in the given order. To avoid deadlocks, all clients must
 * use the same order. If it loses a lock while it waits for another, it releases all and starts again.
 *
 * ```ts
 * import { connect } from "@tutti/coord";
 * import { acquireAll, createLock } from "@tutti/coord/recipes";
 * import { startServer } from "@tutti/coord/server";
 *
 * const server = await startServer();
 * const session = await connect(server);
 * const locks = ["/accounts/1", "/accounts/2"].map((path) => createLock(session, path));
 * const both = await acquireAll(locks, { timeoutMs: 5000 });
 * console.log(both.leases.length, both.signal.aborted); // => 2 false
 * await both.release();
 * await session.close();
 * await server.close();
 * ```
 */
export function acquireAll(locks: readonly Lock[], options: CallOptions = {}): Promise<MultiLease> {
  checkArguments("acquireAll", arguments, 2);
  if (isFromIteration(arguments)) options = {};
  const discard = (late: MultiLease): Promise<void> => late.release();
  return withLimits(checked("acquireAll", options), { what: "locks", discard }, async (signal) => {
    let attempt = await acquireInOrder(locks, signal);
    while (attempt === undefined) {
      throwIfAborted(signal, "locks");
      attempt = await acquireInOrder(locks, signal);
    }
    const leases = attempt;
    const linked = linkSignals(leases.map((lease) => lease.signal));
    let releasing: Promise<void> | undefined;
    const release = (limits: CallOptions = {}): Promise<void> => {
      linked[Symbol.dispose]();
      return waitWithin((releasing ??= releaseAll(leases)), checked("multiLease.release", limits), "release locks");
    };
    return { leases, signal: linked.signal, release, [Symbol.asyncDispose]: () => release() };
  });
}

/** Returns a live lease of each lock. undefined: one was lost meanwhile, and all are released. */
async function acquireInOrder(locks: readonly Lock[], signal: AbortSignal): Promise<readonly Lease[] | undefined> {
  const leases: Lease[] = [];
  const stop = new AbortController();
  const onLoss = (): void => stop.abort();
  const linked = linkSignals([signal, stop.signal]);
  try {
    for (const lock of locks) {
      // Each lock after the first continues a wait, so `callsMax` must not reject it.
      const lease = await withBackground(leases.length > 0, () => lock.acquire({ signal: linked.signal }));
      leases.push(lease);
      onAbort(lease.signal, onLoss);
    }
    if (leases.every(checkAlive)) return leases;
  } catch (thrown) {
    // If the session has ended for good, the next attempt fails at its first lock.
    if (signal.aborted || !(stop.signal.aborted || hasCode(thrown, "lease-lost"))) {
      await releaseAll(leases);
      throw thrown;
    }
  } finally {
    for (const lease of leases) offAbort(lease.signal, onLoss);
    linked[Symbol.dispose]();
  }
  await releaseAll(leases);
  return undefined;
}

async function releaseAll(leases: readonly Lease[]): Promise<void> {
  // The requests leave in this order. Waiting for each reply would only take longer.
  const outcomes = await Promise.allSettled(leases.toReversed().map((lease) => lease.release()));
  for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
}
