import type { EventEmitter } from "eventemitter3";
import { createJobEmitter } from "../../jobs/job-emitter.ts";
import { LinkError, type Link } from "@tutti/link";
import type { Clock } from "../../clock.ts";
import type { JobEvents, JobFailure } from "../../core/job-events.ts";
import type { StreamReport } from "../../core/stream-report.ts";
import type { JobOutcome, LoggedJob } from "../../core/master-state.ts";
import type { SpeculationOptions } from "../../core/scheduler.ts";
import { checkJob } from "../../jobs/check-job.ts";
import { describeFailure } from "../../jobs/job-errors.ts";
import { isComplete } from "../../jobs/kept.ts";
import { portError } from "../../jobs/portable-error.ts";
import type { JobOutputs } from "../../jobs/run-job.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { isMemberName } from "../coordination/coord-place.ts";
import type { BlobStore } from "./blob-store.ts";
import { openChannel } from "../wire/channel.ts";
import { createDetachedJobs, type DetachedJobs, type DetachedOptions } from "./detached-jobs.ts";
import { createDriverConnection, forwardEvents, type DriverConnection } from "./driver-connections.ts";
import type { FromDriver, JobEnd, MasterQuestion, SentJob } from "../wire/driver-messages.ts";
import { loggedFailure, reportJobRecords, type RecordParts } from "./job-records.ts";
import { createKeptOutputs, type KeptOutputs } from "./kept-outputs.ts";
import { exclusionsIn, loggedExclusion } from "./logged-exclusions.ts";
import type { WorkerReport, WorkReport } from "../../monitor/summary/reports.ts";
import type { MasterReport } from "../wire/master-report.ts";
import type { ClusterBlock } from "../wire/messages.ts";
import { runLoggedJob } from "./run-logged-job.ts";
import { disposeValues, WorkerPool } from "./worker-pool.ts";
import type { StoreSeal } from "./store-seal.ts";
import { DetachedNames } from "./detached-names.ts";

export interface TermOptions {
  readonly workerWaitMs: number;
  readonly workerGraceMs: number;
  /** How long a disconnected driver may take to reconnect. */
  readonly driverLeaseMs: number;
  /** When a slow task gets a speculative attempt. undefined: never. */
  readonly speculation: SpeculationOptions | undefined;
  /** Options of detached jobs. */
  readonly detached: DetachedOptions;
}

export interface TermParts extends TermOptions, RecordParts {
  /** Storage for data that is too large for the log. */
  readonly blobs: BlobStore;
  readonly seal: StoreSeal;
  /** Address of this master, for reports. */
  readonly address: string;
  /** True if the master has a page or an event log. Default: false. */
  readonly isWatched?: boolean;
  /** Names of the workers that are registered when the term begins. The master waits for their reports. */
  readonly members: readonly string[];
  /**
   * Aborts when this master loses its leadership, at the latest when the log refuses a write. Later errors are not
   * failures of jobs.
   */
  readonly signal: AbortSignal;
  /** Called with a line for the master's operator. */
  readonly onNotice?: (line: string) => void;
  readonly clock: Clock;
}

/** The work of a master during one term. */
export interface MasterTerm {
  /** Accepts the link of a worker, a driver or a tool. */
  accept(link: Link): void;
  /** Declares a worker lost because its session has ended. */
  loseWorker(worker: string): void;
  report(): MasterReport;
  reportWorkers(): readonly WorkerReport[];
  /** Closes all links at the end of the term. Workers keep their tasks and outputs for the next master. */
  close(): Promise<void>;
}

interface RunningJob {
  readonly job: string;
  readonly request: string;
  readonly connection: DriverConnection;
  readonly name: string;
  readonly label: string | undefined;
  readonly startedAtMs: number;
  readonly cancel: AbortController;
  failure: JobFailure | undefined;
  /** The end of the job. A driver that asks again gets it again. */
  ended: { readonly end: JobEnd; readonly outputs: JobOutputs<readonly ClusterBlock[]> | undefined } | undefined;
  /** Resolves when the driver has the result or will never ask for it. */
  readonly received: PromiseWithResolvers<void>;
}

interface DriverWishes {
  readonly openRequests: ReadonlySet<string>;
  /** Why the master stopped waiting for the driver. */
  readonly givenUp: string | undefined;
}

export function openMasterTerm(parts: TermParts): MasterTerm {
  return new Term({ ...parts, log: reportJobRecords(parts) });
}

