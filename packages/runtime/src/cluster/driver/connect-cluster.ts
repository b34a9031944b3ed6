import { hostname } from "node:os";
import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { Link } from "@tutti/link";
import { isFromIteration, kinds, linkSignals, raceAbort, warnLate, type OptionNames } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../../call-checks.ts";
import { createJobEmitter } from "../../jobs/job-emitter.ts";
import { CallLoop } from "../../calls/call-loop.ts";
import { createSubmitter } from "../../calls/create-submitter.ts";
import type { JobGraph } from "../../core/job.ts";
import { checkJob } from "../../jobs/check-job.ts";
import type { Executor } from "../../executor/executor.ts";
import type { CloseOptions } from "../../calls/open-work.ts";
import type { JobResult, RunOptions, WatchedRunOptions } from "../../jobs/job-result.ts";
import { eventListenerOf } from "../../logger.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { captureJob, type CapturedJob } from "../wire/captured-job.ts";
import { installedVersions, packagesField } from "../wire/package-versions.ts";
import { type ClusterSecurity, linkOptions, secretOf, securityNames } from "../wire/cluster-link.ts";
import { type CoordOptions, endOf, loadCoord, openCoord, sessionNames } from "../coordination/coord-place.ts";
import { followMaster } from "../coordination/follow-master.ts";
import { watchElection } from "../coordination/leader-watch.ts";
import { detachedRuns, signalOf, type DetachedRunParts } from "./detached-runs.ts";
import type { DetachOptions } from "./driver-jobs.ts";
import { createMasterConnection } from "./master-connection.ts";
import { checkRunOptions } from "../../executor/option-checks.ts";
import { createDriverProgram, programNames, type ProgramOptions } from "../wire/driver-program.ts";
import type { NamedJob } from "../wire/driver-messages.ts";
import { type DetachedName } from "../../executor/detached-name.ts";

export const driverOptionNames: OptionNames<ConnectClusterOptions> = {
  slotsMin: kinds.number(0),
  masterWaitMs: kinds.duration,
  onEvent: kinds.callback,
  ...programNames,
  ...sessionNames,
  ...securityNames,
};

/** Options of {@link connectCluster}. */
export interface ConnectClusterOptions extends ClusterSecurity, ProgramOptions, Omit<CoordOptions, "coord"> {
  /** Number of slots to wait for before the promise resolves. Default: 1. */
  readonly slotsMin?: number;
  /** How long to wait for a master and these slots, and later for a new master. Default: 30,000. */
  readonly masterWaitMs?: number;
  /** Called with a line for people when something happens. */
  readonly onEvent?: (line: string) => void;
}

/** An executor on a cluster. Its jobs can outlive it. */
export interface ClusterDriver extends Executor {
  /**
   * Starts a detached job, which outlives this process. Resolves to its name (`j7`) once the master has logged it. The
   * job goes on without a driver and under other masters. Its result is stored until it is deleted (`tutti forget j7`)
   * or {@link MasterOptions.resultRetentionMs} has passed. Jobs that keep outputs, or read kept ones, are refused.
   *
   * ```ts no-run
   * import { connectCluster } from "@tutti/runtime/cluster";
   * import type { JobGraph } from "@tutti/runtime";
   *
   * declare const job: JobGraph;
   * const driver = await connectCluster("zk1:2181,zk2:2181/tutti");
   * console.log(await driver.startDetached(job)); // j7
   * await driver.close();
   * ```
   */
  startDetached(job: JobGraph, options?: { readonly signal?: AbortSignal }): Promise<string>;
  /**
   * Waits for the result of a detached job and reports its events. Any process may call this, any number of times.
   * Aborting or a timeout ends the waiting, not the job. Rejects with `no-job` if the job is unknown or its result was
   * deleted, and with the job's error if it failed.
   *
   * ```ts no-run
   * import { connectCluster } from "@tutti/runtime/cluster";
   *
   * const driver = await connectCluster("zk1:2181,zk2:2181/tutti");
   * const { partitions } = await driver.attach("j7", { timeoutMs: 60_000 });
   * console.log(partitions.flat());
   * await driver.close();
   * ```
   */
  attach(job: string, options?: RunOptions): Promise<JobResult>;
  /**
   * Returns the same executor, but its jobs are detached under `name`. If a program is started again after a crash,
   * it gets the results of the jobs with the same functions, values, rows and input files, and skips the writes that it
   * has committed. A run ends when its driver closes, or when this method begins the next one of that name. A later run
   * computes again, and rejects an append that equals an earlier one. Closing the returned executor closes the driver.
   * That rejects with `no-master` if no master records the end, and the run then counts as crashed. Calls (`submit`,
   * `map`) still end with their driver.
   *
   * ```ts no-run
   * import { connectCluster } from "@tutti/runtime/cluster";
   *
   * const driver = await connectCluster("zk1:2181,zk2:2181/tutti");
   * const nightly = driver.detachedAs("nightly 2026-11-28"); // for createContext({ executor: nightly }), for example
   * console.log(nightly.slotCount);
   * await driver.close();
   * ```
   */
  detachedAs(name: string): Executor;
}

