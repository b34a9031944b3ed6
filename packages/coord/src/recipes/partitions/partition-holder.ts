// A handover of a partition from ann to bob:
// 1. The assignment changes. Ann keeps serving.
// 2. Bob joins the line of the partition's lock, when his pace allows it.
// 3. Ann sees a second contender, and aborts `leaving`.
// 4. Her `run` saves and returns, or exceeds `drainMs`. She releases the lock, and bob has it.
//
// So a partition keeps its owner until the next one is ready. A member that closes waits only briefly for step 2.
import { linkSignals, offAbort, onAbort, startDeadline } from "@tutti/stdx";
import { inBackground } from "../../client/calls/background.ts";
import { ignore } from "../../client/calls/composite-calls.ts";
import { whenWritable } from "../../client/calls/when-writable.ts";
import type { CallOptions, Session } from "../../client/session/session.ts";
import { CoordError } from "../../coord-error.ts";
import { isFinal } from "../../core/client/session-state.ts";
import { keepMark } from "../locks/earlier-holders.ts";
import { type Lease, runUnderLease } from "../locks/lease.ts";
import { createLock } from "../locks/lock.ts";
import { keepUntilRelease } from "../locks/lost-leases.ts";
import { hasCode } from "../shared/recipe-options.ts";
import { childrenOf, pause, retry } from "../shared/steps.ts";
import { Waiter } from "../shared/waiter.ts";
import type { Pace } from "./pace.ts";
import type { PartitionsOptions } from "./partition-options.ts";

/** The member, as the holders of its partitions see it. */
export interface HolderContext {
  readonly session: Session;
  /** The data of the member's contenders. */
  readonly owner: string;
  readonly run: PartitionsOptions["run"];
  readonly drainMs: number;
  /** Bounds the requests for locks and the handovers. Each of many handovers at once would take longer. */
  readonly pace: Pace;
  /** Bounds the starts, because many locks can become free at once. */
  readonly startPace: Pace;
  readonly closing: AbortSignal;
  readonly onAcquired: (partition: string, lease: Lease) => void;
  readonly onReleased: (partition: string) => void;
  readonly onError: (error: unknown, partition: string) => void;
  /** Called when `run` has outlived its lease. `ended` resolves when it returns or throws. */
  readonly onStuck: (partition: string, ended: Promise<unknown>) => void;
}

const firstDelayMs = 100;
/** The longest delay. A `run` that fails after this time starts with the first delay again. */
const delayMsMax = 10_000;

/** Acquires one partition while it is wanted, runs its work, and hands it over. */
export class PartitionHolder {
  /** Resolves when the partition is neither wanted nor owned. Rejects if its lock cannot be used. */
  readonly ended: Promise<void>;
  readonly #member: HolderContext;
  readonly #partition: string;
  readonly #path: string;
  /** Aborts when the assignment gives the partition to another member. */
  #unwanted = new AbortController();

  /** `path` is that of the partition's lock. */
  constructor(member: HolderContext, partition: string, path: string) {
    this.#member = member;
    this.#partition = partition;
    this.#path = path;
    this.ended = this.#holdWhileWanted();
  }

