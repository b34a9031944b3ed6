import { AsyncLocalStorage } from "node:async_hooks";
import { checkArguments } from "../../call-checks.ts";
import { CoordError } from "../../coord-error.ts";
import { closeMark } from "./earlier-holders.ts";
import { holdLease } from "./hold-lease.ts";
import { checkAlive, type Lease } from "./lease.ts";
import type { CallOptions } from "../../client/session/session.ts";
import type { Lock } from "./lock.ts";
import { sharedLimits } from "../../client/calls/call-limits.ts";
import { waitWithin } from "../shared/recipe-options.ts";
import { checked } from "../../client/session/call-options.ts";

/** One holder of the inner lock. All its calls share one lease. */
interface Holder {
  readonly acquire: (options: CallOptions) => Promise<Lease>;
  readonly tryAcquire: (options: CallOptions) => Promise<Lease | undefined>;
}

/** A call of `hold`. */
interface Scope {
  readonly lock: Lock;
  readonly holder: Holder;
  /** False once its function has ended. Work that the function has started can outlast it. */
  isOpen: boolean;
}

/** The calls of `hold` that enclose the running code, the innermost last. */
const scopes = new AsyncLocalStorage<readonly Scope[]>();

/**
 * Makes a lock reentrant. The holder gets another lease of the same node at once, and the node is deleted when the last
 * lease is released.
 *
 * The holder of `hold` is its function, with all that the function calls. So concurrent calls of `hold` exclude each
 * other. The holder of an `acquire` outside of any `hold` is the returned object: until the release, all its users
 * share the lock.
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
  checkArguments("createReentrantLock", arguments, 1);
  if (typeof (lock as Partial<Lock> | undefined)?.acquire !== "function")
    throw new CoordError(
      "invalid-options",
      "the argument of createReentrantLock must be a lock, such as createLock(session, path)",
    );
  const object = createHolder(lock);
  /** The leases that `acquire` has given to the object, until their release. */
  const objectLeases = new Set<Lease>();
  const openScopes = (): readonly Scope[] => scopes.getStore()?.filter(({ isOpen }) => isOpen) ?? [];
  const findEnclosing = (): Holder | undefined => openScopes().findLast((scope) => scope.lock === reentrant)?.holder;
  const remember = (lease: Lease): Lease => {
    objectLeases.add(lease);
    const release = (options?: CallOptions): Promise<void> => {
      objectLeases.delete(lease);
      return lease.release(options);
    };
    return { ...lease, release, [Symbol.asyncDispose]: () => release() };
  };
  const reentrant: Lock = {
    acquire: (options) => {
      const limits = checked("lock.acquire", options);
      return findEnclosing()?.acquire(limits) ?? object.acquire(limits).then(remember);
    },
    tryAcquire: async (options) => {
      const limits = checked("lock.tryAcquire", options);
      return findEnclosing()?.tryAcquire(limits) ?? object.tryAcquire(limits).then((lease) => lease && remember(lease));
    },
    hold: (run, options) => {
      const holder = findEnclosing() ?? ([...objectLeases].some(checkAlive) ? object : createHolder(lock));
      const scope: Scope = { lock: reentrant, holder, isOpen: true };
      const runInScope: typeof run = async (lease) => {
        try {
          return await scopes.run([...openScopes(), scope], run, lease);
        } finally {
          scope.isOpen = false;
        }
      };
      // `holdLease` rejects other values.
      return holdLease(holder.acquire, typeof run === "function" ? runInScope : run, options);
    },
    contenders: (options) => lock.contenders(options),
  };
  return reentrant;
}

function createHolder(lock: Lock): Holder {
  let held: Held | undefined;
  const forget = (current: Held): void => {
    if (held === current) held = undefined;
  };
  /**
   * Waits for the outcome of an attempt, and returns a share of its lease. undefined: it has no live lease. The caller
   * that began the attempt passes no limits, because the attempt has them.
   */
  const join = async (current: Held, limits: CallOptions | undefined): Promise<Lease | undefined> => {
    current.count += 1;
    let lease: Lease | undefined;
    try {
      lease = await (limits === undefined ? current.lease : waitWithin(current.lease, limits, "reentrant lock"));
    } catch (thrown) {
      current.count -= 1;
      if (current.state !== "failed") {
        // Only this caller has given up. The lock may still come, and then perhaps for nobody.
        void releaseIfUnused(current, forget);
        throw thrown;
      }
      forget(current);
      if (limits === undefined) throw thrown;
      // The limits of another caller ended its attempt, not those of this one.
      return undefined;
    }
    if (lease !== undefined && checkAlive(lease)) {
      if (!isTaken(held)) held = current;
      return leaseOf(lease, current, forget);
    }
    // The next attempt must not wait for an outer `hold` whose lease is lost.
    if (lease !== undefined) closeMark(lease.signal);
    current.count -= 1;
    void releaseIfUnused(current, forget);
    forget(current);
    return undefined;
  };
  const acquire = async (options: CallOptions): Promise<Lease> => {
    const limits = sharedLimits(options);
    for (;;) {
      const lease = await (held === undefined
        ? join((held = hold(lock.acquire(limits()), "waiting")), undefined)
        : join(held, limits()));
      if (lease !== undefined) return lease;
    }
  };
  const tryAcquire = async (options: CallOptions): Promise<Lease | undefined> => {
    const limits = sharedLimits(options);
    while (held !== undefined && held.state !== "waiting") {
      const lease = await join(held, limits());
      if (lease !== undefined) return lease;
    }
    const attempt = hold(lock.tryAcquire(limits()), "trying");
    // A waiting call of this holder may get the lock meanwhile. It must not release it before this one has its share.
    const first = (held ??= attempt);
    first.count += 1;
    try {
      return (await join(attempt, undefined)) ?? (isTaken(held) ? await join(held, limits()) : undefined);
    } finally {
      first.count -= 1;
      void releaseIfUnused(first, forget);
    }
  };
  return { acquire, tryAcquire };
}

/** An attempt on the inner lock, whose lease all users share. */
interface Held {
  /** undefined: `tryAcquire` has found the lock busy. */
  readonly lease: Promise<Lease | undefined>;
  /** Users that hold the lease or wait for it. */
  count: number;
  /** An attempt of `acquire` is `waiting`, which has no limit. One of `tryAcquire` is `trying`. */
  state: "waiting" | "trying" | "taken" | "failed";
}

function hold(lease: Promise<Lease | undefined>, state: "waiting" | "trying"): Held {
  const held: Held = { lease, count: 0, state };
  lease.then(
    (found) => (held.state = found === undefined ? "failed" : "taken"),
    () => (held.state = "failed"),
  );
  return held;
}

function isTaken(held: Held | undefined): held is Held {
  return held?.state === "taken";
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
