import { checkArguments, checkOptions } from "../../call-checks.ts";
import { inBackground } from "../../client/calls/background.ts";
import { ignore } from "../../client/calls/composite-calls.ts";
import { whenWritable } from "../../client/calls/when-writable.ts";
import type { CallOptions, Session } from "../../client/session/session.ts";
import { kinds, linkSignals, runGuarded } from "@tutti/stdx";
import { CoordError } from "../../coord-error.ts";
import { isFinal } from "../../core/client/session-state.ts";
import { contend, type Contention, participantsOf, readParticipants } from "./contention.ts";
import { keepMark } from "./earlier-holders.ts";
import { checkAlive, type Lease, runUnderLease } from "./lease.ts";
import { keepUntilRelease } from "./lost-leases.ts";
import { checkSession, hasCode } from "../shared/recipe-options.ts";
import { pause } from "../shared/steps.ts";
import { checked } from "../../client/session/call-options.ts";
import { anyContender } from "./contender-line.ts";

/** Options of a candidate. */
export interface ElectionOptions {
  /** Id of this candidate, which others can read. */
  readonly id?: string;
  /**
   * Compatibility with other libraries: `latch` for Curator's LeaderLatch, `selector` for Curator's LeaderSelector,
   * `kazoo` for kazoo's Election. Default `latch`.
   */
  readonly names?: "latch" | "selector" | "kazoo";
}