/**
 * Connects to a cluster and returns an executor. Its jobs run under the elected master. If that master dies, they
 * continue under the next one without any action of this process.
 *
 * ```ts no-run
 * import { connectCluster } from "@tutti/runtime/cluster";
 *
 * const executor = await connectCluster("zk1:2181,zk2:2181/tutti");
 * console.log(await executor.map([1, 2, 3], (x) => x * x));
 * await executor.close();
 * ```
 */
export async function connectCluster(coord: string, options: ConnectClusterOptions = {}): Promise<ClusterDriver> {
  checkArguments("connectCluster", arguments, 2);
  if (isFromIteration(arguments)) options = {};
  checkOptions("connectCluster", options, driverOptionNames);
  options ??= {};
  secretOf(options);
  await loadCoord();
  const { slotsMin = 1, masterWaitMs = 30_000 } = options;
  const onEvent = eventListenerOf(options);
  const driver = randomUUID();
  const emitter = createJobEmitter();
  const program = createDriverProgram("connectCluster", options, driver);
  /** Why there is no link to a master. */
  let problem = `the coordination service at ${coord} has not responded`;
  const onProblem = (line: string): void => onEvent((problem = line));
  const connection = createMasterConnection({ driver, program, emitter, masterWaitMs, explain: () => problem });
  const closing = new AbortController();
  const about = {
    role: "driver",
    node: process.version,
    pid: String(process.pid),
    machine: hostname(),
    [packagesField]: JSON.stringify(installedVersions()),
  };
  const link = (): ReturnType<typeof linkOptions> => linkOptions(`driver ${process.pid}`, about, options);
  const following = (async () => {
    while (!closing.signal.aborted) {
      try {
        await followElected({ ...options, coord }, closing.signal, async (leaders, until) => {
          problem = `no master is elected at ${coord}, so check that one is running`;
          const serve = async (one: Link): Promise<void> => {
            await connection.serve(one, until);
            problem = "the link to the last master was lost, and no other one has taken over";
          };
          await followMaster({ leaders, options: link, serve, onEvent: onProblem }, until);
        });
      } catch (thrown) {
        if (!closing.signal.aborted) onProblem(`the coordination service cannot be reached: ${String(thrown)}`);
      }
      await delay(200, undefined, { signal: closing.signal }).catch(() => undefined);
    }
  })();
  const calls = new CallLoop(connection.calls, emitter);
  /** The last run of each name. */
  const runs = new Map<string, DetachedName>();
  const close = async (): Promise<void> => {
    calls.close();
    const ends = await Promise.allSettled([...runs.values()].map(closeRun));
    runs.clear();
    await connection.close();
    closing.abort();
    await following;
    for (const end of ends) if (end.status === "rejected") throw end.reason;
  };
  try {
    await connection.untilSlots(slotsMin);
  } catch (thrown) {
    await close();
    throw thrown;
  }
  const capture = (job: JobGraph): CapturedJob => (checkJob(job), captureJob(job, program));
  const start = async (captured: CapturedJob, detach: DetachOptions): Promise<NamedJob> => {
    try {
      return await connection.detach(captured, detach);
    } catch (thrown) {
      const hasProject = captured.code.some(
        ({ bundle }) => bundle !== undefined && "project" in bundle && bundle.project !== undefined,
      );
      if (!hasProject || !(thrown instanceof RuntimeError) || thrown.code !== "too-large") throw thrown;
      warnLate(
        "TUTTI_PORTABILITY",
        "the masters cannot store the whole project, so detached jobs get only its modules and project.include; give them a blobDirectory",
        options.logger,
      );
      const bundle = program.snapshot.minimalBundle();
      return await connection.detach({ ...captured, code: captured.code.map((one) => ({ ...one, bundle })) }, detach);
    }
  };
  const attach = (job: string, run: WatchedRunOptions): Promise<JobResult> =>
    interruptibly(`the wait for ${job}`, run, (interrupt) => connection.attach(job, interrupt, run.onJobId));
  const useName: DetachedRunParts["useName"] = (question, run = {}) =>
    interruptibly(question.name, run, (interrupt) =>
      raceAbort(connection.useName(question), interrupt, (aborted) => aborted.reason as Error),
    );
  const executorWith = (run: Executor["run"]): Executor => ({
    ...createSubmitter(connection.calls, calls),
    get slotCount() {
      return Math.max(1, connection.slotCount());
    },
    isRemote: true,
    events: emitter,
    run: (job, limits) => {
      checkRunOptions("executor.run", limits);
      return calls.work.during(() => run(job, limits));
    },
    release: (key) => connection.release(key),
    reportStream: (report) => connection.reportStream(report),
    close: (limits?: CloseOptions) => calls.work.close(limits, close),
    [Symbol.asyncDispose]: () => calls.work.close(undefined, close),
  });
  const executor = executorWith(async (job, run: WatchedRunOptions = {}) => {
    const captured = capture(job);
    return await interruptibly(job.name, run, (interrupt) => connection.run(captured, interrupt, run.onJobId));
  });
  return Object.assign(executor, {
    startDetached: (job: JobGraph, detach: DetachOptions = {}) => {
      checkOptions<Pick<RunOptions, "signal">>("driver.startDetached", detach, { signal: kinds.signal });
      return (async () => (await start(capture(job), signalOf(detach ?? {}))).job)();
    },
    attach: (job: string, run: RunOptions = {}) => {
      checkRunOptions("driver.attach", run);
      return attach(job, run);
    },
    detachedAs(name: string): Executor {
      const { logger, env = {} } = options;
      const earlier = runs.get(name);
      const closeEarlier = async (): Promise<void> => await earlier?.close();
      const { run, detached } = detachedRuns(name, { capture, start, attach, useName, closeEarlier, logger, env });
      runs.set(name, detached);
      return Object.assign(executorWith(run), { isDetached: true, detached });
    },
  });
}