class Term implements MasterTerm {
  readonly #parts: TermParts;
  readonly #pool: WorkerPool;
  readonly #emitter: EventEmitter<JobEvents> = createJobEmitter();
  /** Links of drivers and tools. The pool has those of workers. */
  readonly #links: Set<Link> = new Set();
  readonly #drivers: Map<string, DriverConnection> = new Map();
  /** Functions that cancel the leases of disconnected drivers. */
  readonly #leases: Map<string, () => void> = new Map();
  /** By request. */
  readonly #jobs: Map<string, RunningJob> = new Map();
  /** Jobs that this term has run. Their attempts have names, even if the log does not have the end of the job yet. */
  readonly #taken: Set<string> = new Set();
  /** Resolves when the workers have reported their tasks and outputs. Jobs of earlier terms wait for it. */
  readonly #recovered: Promise<void>;
  readonly #kept: KeptOutputs;
  readonly #detached: DetachedJobs;
  readonly #names: DetachedNames;
  #jobCount: number;

  constructor(parts: TermParts) {
    this.#parts = parts;
    // Registered before the jobs listen: their end must not make workers drop outputs that the next master needs.
    parts.signal.addEventListener("abort", () => void this.close(), { once: true });
    const { workerWaitMs, workerGraceMs, log, clock } = parts;
    this.#jobCount = log.state.jobCount;
    this.#pool = new WorkerPool({
      emitter: this.#emitter,
      workerWaitMs,
      workerGraceMs,
      clock,
      // Workers that come by address have no name from the coordination service. Theirs must differ from those, and
      // hold for one term.
      namePrefix: `t${log.state.termCount}w`,
      onWarning: (warning) => {
        const { driver } = warning;
        for (const one of this.#drivers.values()) if (driver === "" || driver === one.driver) one.warn(warning);
      },
      inheritsFrom: isMemberName,
      exclusions: exclusionsIn(log.state, clock),
      // A master that cannot write has lost its leadership, so its exclusions do not count.
      onExcluded: (exclusion) => void log.append(loggedExclusion(exclusion, clock)).catch(() => undefined),
    });
    this.#recovered = this.#untilReported();
    this.#kept = createKeptOutputs({
      pool: this.#pool,
      log,
      clock,
      recovered: this.#recovered,
      runningJobs: () => new Set([...this.#jobs.values()].map(({ job }) => job)),
    });
    this.#pool.claim([...this.#kept.stageKeys(), ...this.#openLoggedJobs().map(({ job }) => job)]);
    forwardEvents(this.#emitter, (event) => {
      if (parts.signal.aborted) return;
      parts.onEvent(event.name, { ...event.told });
      for (const connection of this.#drivers.values()) connection.tell(event);
    });
    this.#emitter.on("workerJoined", () => this.#tellSlots());
    this.#emitter.on("workerLost", () => this.#tellSlots());
    this.#pool.onLost((worker) => {
      for (const connection of this.#drivers.values()) this.#kept.forgetLost(connection, worker);
    });
    for (const { driver } of [...this.#ownedJobs(), ...log.state.kept.values()]) this.#startLease(driver);
    this.#detached = createDetachedJobs({
      ...parts,
      ...parts.detached,
      pool: this.#pool,
      recovered: this.#recovered,
      newJob: () => `j${(this.#jobCount += 1)}`,
    });
    this.#names = new DetachedNames({ ...parts, ...parts.detached });
    void this.#recovered.then(() => this.#pool.dropUnclaimed());
  }

  accept(link: Link): void {
    if (link.peer.about?.["role"] === "worker") return this.#pool.register(link);
    let connection: DriverConnection | undefined;
    this.#links.add(link);
    // A request that fails outside of its job ends only its link, as one does that throws at once.
    const endLink = (thrown: unknown): void => link.destroy(LinkError.from(thrown, "broken"));
    const channel = openChannel({
      link,
      directory: undefined,
      onMessage: (message) => {
        const told = message as FromDriver;
        if (told.kind === "hello") {
          connection = this.#connectionOf(told.driver);
          if (!connection.attach(channel, told.linkNumber)) return link.destroy();
          this.#endUnwanted(told.driver, { openRequests: new Set(told.openRequests), givenUp: undefined });
          const { address: master, isWatched = false } = this.#parts;
          channel.send({ kind: "welcome", master, slotCount: this.#pool.slotCount(), isWatched });
        } else if (told.kind === "ask") {
          this.#answer(told.question)
            .then((report) => channel.send({ kind: "answer", id: told.id, report }))
            .catch(endLink);
        } else if (told.kind === "useName") {
          this.#names
            .use(told)
            .then((answer) => channel.send({ kind: "nameUsed", id: told.id, answer }))
            .catch(endLink);
        } else if (connection !== undefined) this.#handle(connection, told)?.catch(endLink);
      },
      onDown: () => {
        this.#links.delete(link);
        if (connection === undefined || this.#parts.signal.aborted) return;
        if (connection.detach(channel)) this.#startLease(connection.driver);
      },
    });
  }

  async #answer(question: MasterQuestion): Promise<MasterReport> {
    if (question.kind === "kill") this.#kill(question.job);
    // A result that cannot be deleted stays in the report.
    if (question.kind === "forget") await this.#detached.forget(question.job).catch(() => undefined);
    if (question.kind === "forget" && (await this.#names.forget(question.job)))
      return { ...this.report(), hasForgottenWrite: true };
    return this.report();
  }

  loseWorker(worker: string): void {
    this.#pool.lose(worker, "its session with the coordination service has ended");
  }

  async close(): Promise<void> {
    for (const cancel of this.#leases.values()) cancel();
    this.#detached.close();
    this.#names.close();
    this.#pool.close();
    for (const link of [...this.#links]) link.destroy();
    for (const { cancel, received } of this.#jobs.values()) {
      cancel.abort(new RuntimeError("executor-closed", "this master has lost its leadership"));
      received.resolve();
    }
  }

  /** Returns the work that goes on after the message. undefined: there is none. */
  #handle(
    connection: DriverConnection,
    told: Exclude<FromDriver, { kind: "hello" | "ask" | "useName" }>,
  ): Promise<void> | undefined {
    switch (told.kind) {
      case "submit":
        return this.#submit(connection, told.request, told.job);
      case "detach":
        return this.#detached.submit(connection, told.request, told.job);
      case "attach":
        return this.#detached.attach(connection, told.request, told.job);
      case "leaveJob":
        this.#detached.leave(connection.driver, (request) => request === told.request);
        break;
      case "cancelJob":
        this.#jobs.get(told.request)?.cancel.abort();
        break;
      case "received":
        this.#jobs.get(told.request)?.received.resolve();
        this.#jobs.delete(told.request);
        break;
      case "release":
        this.#kept.release(connection, told.key);
        break;
      case "stream":
        this.#reportStream(connection, told.report);
        break;
      case "work":
        this.#reportWork(connection, told.report);
        break;
      case "bye":
        this.#giveUp(connection.driver, "its driver has closed");
        break;
      default:
        connection.handle(told);
    }
    return undefined;
  }

  #reportStream({ streams }: DriverConnection, report: StreamReport): void {
    // A restarted query keeps its id, and the lease of its crashed driver may end later.
    for (const other of this.#drivers.values()) other.streams.delete(report.stream);
    if (report.state === "running") streams.set(report.stream, report);
    this.#parts.onEvent("streamReported", { ...report });
  }

  #reportWork({ driver, work }: DriverConnection, given: WorkReport): void {
    // Each driver counts its work from 1.
    const report = { ...given, work: `${given.work}.${driver.slice(0, 4)}` };
    if (report.state === "running") work.set(report.work, report);
    else work.delete(report.work);
    this.#parts.onEvent("workReported", report);
  }

  #connectionOf(driver: string): DriverConnection {
    this.#leases.get(driver)?.();
    this.#leases.delete(driver);
    const present = this.#drivers.get(driver);
    if (present !== undefined) return present;
    const connection = createDriverConnection(driver, this.#pool);
    this.#drivers.set(driver, connection);
    return connection;
  }

  async #submit(connection: DriverConnection, request: string, sent: SentJob): Promise<void> {
    const present = this.#jobs.get(request);
    if (present !== undefined) {
      if (present.ended !== undefined) await this.#deliver(present);
      return;
    }
    const emitter = createJobEmitter();
    const logged = this.#ownedJobs().find(
      (one) => one.request === request && one.driver === connection.driver && !this.#taken.has(one.job),
    );
    const job = logged?.job ?? `j${(this.#jobCount += 1)}`;
    const running: RunningJob = {
      job,
      request,
      connection,
      name: sent.graph.name,
      label: sent.graph.label,
      startedAtMs: logged?.startedAtMs ?? this.#parts.clock.wallMs(),
      failure: undefined,
      cancel: new AbortController(),
      ended: undefined,
      received: Promise.withResolvers(),
    };
    this.#jobs.set(request, running);
    this.#taken.add(job);
    emitter.once("jobFinished", ({ error }) => (running.failure = error));
    forwardEvents(emitter, (event) => {
      // The job ends here and continues under the next master.
      if (this.#parts.signal.aborted) return;
      this.#parts.onEvent(event.name, { ...event.told, job });
      connection.tell(event, request);
    });
    try {
      const outputs = await this.#run(running, { sent, logged, emitter });
      const { results, ...rest } = outputs;
      running.ended = { outputs, end: { kind: "succeeded", partitionCount: results.length, ...rest } };
    } catch (thrown) {
      // The next master runs the job.
      if (this.#parts.signal.aborted) return;
      // If the job failed before its lane was open, nothing has logged its end.
      if (this.#openLoggedJobs().some((one) => one.job === job))
        this.#endLogged(job, "failed", describeFailure(thrown));
      running.ended = { outputs: undefined, end: { kind: "failed", error: portError(thrown) } };
    }
    await this.#deliver(running);
  }

  async #run(
    running: RunningJob,
    { sent, logged, emitter }: { sent: SentJob; logged: LoggedJob | undefined; emitter: EventEmitter<JobEvents> },
  ): Promise<JobOutputs<readonly ClusterBlock[]>> {
    const { job, request, connection, name, label, startedAtMs, cancel } = running;
    const { log } = this.#parts;
    checkJob(sent.graph);
    const captured = connection.assemble(sent);
    if (logged === undefined) {
      const record = { kind: "job", job, request, driver: connection.driver, name, label } as const;
      await log.append({ ...record, atMs: startedAtMs });
    } else {
      await this.#recovered;
    }
    await this.#kept.recover(connection);
    const outputs = await runLoggedJob(
      { ...this.#parts, pool: this.#pool },
      {
        job,
        captured,
        checkVersions: connection.checkVersions,
        logged,
        emitter,
        kept: connection.kept,
        cancel: cancel.signal,
        close: (outcome, closeLane) => this.#close(running, outcome, closeLane),
      },
    );
    await this.#kept.write(connection, sent.graph);
    // A worker may have been lost meanwhile.
    return { ...outputs, kept: outputs.kept.filter((key) => isComplete(connection.kept.get(key))) };
  }

  /**
   * Lets the workers delete a job's outputs once the driver has the result. Until then another master could need them.
   */
  async #close(
    { job, received, cancel, failure }: RunningJob,
    outcome: () => JobOutcome,
    closeLane: () => Promise<void>,
  ): Promise<void> {
    const end = async (): Promise<void> => {
      await closeLane();
      if (this.#parts.signal.aborted) return;
      await this.#writeEnd(job, cancel.signal.aborted ? "canceled" : outcome(), failure);
    };
    if (outcome() === "succeeded") void received.promise.then(end);
    else await end();
  }

  async #deliver({ request, connection, ended }: RunningJob): Promise<void> {
    if (ended !== undefined) await connection.deliver(request, ended.end, ended.outputs?.results ?? []);
  }

  /** Resolves when the workers of the last term have registered, or have had the time to. */
  async #untilReported(): Promise<void> {
    const { members, workerGraceMs, signal } = this.#parts;
    const present = new Set<string>();
    const all = Promise.withResolvers<void>();
    const cancel = this.#parts.clock.after(3 * workerGraceMs, () => all.resolve());
    const check = (worker?: string): void => {
      if (worker !== undefined) present.add(worker);
      if (members.every((member) => present.has(member))) all.resolve();
    };
    this.#emitter.on("workerJoined", ({ worker }) => check(worker));
    signal.addEventListener("abort", () => all.resolve(), { once: true });
    check();
    await all.promise;
    cancel();
  }

  #openLoggedJobs(): LoggedJob[] {
    return [...this.#parts.log.state.jobs.values()].filter(({ end }) => end === undefined);
  }

  /** Open jobs that end with their drivers. */
  #ownedJobs(): LoggedJob[] {
    return this.#openLoggedJobs().filter(({ body }) => body === undefined);
  }

  #startLease(driver: string): void {
    this.#leases.get(driver)?.();
    const { driverLeaseMs, clock } = this.#parts;
    const giveUp = (): void => this.#giveUp(driver, `its driver has been disconnected for ${driverLeaseMs} ms`);
    this.#leases.set(driver, clock.after(driverLeaseMs, giveUp));
  }

  /** Ends the jobs of a driver that will not come back, and frees its kept outputs. */
  #giveUp(driver: string, why: string): void {
    this.#leases.get(driver)?.();
    this.#leases.delete(driver);
    this.#endUnwanted(driver, { openRequests: new Set(), givenUp: why });
    this.#kept.releaseAll(driver);
    const connection = this.#drivers.get(driver);
    for (const report of connection?.streams.values() ?? [])
      this.#parts.onEvent("streamReported", { ...report, state: "lost" });
    for (const report of connection?.work.values() ?? [])
      this.#parts.onEvent("workReported", { ...report, state: "unfinished", endedAtMs: this.#parts.clock.wallMs() });
    connection?.close();
    this.#drivers.delete(driver);
    const usedBundles = [...this.#drivers.values()].flatMap((other) => other.bundleHashes());
    if (connection !== undefined) void disposeValues(this.#pool, usedBundles);
    this.#pool.dropUnclaimed();
  }

  /**
   * Ends jobs that a driver does not ask for. It has their result or has canceled them, and its message was lost or
   * reached a master that could not log it.
   */
  #endUnwanted(driver: string, { openRequests, givenUp }: DriverWishes): void {
    for (const running of [...this.#jobs.values()]) {
      if (running.connection.driver !== driver || openRequests.has(running.request)) continue;
      // The driver has the result of an ended job. It may still ask for the result if the master gave up waiting for
      // the driver.
      if (running.ended === undefined || givenUp !== undefined) {
        running.cancel.abort(new RuntimeError("canceled", givenUp ?? "its driver does not need it"));
      }
      running.received.resolve();
      this.#jobs.delete(running.request);
    }
    this.#detached.leave(driver, (request) => !openRequests.has(request));
    for (const { job, driver: owner, request } of this.#ownedJobs()) {
      if (owner === driver && !openRequests.has(request) && !this.#taken.has(job)) this.#endLogged(job, "canceled");
    }
    void this.#recovered.then(() => this.#pool.dropUnclaimed());
  }

  #endLogged(job: string, outcome: JobOutcome, failure?: JobFailure): void {
    this.#pool.unclaim([job]);
    void this.#writeEnd(job, outcome, failure);
  }

  async #writeEnd(job: string, outcome: JobOutcome, failure: JobFailure | undefined): Promise<void> {
    // A master that cannot write has lost its leadership, and the next one ends the job.
    await this.#parts.log
      .append({ kind: "ended", job, outcome, atMs: this.#parts.clock.wallMs(), ...loggedFailure(failure) })
      .catch(() => undefined);
    this.#taken.delete(job);
  }

  #kill(job: string): void {
    if (this.#detached.kill(job)) return;
    const running = [...this.#jobs.values()].find((one) => one.job === job);
    running?.cancel.abort(new RuntimeError("canceled", `the job ${job} was killed`));
  }

  #tellSlots(): void {
    const slotCount = this.#pool.slotCount();
    for (const connection of this.#drivers.values()) connection.tellSlots(slotCount);
  }

  report(): MasterReport {
    const { log, address, summary, clock } = this.#parts;
    const workers = this.reportWorkers();
    const jobs = summary.reportJobs({ nowMs: clock.wallMs(), workers });
    const { droppedCount: droppedJobCount } = summary.jobs;
    return { master: address, termCount: log.state.termCount, jobs, droppedJobCount, workers };
  }

  reportWorkers(): readonly WorkerReport[] {
    const monotonicMs = this.#parts.clock.monotonicMs();
    return [...this.#pool.all()].map((one): WorkerReport => {
      const { id, host, port, slotCount, busySlotCount, isUp, isPaused, isDraining, residentBytes } = one;
      const exclusions = this.#pool.exclusionsOf(id).map(({ stageKey, reason, untilMs }) => {
        return { stage: stageKey, reason, forMs: Math.max(0, Math.round(untilMs - monotonicMs)) };
      });
      const state = { isUp, isPaused, isDraining, exclusions, residentBytes };
      return {
        worker: id,
        host: one.channel.link.peer.about?.["machine"] ?? host,
        address: `${host}:${port}`,
        slotCount,
        busySlotCount: Math.min(busySlotCount, slotCount),
        ...state,
      };
    });
  }
}
