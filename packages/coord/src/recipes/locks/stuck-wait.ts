import { linkSignals } from "@tutti/stdx";
import { realClock } from "../../client/calls/real-timers.ts";
import type { CallOptions } from "../../client/session/session.ts";
import { CoordError } from "../../coord-error.ts";
import { hasCode } from "../shared/recipe-options.ts";
import { checkAlive, type Lease } from "./lease.ts";
import type { Lock } from "./lock.ts";

const stuckMs = 10_000;

/**
 * Acquires the inner lock of a reentrant lock. Without a `timeoutMs`, it fails if one lease of `acquired` blocks it for
 * long, because that lease may be the caller's own: an asynchronous context does not pass from a function to its
 * caller.
 */
export async function acquireUnlessStuck(
  lock: Lock,
  limits: CallOptions,
  acquired: ReadonlySet<Lease>,
): Promise<Lease> {
  if (limits.timeoutMs !== undefined) return lock.acquire(limits);
  const stuck = new AbortController();
  let blocker: Lease | undefined;
  let cancel: (() => void) | undefined;
  const check = (): void => {
    if (blocker !== undefined && acquired.has(blocker) && checkAlive(blocker)) return stuck.abort();
    blocker = [...acquired].find(checkAlive);
    cancel = realClock.after(stuckMs, check, { unref: true });
  };
  check();
  const linked = linkSignals([limits.signal, stuck.signal]);
  try {
    return await lock.acquire({ signal: linked.signal });
  } catch (thrown) {
    if (blocker === undefined || !stuck.signal.aborted || !hasCode(thrown, "aborted")) throw thrown;
    const { path } = blocker;
    const problem = `an acquire of this reentrant lock in another asynchronous context has held it for ${stuckMs / 1000} s`;
    const remedy = "use hold if that is the same task, or pass a timeoutMs to wait longer";
    throw new CoordError("timeout", `${path}: ${problem}; ${remedy}`, { path, operation: "lock" });
  } finally {
    cancel?.();
    linked[Symbol.dispose]();
  }
}
