import { kinds, linkSignals, showValue, type OptionNames } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../../call-checks.ts";
import { inBackground } from "../../client/calls/background.ts";
import { checked } from "../../client/session/call-options.ts";
import { ignore } from "../../client/calls/composite-calls.ts";
import { warnOfSession } from "../../client/session/session-warnings.ts";
import type { CallOptions, Session } from "../../client/session/session.ts";
import { whenWritable } from "../../client/calls/when-writable.ts";
import { CoordError } from "../../coord-error.ts";
import { childPath } from "../../core/tree/zookeeper-path.ts";
import { createElection } from "../locks/election.ts";
import type { Lease } from "../locks/lease.ts";
import { createLock, type Lock } from "../locks/lock.ts";
import { callTask, reportInterruption, runTick } from "./run-tick.ts";
import { checkSession, hasCode, waitWithin } from "../shared/recipe-options.ts";
import { createTicks, type NextTick, type Ticks } from "./schedule-ticks.ts";
import { parseLast, type ProgressStore, readNode, readProgress } from "./schedule-progress.ts";
import { pause } from "../shared/steps.ts";

/** One run of a scheduled task. */
export interface Tick extends Pick<Lease, "fencingToken" | "check"> {
  /** The scheduled time. It is the same on all instances, so it identifies the run. */
  readonly time: Date;
  /** Number of ticks since the last run that were left out. */
  readonly missed: number;
  /** Aborts when this instance may have lost the leadership, and on `close`. */
  readonly signal: AbortSignal;
}

/** Options of a scheduled task. Give `intervalMs` or `next`, and the same schedule on all instances. */
export interface ScheduleOptions {
  /** The task. An instance starts the next run only after this one has ended. */
  readonly run: (tick: Tick) => unknown;
  /** Ticks are the multiples of this interval since 1970, so 3 600 000 means each full hour in UTC. */
  readonly intervalMs?: number;
  /** Returns the first tick after a time, as cron libraries do. Without a next tick, the schedule stops. */
  readonly next?: NextTick;
  /**
   * Policy for ticks that passed while no instance led, or while the task ran. `latest`, the default, runs the last of
   * them at once. `all` runs each in order. `skip` waits for the next tick.
   */
  readonly missed?: "latest" | "all" | "skip";
  /**
   * Policy for a run whose instance dies, loses the leadership or closes. With `skip`, the default, a tick has one
   * attempt, so it runs at most once. With `repeat`, it has three, and counts as missed until the last one starts.
   * A run that throws, dies or loses the leadership uses an attempt. A run that `close` interrupts uses none.
   */
  readonly interrupted?: "skip" | "repeat";
  /**
   * Receives the errors of `run`, and `aborted` for an interrupted run that is not repeated. The schedule continues.
   * Default: a warning for each failure.
   */
  readonly onError?: (error: unknown, tick: Tick) => void;
  /** Id of this instance, which others can read with `leader`. */
  readonly id?: string;
}

/** This instance's part in a scheduled task. */
export interface Schedule extends AsyncDisposable {
  /** True while this instance is the one that runs the task. */
  readonly isLeader: boolean;
  /** Id of the instance that runs the task; undefined if there is none. */
  leader(options?: CallOptions): Promise<string | undefined>;
  /** The stored last tick; undefined if the task has never run. */
  lastTick(options?: CallOptions): Promise<Date | undefined>;
  /**
   * Runs the task on this instance, with the present time, and rejects with its error. It waits until no instance runs
   * the task, and ticks wait for it. The last tick stays as it is. `timeoutMs` and `signal` limit the wait.
   */
  runNow(options?: CallOptions): Promise<void>;
  /** Resolves when this instance no longer takes part: with the error, or undefined after `close` or the last tick. */
  readonly stopped: Promise<CoordError | undefined>;
  /** Aborts the signal of a run in progress, waits for its end, and lets another instance lead. */
  close(options?: CallOptions): Promise<void>;
}

const optionNames: OptionNames<ScheduleOptions> = {
  run: kinds.callback,
  intervalMs: true,
  next: kinds.callback,
  missed: true,
  interrupted: true,
  onError: kinds.callback,
  id: kinds.text,
};
/** Longest sleep, so that the schedule notices a wall clock that was set. */
const sleepMsMax = 10_000;
/** A last tick that is further in the future than this comes from a wrong clock. */
const aheadMsMax = 5 * 60_000;
const aheadPollMs = 1000;

