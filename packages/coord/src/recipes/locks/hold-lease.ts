import { kinds, linkSignals, type OptionNames, showValue } from "@tutti/stdx";
import { callNames, checked } from "../../client/session/call-options.ts";
import { asMaybeApplied } from "../../client/calls/call-writes.ts";
import type { CallOptions } from "../../client/session/session.ts";
import { CoordError } from "../../coord-error.ts";
import { keepMark } from "./earlier-holders.ts";
import { hasLasted, type Lease, runUnderLease } from "./lease.ts";

/** Options of `hold`. `timeoutMs` and `signal` limit the wait for the lock. */
export interface HoldOptions extends CallOptions {
  /** True if `signal` also aborts the signal of the lease that the function gets. Default false. */
  readonly passSignal?: boolean;
}

const holdNames: OptionNames<HoldOptions> = { passSignal: kinds.flag, ...callNames };

/** See `Lock.hold`. */
export async function holdLease<T>(
  acquire: (options: CallOptions) => Promise<Lease>,
  run: (lease: Lease) => Promise<T>,
  options: HoldOptions | undefined,
): Promise<T> {
  if (typeof run !== "function")
    throw new CoordError(
      "invalid-options",
      `the first argument of lock.hold must be a function, got ${showValue(run)}`,
    );
  const { passSignal = false, ...limits } = checked("lock.hold", options, holdNames);
  const lease = await acquire(limits);
  keepMark(lease);
  const linked = passSignal ? linkSignals([lease.signal, limits.signal]) : undefined;
  let result: T;
  try {
    result = await runUnderLease(lease, () => run(linked === undefined ? lease : { ...lease, signal: linked.signal }));
  } finally {
    linked?.[Symbol.dispose]();
    // The function has run, so it may have stored something.
    await lease.release().catch((thrown: unknown) => {
      throw asMaybeApplied(thrown);
    });
  }
  if (hasLasted(lease)) return result;
  const { path, signal } = lease;
  const message = `${path}: the lock was lost while the function ran, so another client may have had it`;
  throw new CoordError("lease-lost", message, { path, operation: "hold", maybeApplied: true, cause: signal.reason });
}