/** Options of `election.run`. */
export interface ElectionRunOptions {
  /** Ends the task and the candidacy. */
  readonly signal: AbortSignal;
  /**
   * Receives the errors of the task. The candidate then lets another one lead, and joins again after a pause, which
   * doubles up to ten seconds while the task keeps failing. Default: `run` rejects.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** The leader in one term. */
export interface Leader {
  /** The id with which the leader joined the election. */
  readonly id: string;
  /** The fencing token of its leadership. */
  readonly fencingToken: bigint;
}

/** A candidate in an election, or an observer. It joins only by `campaign` or `run`. */
export interface Election {
  /**
   * True while this object leads through `campaign` or `run`. It is false once no server has responded for a session
   * timeout, even if a pause of the process has delayed the session's timer.
   */
  readonly isLeader: boolean;
  /** Waits until this candidate is the leader. */
  campaign(options?: CallOptions): Promise<Lease>;
  /**
   * Leads again and again until `signal` is aborted: becomes the leader, runs the task until it ends or the leadership
   * is lost, and starts again.
   *
   * The task must stop when `leadership.signal` aborts: the leadership is lost, or `signal` is aborted. Then `run`
   * releases the leadership, so that the next candidate leads, and resolves if `signal` is aborted. If the task throws
   * for another reason, `run` rejects unless it has `onError`. If it returns at once, `run` pauses for up to a second
   * before the next term.
   */
  run(task: (leadership: Lease) => Promise<void>, options: ElectionRunOptions): Promise<void>;
  /** Id of the current leader, as the connected server knows it. */
  leader(options?: CallOptions): Promise<string | undefined>;
  /**
   * Yields the current leader and then each new one; undefined while there is none. A slow reader skips short terms.
   * Ends when `signal` aborts or the session is closed, and throws when it expires for good. etcd's `observe`.
   */
  observe(options?: { readonly signal?: AbortSignal }): AsyncIterable<Leader | undefined>;
  /** Ids of all candidates, the leader first. */
  participants(options?: CallOptions): Promise<readonly string[]>;
}

const styles = {
  latch: { names: "curator", kind: { curator: "latch-", kazoo: "__lock__" } },
  selector: { names: "curator", kind: { curator: "lock-", kazoo: "__lock__" } },
  kazoo: { names: "kazoo", kind: { curator: "lock-", kazoo: "__lock__" } },
} as const;

/**
 * Creates a candidate for an election. Candidates lead in the order in which they joined.
 *
 * ```ts
 * import { connect } from "@tutti/coord";
 * import { createElection } from "@tutti/coord/recipes";
 * import { startServer } from "@tutti/coord/server";
 *
 * const server = await startServer();
 * const session = await connect(server);
 * const election = createElection(session, "/leader", { id: "ann" });
 * const leadership = await election.campaign();
 * console.log(await election.leader()); // => ann
 * await leadership.release();
 * await session.close();
 * await server.close();
 * ```
 */
export function createElection(session: Session, path: string, { id, names }?: ElectionOptions): Election;
export function createElection(session: Session, path: string, given: ElectionOptions = {}): Election {
  checkArguments("createElection", arguments, 3);
  checkSession("createElection", session);
  given ??= {};
  checkOptions("createElection", given, { id: kinds.text, names: true });
  const { id = "", names = "latch" } = given;
  if (!Object.hasOwn(styles, names)) {
    throw new CoordError("invalid-options", `names must be "latch", "selector" or "kazoo", got "${String(names)}"`);
  }
  const contention: Contention = {
    session,
    parent: path,
    what: "election",
    ...styles[names],
    data: id,
    isBlockedBy: anyContender,
  };
  const participants = async (options?: CallOptions): Promise<readonly string[]> => {
    return participantsOf(session, path, checked("election.participants", options));
  };
  const held = new Set<Lease>();
  const campaignIn = async (caller: Session, options?: CallOptions): Promise<Lease> => {
    const lease = await contend({ ...contention, session: caller }, checked("election.campaign", options));
    held.add(lease);
    const forget = (): void => void held.delete(lease);
    lease.signal.addEventListener("abort", forget, { once: true });
    const release = (limits?: CallOptions): Promise<void> => {
      forget();
      return lease.release(limits);
    };
    return { ...lease, release, [Symbol.asyncDispose]: () => release() };
  };
  return {
    get isLeader() {
      return [...held].some(checkAlive);
    },
    campaign: (options) => campaignIn(session, options),
    run: async (task, options) => {
      checkOptions("election.run", options, { signal: kinds.signal, onError: kinds.callback });
      // Programs without types may forget it. Then nothing could end the election.
      const signal = (options as { readonly signal?: AbortSignal } | undefined)?.signal;
      if (signal === undefined)
        throw new CoordError("invalid-options", "election.run requires the option signal", { path });
      const campaign: Election["campaign"] = (limits) => campaignIn(inBackground(session), limits);
      await lead({ session, campaign }, task, options);
    },
    leader: async (options) => (await readLeader(session, path, checked("election.leader", options)))?.id,
    observe: (options) => {
      checkOptions("election.observe", options, { signal: kinds.signal });
      return observeLeaders(inBackground(session), path, options?.signal);
    },
    participants,
  };
}

async function readLeader(session: Session, path: string, options: CallOptions): Promise<Leader | undefined> {
  for await (const { data, czxid } of readParticipants(session, path, options))
    return { id: data, fencingToken: czxid };
  return undefined;
}

async function* observeLeaders(
  session: Session,
  path: string,
  signal: AbortSignal | undefined,
): AsyncGenerator<Leader | undefined, void> {
  const limits = signal === undefined ? {} : { signal };
  let shown: bigint | undefined;
  try {
    for await (const _change of session.watch(path, { initial: true, bufferMax: 1, ...limits })) {
      const leader = await readLeader(session, path, limits);
      const token = leader?.fencingToken ?? 0n;
      if (token === shown) continue;
      shown = token;
      yield leader;
    }
  } catch (thrown) {
    // A watch ends without an error when its session is closed. A read in flight must not change that.
    if (shown !== undefined && hasCode(thrown, "closed")) return;
    if (signal?.aborted !== true || !hasCode(thrown, "aborted")) throw thrown;
  }
}

/**
 * A task that ends sooner is followed by a pause, so that the candidates do not pass the leadership on in a busy loop.
 */
const termMsMin = 100;
const pauseMsMax = 1000;
/** The longest pause after a failure. A task that has run for longer needs none. */
const failurePauseMsMax = 10_000;

interface Candidate {
  readonly session: Session;
  readonly campaign: Election["campaign"];
}

async function lead(
  { session, campaign }: Candidate,
  task: (lease: Lease) => Promise<void>,
  { signal, onError }: ElectionRunOptions,
): Promise<void> {
  let pauseMs = 0;
  const join = (): Promise<Lease> => campaign({ signal });
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    let lease: Lease;
    try {
      // The caller learns of a read-only server at the start. A running candidate waits for a writable one.
      lease = keepUntilRelease(await (isFirst ? join() : whenWritable(session, join, signal)));
    } catch (thrown) {
      if (signal.aborted) return;
      // A renewed session joins the election again with a new node.
      if (hasCode(thrown, "lease-lost", "session-expired", "connection-lost") && !isFinal(session.state)) continue;
      throw thrown;
    }
    keepMark(lease);
    const linked = linkSignals([lease.signal, signal]);
    const startedMs = performance.now();
    let hasFailed = false;
    try {
      await runUnderLease(lease, () => task({ ...lease, signal: linked.signal }));
    } catch (thrown) {
      hasFailed = !linked.signal.aborted;
      if (hasFailed && onError === undefined) throw thrown;
      if (hasFailed) runGuarded(() => onError?.(thrown));
    } finally {
      const [shortMs, longestMs] = hasFailed ? [failurePauseMsMax, failurePauseMsMax] : [termMsMin, pauseMsMax];
      const isShort = performance.now() - startedMs < shortMs && !linked.signal.aborted;
      pauseMs = isShort ? Math.min(longestMs, Math.max(termMsMin, 2 * pauseMs)) : 0;
      linked[Symbol.dispose]();
      await lease.release().catch(ignore("not-read-only"));
    }
    if (pauseMs > 0) await pause(pauseMs, signal);
  }
}