/**
 * Runs a task on one instance for each tick. Call it on all instances: they elect one, which stores the last tick, so
 * that its successor continues there. Throws `invalid-options`.
 *
 * ```ts
 * import { connect } from "@tutti/coord";
 * import { startSchedule, type Tick } from "@tutti/coord/recipes";
 * import { startServer } from "@tutti/coord/server";
 *
 * const server = await startServer();
 * const session = await connect(server);
 * const first = Promise.withResolvers<Tick>();
 * const schedule = startSchedule(session, "/cleanup", { intervalMs: 50, run: (tick) => first.resolve(tick) });
 * console.log((await first.promise).time.getTime() % 50); // => 0
 * await schedule.close();
 * await session.close();
 * await server.close();
 * ```
 *
 * If a wrong clock has stored a tick more than five minutes in the future, nothing runs until then. The leader warns,
 * and names the node to delete. It then continues from the present time.
 *
 * `run` must not await `schedule.close()`: `close` waits for the running task, so neither would end.
 *
 * With croner, use version 11 or later. Versions 8 to 10 can return a past time in the repeated hour of autumn.
 */
export function startSchedule(session: Session, path: string, options: ScheduleOptions): Schedule {
  checkArguments("startSchedule", arguments, 3);
  checkSession("startSchedule", session);
  checkOptions("startSchedule", options, optionNames);
  checkValues(options ?? {});
  const ticks = createTicks(options.intervalMs, options.next);
  ticks.after(Date.now());
  const election = createElection(session, childPath(path, "leader"), { id: options.id ?? "" });
  const stop = new AbortController();
  const runLock = createLock(inBackground(session), childPath(path, "run"), { id: options.id ?? "" });
  const manualRuns = new Set<Promise<unknown>>();
  const closing = new AbortController();
  const term: Term = {
    session: inBackground(session),
    path,
    node: childPath(path, "last"),
    runLock,
    ticks,
    options,
    closing: closing.signal,
    localRun: undefined,
  };
  const lead = async (lease: Lease): Promise<void> => {
    try {
      if ((await runTicks(term, lease)) === "ended") stop.abort();
    } catch (thrown) {
      // The leadership is lost, or its nodes were changed. The next term reads the last tick again.
      if (
        !hasCode(thrown, "no-node", "node-exists", "session-expired", "connection-lost", "not-read-only", "lease-lost")
      )
        throw thrown;
    }
  };
  const stopped = whenWritable(session, () => election.run(lead, { signal: stop.signal }), stop.signal).then(
    () => undefined,
    (thrown: unknown) => {
      const error = CoordError.from(thrown, "system-error");
      if (error.code !== "closed")
        warnOfSession(
          session,
          "TUTTI_OPERATION",
          `the schedule ${path} has stopped on this instance: ${error.message}`,
        );
      return error;
    },
  );
  const close = async (limits: CallOptions = {}): Promise<void> => {
    closing.abort();
    stop.abort();
    await waitWithin(
      Promise.allSettled([stopped, ...manualRuns]),
      checked("schedule.close", limits),
      `close schedule ${path}`,
    );
  };
  const runNow = async (given: CallOptions = {}): Promise<void> => {
    const limits = checked("schedule.runNow", given);
    const linked = linkSignals([closing.signal, limits.signal]);
    const running = runLock.hold(
      ({ signal, check, fencingToken }) =>
        runAlone(term, { ...limits, signal }, () =>
          callTask(options, { time: new Date(), missed: 0, signal, check, fencingToken }),
        ),
      { ...limits, signal: linked.signal, passSignal: true },
    );
    manualRuns.add(running);
    await running.finally(() => {
      manualRuns.delete(running);
      linked[Symbol.dispose]();
    });
  };
  return {
    get isLeader() {
      return election.isLeader;
    },
    leader: (limits) => election.leader(checked("schedule.leader", limits)),
    lastTick: async (limits) => {
      const stored = await readStored({ ...term, session }, checked("schedule.lastTick", limits));
      return stored?.isTick === true ? new Date(stored.timeMs) : undefined;
    },
    runNow,
    stopped,
    close,
    [Symbol.asyncDispose]: () => close(),
  };
}

function checkValues({ run, onError, missed = "latest", interrupted = "skip" }: Partial<ScheduleOptions>): void {
  const problems: string[] = [];
  if (typeof run !== "function") problems.push(`run must be a function, got ${showValue(run)}`);
  if (onError !== undefined && typeof onError !== "function")
    problems.push(`onError must be a function, got ${showValue(onError)}`);
  if (!["latest", "all", "skip"].includes(missed))
    problems.push(`missed must be "latest", "all" or "skip", got ${showValue(missed)}`);
  if (!["skip", "repeat"].includes(interrupted))
    problems.push(`interrupted must be "skip" or "repeat", got ${showValue(interrupted)}`);
  if (missed === "skip" && interrupted === "repeat")
    problems.push('interrupted: "repeat" requires missed: "latest" or "all"');
  if (problems.length > 0) throw new CoordError("invalid-options", problems.join("; "));
}