  setWanted(isWanted: boolean): void {
    if (!isWanted) this.#unwanted.abort(this.#reason("it is assigned to another member"));
    else if (this.#unwanted.signal.aborted) this.#unwanted = new AbortController();
  }

  #reason(cause: string): CoordError {
    return new CoordError("aborted", `${this.#path}: the partition leaves, because ${cause}`, { path: this.#path });
  }

  async #holdWhileWanted(): Promise<void> {
    const { session, owner, pace } = this.#member;
    const lock = createLock(inBackground(session), this.#path, { id: owner });
    let delayMs = 0;
    while (!this.#unwanted.signal.aborted && !isFinal(session.state)) {
      const { signal } = this.#unwanted;
      let lease: Lease;
      try {
        await pace.turn(signal);
        lease = await whenWritable(session, () => lock.acquire({ signal }), signal);
      } catch (thrown) {
        // The condition of the loop decides whether to go on.
        if (hasCode(thrown, "aborted", "lease-lost", "session-expired", "connection-lost", "closed")) continue;
        throw thrown;
      }
      const startedMs = performance.now();
      const hasFailed = await this.#own(lease);
      if (!hasFailed || performance.now() - startedMs >= delayMsMax) delayMs = 0;
      if (!hasFailed) continue;
      delayMs = Math.min(delayMsMax, Math.max(firstDelayMs, 2 * delayMs));
      await pause(delayMs, this.#unwanted.signal);
    }
  }

  /** Owns the partition for one lease. Returns true if `run` has ended before it had to leave. */
  async #own(lease: Lease): Promise<boolean> {
    const { closing, run, onAcquired, onReleased } = this.#member;
    const ending = new AbortController();
    const asked = new AbortController();
    const { path } = lease;
    const giveBack = (): void =>
      ending.abort(new CoordError("lease-lost", `${path}: the partition was given back`, { path }));
    let hasFailed = false;
    const release = (options?: CallOptions): Promise<void> => {
      // Otherwise a `run` that releases its lease and fails would start again without a delay.
      hasFailed ||= run !== undefined && !leaving.aborted;
      giveBack();
      return lease.release(options);
    };
    const { signal } = linkSignals([lease.signal, ending.signal]);
    const leaving = linkSignals([signal, closing, asked.signal]).signal;
    const held: Lease = { ...lease, signal, release, [Symbol.asyncDispose]: () => release() };
    await this.#member.startPace.turn(leaving);
    // A lease that has arrived together with the member's end is not used.
    const isUsed = !leaving.aborted;
    if (isUsed) onAcquired(this.#partition, held);
    void this.#waitForSuccessor(leaving).then(() => asked.abort(this.#reason("another member waits for it")));
    if (run === undefined || !isUsed) await firstAbort(leaving);
    else {
      keepMark(keepUntilRelease(lease));
      const serve = (): unknown => runUnderLease(lease, () => run(this.#partition, held, leaving));
      if (await this.#serve(serve, leaving, lease.signal)) hasFailed = true;
    }
    // The signals abort before another member can get the partition.
    giveBack();
    onReleased(this.#partition);
    await lease.release().catch(ignore("not-read-only"));
    return hasFailed;
  }

  /** Waits for `run` until it ends, or exceeds `drainMs`. Returns true if it has ended before `leaving` aborted. */
  async #serve(run: () => unknown, leaving: AbortSignal, lost: AbortSignal): Promise<boolean> {
    const { drainMs, onError, onStuck } = this.#member;
    const path = this.#path;
    const report = (error: unknown): void => onError(error, this.#partition);
    const runToEnd = async (): Promise<"failed" | "left"> => {
      try {
        await run();
        if (leaving.aborted) return "left";
        const remedy = "make it wait until its signal `leaving` aborts";
        report(new CoordError("invalid-options", `${path}: run has returned early; ${remedy}`, { path }));
      } catch (thrown) {
        // The abort of a lost lease may have ended a save.
        if (isAbortOf(lost, thrown)) report(lost.reason);
        else if (!isAbortOf(leaving, thrown)) report(thrown);
      }
      return leaving.aborted ? "left" : "failed";
    };
    const overdue = Promise.withResolvers<"stuck">();
    let cancelDeadline: (() => void) | undefined;
    const drain = (): void => void (cancelDeadline = startDeadline(drainMs, () => overdue.resolve("stuck")));
    onAbort(leaving, drain);
    const ended = runToEnd();
    const outcome = await Promise.race([ended, overdue.promise]);
    offAbort(leaving, drain);
    cancelDeadline?.();
    if (outcome === "stuck") {
      const problem = `${path}: run has not returned within drainMs=${drainMs}, so its lease has ended`;
      report(new CoordError("timeout", `${problem}; make it end when \`leaving\` aborts, or raise drainMs`, { path }));
      onStuck(this.#partition, ended);
    }
    return outcome === "failed";
  }

  /** Resolves when another member waits for the lock of an unwanted partition, or when `leaving` aborts. */
  async #waitForSuccessor(leaving: AbortSignal): Promise<void> {
    const session = inBackground(this.#member.session);
    while (!leaving.aborted) {
      if (!this.#unwanted.signal.aborted) {
        await firstAbort(leaving, this.#unwanted.signal);
        continue;
      }
      const waiter = new Waiter(session, leaving, `partition ${this.#path}`);
      try {
        const watch = waiter.at(this.#path);
        const contenders = await retry(() => childrenOf(session, this.#path, { watch, signal: leaving }));
        if (contenders.length < 2) await waiter.wait();
        else if (this.#unwanted.signal.aborted) return await this.#member.pace.turn(leaving);
      } catch {
        // The successor cannot be seen, so the partition leaves without it.
        return;
      } finally {
        waiter.forget();
      }
    }
  }
}

/** True if a function has only passed on the abort of its signal, as `setTimeout` of `node:timers/promises` does. */
function isAbortOf({ aborted, reason }: AbortSignal, thrown: unknown): boolean {
  return aborted && (thrown === reason || (thrown as { readonly cause?: unknown } | undefined)?.cause === reason);
}

function firstAbort(...signals: readonly AbortSignal[]): Promise<void> {
  const { signal } = linkSignals(signals);
  return new Promise((resolve) => (signal.aborted ? resolve() : onAbort(signal, () => resolve())));
}
