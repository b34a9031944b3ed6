import { CoordError } from "../coord-error.ts";
import { closeMark } from "./earlier-holders.ts";
import { holdLease } from "./hold-lease.ts";
import type { Lease } from "./lease.ts";
import type { CallOptions } from "../client/session.ts";
import type { Lock } from "./lock.ts";
import { sharedLimits } from "../client/call-limits.ts";
import { waitWithin } from "./recipe-options.ts";
import { checked } from "../client/call-options.ts";

/**
 * Makes a lock reentrant for all users of the returned object. If the lock is held, `acquire` returns another lease of
 * the same node at once. The node is deleted when the last lease is released.
 *
 * ```ts
 * import { connect } from "@tutti/coord";
 * import { createLock, createReentrantLock } from "@tutti/coord/recipes";
 * import { startServer } from "@tutti/coord/server";
 *
 * const server = await startServer();
 * const session = await connect(server);
 * const lock = createReentrantLock(createLock(session, "/lock"));
 * const outer = await lock.acquire();
 * const inner = await lock.acquire();
 * console.log(inner.fencingToken === outer.fencingToken); // => true
 * await outer.release();
 * console.log((await session.children("/lock")).length); // => 1
 * await inner.release();
 * await session.close();
 * await server.close();
 * ```
 */
export function createReentrantLock(lock: Lock): Lock {
  if (typeof (lock as Partial<Lock> | undefined)?.acquire !== "function")
    throw new CoordError(
      "invalid-options",
      "the argument of createReentrantLock must be a lock, such as createLock(session, path)",
    );
  let held: Held | undefined;
  const forget = (current: Held): void => {
    if (held === current) held = undefined;
  };
  const share = async (options: CallOptions): Promise<Lease> => {
    const limits = sharedLimits(options);
    for (;;) {
      const isFirst = held === undefined;
      const current = (held ??= hold(lock.acquire(limits())));
      current.count += 1;
      let lease: Lease;
      try {
        lease = await (isFirst ? current.lease : waitWithin(current.lease, limits(), "reentrant lock"));
      } catch (thrown) {
        current.count -= 1;
        if (!current.hasFailed) {
          // Only this caller has given up. The lock may still come, and then perhaps for nobody.
          void releaseIfUnused(current, forget);
          throw thrown;
        }
        forget(current);
        if (isFirst) throw thrown;
        // The limits of another caller ended its attempt, not those of this one.
        continue;
      }
      if (lease.signal.aborted) {
        // The lease was lost, so acquire the lock again. That must not wait for an outer `hold`.
        closeMark(lease.signal);
        current.count -= 1;
        void releaseIfUnused(current, forget);
        forget(current);
        continue;
      }
      return leaseOf(lease, current, forget);
    }
  };
  const reentrant: Lock = {
    acquire: (options) => share(checked("lock.acquire", options)),
    tryAcquire: async (options = {}) =>
      held === undefined ? lock.tryAcquire(options) : share(checked("lock.tryAcquire", options)),
    hold: (run, options) => holdLease((limits) => reentrant.acquire(limits), run, options),
    contenders: (options) => lock.contenders(options),
  };
  return reentrant;
}

/** The lease that all users share. */
interface Held {
  readonly lease: Promise<Lease>;
  /** Users that hold the lease or wait for it. */
  count: number;
  hasFailed: boolean;
}

function hold(lease: Promise<Lease>): Held {
  const held: Held = { lease, count: 0, hasFailed: false };
  lease.catch(() => {
    held.hasFailed = true;
  });
  return held;
}

async function releaseIfUnused(current: Held, forget: (current: Held) => void): Promise<void> {
  const lease = await current.lease.catch(() => undefined);
  if (lease === undefined || current.count > 0) return;
  forget(current);
  await lease.release().catch(() => undefined);
}

function leaseOf(lease: Lease, current: Held, forget: (current: Held) => void): Lease {
  let releasing: Promise<void> | undefined;
  const leave = async (): Promise<void> => {
    current.count -= 1;
    if (current.count > 0) return;
    forget(current);
    await lease.release();
  };
  const release = (options: CallOptions = {}): Promise<void> => {
    return waitWithin((releasing ??= leave()), checked("lease.release", options), `release ${lease.path}`);
  };
  return { ...lease, release, [Symbol.asyncDispose]: () => release() };
}