interface Term {
  readonly session: Session;
  readonly path: string;
  /** Each run holds it, also one of `runNow`. */
  readonly runLock: Lock;
  /** The node with the last tick. */
  readonly node: string;
  readonly ticks: Ticks;
  readonly options: ScheduleOptions;
  /** Aborts on `close`. */
  readonly closing: AbortSignal;
  /** Resolves at the end of this instance's run. undefined: none is in progress. */
  localRun: Promise<unknown> | undefined;
}

/** Starts a run after the previous one of this instance, which can outlast its lock. `limits` end only that wait. */
async function runAlone<Result>(term: Term, limits: CallOptions, run: () => Promise<Result>): Promise<Result> {
  while (term.localRun !== undefined) await waitWithin(term.localRun, limits, `run schedule ${term.path}`);
  const running = run();
  term.localRun = Promise.allSettled([running]).then(() => (term.localRun = undefined));
  return await running;
}

/** Reads `tick TIME`, or `since TIME` before the first run; undefined if no instance has led yet. */
async function readStored(
  { session, node }: Term,
  limits: CallOptions,
): Promise<{ readonly isTick: boolean; readonly timeMs: number } | undefined> {
  const text = await readNode(session, node, limits);
  return text === undefined ? undefined : parseLast(node, text);
}

/** Runs ticks until the lease's signal aborts. Returns `ended` if the schedule has no further tick. */
async function runTicks(term: Term, lease: Lease): Promise<"ended" | undefined> {
  const { session, node, ticks, options } = term;
  const { signal, check, fencingToken } = lease;
  const { missed: policy = "latest" } = options;
  const progress = await readProgress(session, term.path, lease);
  const { last = `since ${new Date().toISOString()}`, running } = progress.current;
  let lastMs = parseLast(node, last).timeMs;
  if (running !== undefined)
    reportInterruption(term, { time: new Date(lastMs), missed: 0, signal, check, fencingToken });
  const isCurrent = running === undefined && last === progress.current.last;
  if (!isCurrent && !(await progress.store({ ...progress.current, last, running: undefined }, signal)))
    return undefined;
  for (let missed = 0; !signal.aborted;) {
    const firstMs = ticks.after(lastMs);
    if (firstMs === undefined) return "ended";
    const isLate = firstMs < Date.now();
    // The next term starts from the present time.
    if ((await waitForTick(term, { lastMs, firstMs, signal })) === "reset") break;
    const due = policy === "all" ? { timeMs: firstMs, missed: 0 } : await ticks.latest(firstMs, Date.now());
    lastMs = due.timeMs;
    missed += due.missed;
    if (policy === "skip" && isLate) {
      missed += 1;
      continue;
    }
    if (!(await runLocked(term, { lease, progress }, { time: new Date(due.timeMs), missed }))) break;
    missed = 0;
  }
  return undefined;
}

/** Runs a tick under the lock of all runs. Returns false if the term is over. */
async function runLocked(
  term: Term,
  { lease, progress }: { readonly lease: Lease; readonly progress: ProgressStore },
  due: Pick<Tick, "time" | "missed">,
): Promise<boolean> {
  const held = await term.runLock.acquire({ signal: lease.signal }).catch(ignore("aborted"));
  if (held === undefined) return false;
  const linked = linkSignals([lease.signal, held.signal]);
  try {
    const { signal } = linked;
    const tick: Tick = { ...due, signal, check: lease.check, fencingToken: held.fencingToken };
    return (await runAlone(term, { signal }, () => runTick(term, progress, tick)).catch(ignore("aborted"))) === true;
  } finally {
    linked[Symbol.dispose]();
    await held.release();
  }
}

interface TickWait {
  readonly lastMs: number;
  readonly firstMs: number;
  readonly signal: AbortSignal;
}

/**
 * Waits until `firstMs`, or until the signal aborts. Returns `reset` if the last tick is in the future, and its node
 * was deleted.
 */
async function waitForTick(term: Term, { lastMs, firstMs, signal }: TickWait): Promise<"reset" | undefined> {
  const { session, node } = term;
  while (Date.now() < firstMs && !signal.aborted) {
    const isAhead = lastMs > Date.now() + aheadMsMax;
    if (isAhead) {
      if ((await readStored(term, { signal })) === undefined) return "reset";
      const problem = `the schedule ${term.path} runs nothing until its stored last tick, ${new Date(lastMs).toISOString()}, has passed`;
      warnOfSession(
        session,
        "TUTTI_OPERATION",
        `${problem}; correct this clock, or delete the node ${node} if an earlier one was wrong`,
      );
    }
    await pause(Math.min(firstMs - Date.now(), isAhead ? aheadPollMs : sleepMsMax), signal);
  }
  return undefined;
}