/** A driver must be able to close while no master leads. */
const closeRunMsMax = 30_000;

async function closeRun(run: DetachedName): Promise<void> {
  await interruptibly("the end of the run", { timeoutMs: closeRunMsMax }, (interrupt) =>
    raceAbort(run.close(), interrupt, (aborted) => aborted.reason as Error),
  ).catch((thrown: unknown) => {
    // Another run uses the name, which the error says.
    if ((thrown as { readonly code?: unknown }).code === "invalid-argument") throw thrown;
    const what = `detachedAs(${JSON.stringify(run.name)}) could not record its end, so the next run of that name counts as a restart`;
    const remedy = "start the program again when a master leads, and give new work another name";
    throw new RuntimeError("no-master", `${what}; ${remedy}`, { cause: thrown });
  });
}

type Leaders = Awaited<ReturnType<typeof watchElection>>;

async function followElected(
  options: CoordOptions,
  closing: AbortSignal,
  follow: (leaders: Leaders, until: AbortSignal) => Promise<void>,
): Promise<void> {
  const place = await openCoord(options, closing);
  try {
    const until = AbortSignal.any([closing, endOf(place)]);
    await follow(await watchElection(place, until), until);
  } finally {
    await place.session.close();
  }
}

async function interruptibly<T>(
  what: string,
  { signal, timeoutMs }: RunOptions,
  run: (interrupt: AbortSignal) => Promise<T>,
): Promise<T> {
  const interrupt = linkSignals([signal], { timeoutMs, unref: true });
  try {
    return await run(interrupt.signal);
  } catch (thrown) {
    if (interrupt.hasTimedOut) throw new RuntimeError("timeout", `${what} timed out (timeoutMs exceeded)`);
    throw signal?.aborted === true ? new RuntimeError("canceled", `the signal of ${what} was aborted`) : thrown;
  } finally {
    interrupt[Symbol.dispose]();
  }
}
