import { EventEmitter } from "eventemitter3";
import { createPrng, type Prng } from "@tutti/stdx";
import { createMasterConnection, type MasterConnection } from "../../src/cluster/driver/master-connection.ts";
import type { CapturedJob } from "../../src/cluster/wire/captured-job.ts";
import type { JobResult } from "../../src/jobs/job-result.ts";
import type { MasterReport } from "../../src/cluster/wire/master-report.ts";
import { EventSummary } from "../../src/monitor/summary/event-summary.ts";
import type { LoggedEvent } from "../../src/monitor/summary/logged-event.ts";
import { openMasterTerm, type MasterTerm } from "../../src/cluster/master/master-term.ts";
import type { JobGraph } from "../../src/core/job.ts";
import type { JobEvents } from "../../src/core/job-events.ts";
import { RuntimeError } from "../../src/runtime-error.ts";
import { decodeFrame, messageBytesMax } from "../../src/cluster/wire/messages.ts";
import { MasterJudge, Violation } from "./judge.ts";
import { loseWorkerOfCache, type CacheWorld } from "./sim-cache.ts";
import { expectedOutputs, keeping, randomJob, readingJob, varying, type Outputs } from "./sim-job.ts";
import { createLinkPair, type LinkPair, type LinkSpy } from "./sim-link.ts";
import { LogStore, openSimLog, type SimLog } from "./sim-log.ts";
import { SimWorker } from "./sim-worker.ts";
import type { VirtualTime } from "./virtual-time.ts";
import { createDriverProgram } from "../../src/cluster/wire/driver-program.ts";
import { createStoreSeal } from "../../src/cluster/master/store-seal.ts";

const graceMs = 300;
const leaseMs = 2_000;
const sessionMs = 400;
const faultsUntilMs = 2_500;
const eventsMax = 60_000;

/** How often each fault occurred. */
export type FaultCounts = Record<
  | "workerKilled"
  | "workerCut"
  | "workerLeft"
  | "workerPaused"
  | "workerDrained"
  | "masterClosed"
  | "driverClosed"
  | "taskBroken"
  | "masterKilled"
  | "masterDeposed"
  | "driverCut"
  | "driverLeft"
  | "driverAway"
  | "jobCanceled",
  number
>;

export interface ClusterReport {
  readonly violation: string | undefined;
  readonly events: number;
  readonly tasks: number;
  readonly jobs: { succeeded: number; failed: number };
  readonly faults: FaultCounts;
}

interface Master {
  readonly name: string;
  readonly epoch: number;
  readonly log: SimLog;
  readonly judge: MasterJudge;
  readonly over: AbortController;
  readonly links: Set<LinkPair>;
  isAlive: boolean;
  term: MasterTerm | undefined;
}

interface Driver {
  readonly name: string;
  readonly connection: MasterConnection;
  readonly until: AbortController;
  pair: LinkPair | undefined;
  /** Stays disconnected until this time. */
  backAtMs: number;
}

export interface WorldOptions {
  readonly seed: number;
  readonly time: VirtualTime;
  /** False: former leaders can write to the log forever. */
  readonly isFenced?: boolean;
  /**
   * Adds workers that pause or drain, full links to drivers, and masters and drivers that close during jobs.
   * Default false, which keeps the runs that find planted mistakes.
   */
  readonly isStrained?: boolean;
  /** Receives one line for each event. */
  readonly trace?: ((line: string) => void) | undefined;
}

/**
 * Runs the real masters, drivers and worker pools over simulated links, with a simulated log and simulated workers.
 * After a phase with faults, all jobs must end correctly and leave nothing behind.
 */
export class SimWorld {
  readonly #time;
  readonly #trace: ((line: string) => void) | undefined;
  readonly #prng: Prng;
  readonly #store = new LogStore();
  /** Some runs have tasks that take longer than a lease. */
  readonly #slowness: number;
  readonly #losesCache: boolean;
  readonly #isStrained: boolean;
  /** Chooses the stages whose attempts differ. undefined: all tasks of this run repeat their output. */
  readonly #variation: Prng | undefined;
  readonly #workers: Map<string, SimWorker> = new Map();
  readonly #workerLinks: Map<SimWorker, LinkPair> = new Map();
  /** Members whose sessions are alive in the coordination service. */
  readonly #members: Set<string> = new Set();
  readonly #drivers: Driver[] = [];
  readonly #started: Map<string, string> = new Map();
  #leader: Master | undefined;
  #masters: Master[] = [];
  #workerCount = 0;
  #openJobs = 0;
  #problem: unknown;
  readonly #jobs = { succeeded: 0, failed: 0 };
  readonly faults: FaultCounts = {
    workerKilled: 0,
    workerCut: 0,
    workerLeft: 0,
    workerPaused: 0,
    workerDrained: 0,
    masterClosed: 0,
    driverClosed: 0,
    taskBroken: 0,
    masterKilled: 0,
    masterDeposed: 0,
    driverCut: 0,
    driverLeft: 0,
    driverAway: 0,
    jobCanceled: 0,
  };

  constructor({ seed, time, isFenced = true, isStrained = false, trace }: WorldOptions) {
    this.#isStrained = isStrained;
    this.#time = time;
    this.#trace = trace;
    this.#prng = createPrng(Math.imul(seed, 0x9e37_79b1) ^ 0x5bd1_e995);
    this.#store.isFenced = isFenced;
    this.#slowness = this.#below(4) === 0 ? 8 : 1;
    this.#losesCache = seed % 5 === 4;
    this.#variation = seed % 3 === 0 ? undefined : createPrng(seed);
  }

  async run(): Promise<ClusterReport> {
    let events = 0;
    try {
      this.#elect();
      for (let count = 2 + this.#below(3); count > 0; count -= 1) this.#startWorker();
      for (let count = 1 + this.#below(2); count > 0; count -= 1) this.#startDriver();
      if (this.#losesCache) void this.#runCache();
      for (let count = this.#below(6); count > 0; count -= 1) {
        this.#after(this.#below(faultsUntilMs), () => this.#doHarm());
      }
      for (let count = this.#isStrained ? 1 + this.#below(4) : 0; count > 0; count -= 1) {
        this.#after(this.#below(faultsUntilMs / 2), () => this.#strain());
      }
      const settle = async (untilMs: number, isOver: () => boolean): Promise<void> => {
        while (!isOver() && this.#time.monotonicMs() < untilMs && (await this.#time.next())) {
          events += 1;
          if (this.#problem !== undefined) throw this.#problem;
          if (events > eventsMax) throw new Violation(`${eventsMax} events, and no end`);
        }
      };
      await settle(60_000, () => this.#openJobs === 0 && this.#time.monotonicMs() > faultsUntilMs);
      if (this.#openJobs > 0) throw new Violation(`${this.#openJobs} jobs never ended`);
      // By this time, disconnected drivers are back and have reported their jobs.
      await settle(this.#time.monotonicMs() + leaseMs + 1_000, () => false);
      this.#checkOpen();
      for (const driver of this.#drivers) await this.#closeDriver(driver);
      await settle(this.#time.monotonicMs() + 2 * leaseMs + 4_000, () => false);
      this.#checkRest();
    } catch (thrown) {
      this.#problem ??= thrown;
    }
    for (const { over, term } of this.#masters) {
      over.abort();
      void term?.close();
    }
    const { faults } = this;
    const violation = this.#problem instanceof Error ? (this.#problem.stack ?? this.#problem.message) : undefined;
    return { violation, events, tasks: this.#started.size, jobs: this.#jobs, faults };
  }

  #below(limit: number): number {
    return this.#prng.nextBelow(limit);
  }

  #vary(job: JobGraph): JobGraph {
    return this.#variation === undefined ? job : varying(job, this.#variation);
  }

  /** An exception in the callback ends the run. */
  #after(delayMs: number, run: () => void): void {
    this.#time.after(delayMs, () => this.#guarded(run));
  }

  #guarded(run: () => void): void {
    try {
      run();
    } catch (thrown) {
      this.#problem ??= thrown;
    }
  }

  readonly #delayMs = (): number => (this.#below(20) === 0 ? 150 : 1 + this.#below(15));

  /** Some links are slow. Their frames may arrive after frames of the next link. */
  #wayMs(): () => number {
    return this.#below(8) === 0 ? () => 60 + this.#below(120) : this.#delayMs;
  }

  #elect(): void {
    this.#store.epoch += 1;
    const { epoch } = this.#store;
    const log = openSimLog({
      store: this.#store,
      time: this.#time,
      delayMs: this.#delayMs,
      compacts: () => this.#below(3) === 0,
      tears: () => {
        const isTorn = this.#time.monotonicMs() < faultsUntilMs && this.#below(100) === 0;
        if (isTorn) {
          this.#count("masterKilled");
          this.#after(0, () => this.#killMaster(master));
        }
        return isTorn;
      },
    });
    const judge = new MasterJudge(this.#store, log.state.exclusions.values());
    const name = `m${epoch}`;
    const master: Master = {
      name,
      epoch,
      log,
      judge,
      over: new AbortController(),
      links: new Set(),
      isAlive: true,
      term: undefined,
    };
    this.#masters.push(master);
    this.#leader = master;
    log.append({ kind: "term", master: name }).then(
      () => this.#guarded(() => this.#lead(master)),
      () => undefined,
    );
  }

  #lead(master: Master): void {
    if (!master.isAlive) return;
    const summary = new EventSummary();
    master.term = openMasterTerm({
      workerWaitMs: 5_000,
      workerGraceMs: graceMs,
      driverLeaseMs: leaseMs,
      speculation: { quantile: 0.5, multiplier: 1.5, minimumMs: 40 },
      detached: { resultBytesMax: 1_000_000, retentionMs: 1_000_000, resultsMax: 100 },
      log: master.log,
      blobs: master.log.blobs,
      seal: createStoreSeal(Buffer.alloc(32)),
      address: master.name,
      members: [...this.#members],
      signal: AbortSignal.any([master.over.signal, master.log.refused]),
      summary,
      onEvent: (event, told) => {
        summary.apply({ event, master: master.name, ...told } as LoggedEvent, this.#time.wallMs());
        this.#tell(`${master.name} ${event} ${JSON.stringify(told)}`);
      },
      clock: this.#time,
    });
    this.#tell(`${master.name} leads`);
    for (const end of [master.over.signal, master.log.refused])
      end.addEventListener("abort", () => master.judge.endTerm());
    master.log.refused.addEventListener("abort", () => this.#stepDown(master), { once: true });
    if (this.#leader !== master) return;
    // All workers learn of the new leader and leave the previous one.
    for (const worker of this.#workers.values()) {
      this.#after(this.#delayMs(), () => this.#workerLinks.get(worker)?.dialer.destroy());
    }
    for (const driver of this.#drivers) this.#after(this.#delayMs(), () => driver.pair?.dialer.destroy());
  }

  #dial(
    { role, who, slots = 1 }: { role: "worker" | "driver"; who: string; slots?: number },
    spy: (judge: MasterJudge) => LinkSpy,
  ): [LinkPair, Master] | undefined {
    const master = this.#leader;
    if (master?.term === undefined || !master.isAlive) return undefined;
    const about = { role, slots: String(slots), host: "simulated", port: "1" };
    const guarded = (of: LinkSpy): LinkSpy => ({
      sent: (frame) => this.#guarded(() => (this.#tellFrame(`${master.name} to ${who}`, frame), of.sent(frame))),
      taken: (frame) => this.#guarded(() => (this.#tellFrame(`${who} to ${master.name}`, frame), of.taken(frame))),
      down: () => of.down(),
    });
    // The judge expects that a master's decisions enter a worker's link at once, so only drivers get backpressure.
    const frameBytes = this.#isStrained && role === "driver" ? Math.ceil(messageBytesMax / 7) : 0;
    const pair = createLinkPair({
      frameBytes,
      time: this.#time,
      about,
      spy: guarded(spy(master.judge)),
      delayMs: this.#wayMs(),
    });
    master.links.add(pair);
    master.term.accept(pair.acceptor);
    return [pair, master];
  }

  #startWorker(): void {
    const name = `w${(this.#workerCount += 1)}`;
    const isBad = this.#below(5) === 0;
    // Some tasks are slow enough for speculative attempts and changes of the master.
    const sloth = isBad && this.#below(2) === 0 ? 4 : 1;
    const worker = new SimWorker({
      name,
      slotCount: 1 + this.#below(2),
      after: (delayMs, run) => this.#after(delayMs, run),
      workMs: () => (10 + this.#below(150)) * this.#slowness * sloth,
      breaks: () => {
        const isBroken = isBad && this.#time.monotonicMs() < faultsUntilMs && this.#below(3) > 0;
        if (isBroken) this.#count("taskBroken");
        return isBroken;
      },
      workers: this.#workers,
      onStarted: (id, one) => this.#onStarted(id, one),
      onReset: () => this.#killWorker(worker),
    });
    this.#workers.set(name, worker);
    this.#members.add(name);
    this.#connectWorker(worker);
  }

  #connectWorker(worker: SimWorker): void {
    if (!worker.isAlive) return;
    const dialed = this.#dial({ role: "worker", who: worker.name, slots: worker.slotCount }, (judge) =>
      judge.ofWorker(worker.name),
    );
    if (dialed === undefined) return this.#after(30, () => this.#connectWorker(worker));
    const [pair] = dialed;
    this.#workerLinks.set(worker, pair);
    worker.serve(pair.dialer, () => this.#after(this.#delayMs() + 10, () => this.#connectWorker(worker)));
  }

  #onStarted(id: string, worker: SimWorker): void {
    const before = this.#started.get(id);
    if (before !== undefined) throw new Violation(`the attempt ${id} runs on ${before} and on ${worker.name}`);
    this.#started.set(id, worker.name);
    if (worker.running.size >= worker.slotCount) {
      const running = [...worker.running.keys()].join(", ");
      throw new Violation(`${worker.name} has ${worker.slotCount} slots, runs ${running}, and gets ${id}`);
    }
  }

  #killWorker(worker: SimWorker, { closes = false } = {}): void {
    if (!worker.isAlive) return;
    if (closes) worker.leave();
    else this.#workerLinks.get(worker)?.cut();
    worker.die();
    this.#after(sessionMs, () => {
      this.#members.delete(worker.name);
      for (const { term, isAlive } of this.#masters) if (isAlive) term?.loseWorker(worker.name);
    });
    this.#after(50 + this.#below(500), () => this.#startWorker());
  }

  #openDriver(name: string, emitter = new EventEmitter<JobEvents>()): Driver {
    const driver: Driver = {
      name,
      connection: createMasterConnection({
        program: createDriverProgram("simulation", {}),
        driver: name,
        emitter,
        masterWaitMs: 20_000,
        clock: this.#time,
      }),
      until: new AbortController(),
      pair: undefined,
      backAtMs: 0,
    };
    this.#connectDriver(driver);
    return driver;
  }

  #startDriver(): void {
    const driver = this.#openDriver(`d${this.#drivers.length + 1}`);
    const { name } = driver;
    this.#drivers.push(driver);
    for (let count = 1 + this.#below(2); count > 0; count -= 1) {
      const job = `${name}-${count}`;
      this.#openJobs += 1;
      this.#after(this.#below(800), () => void this.#runJobs(driver, job));
    }
    if (this.#below(2) > 0) return;
    this.#openJobs += 1;
    this.#after(this.#below(800), () => void this.#runDetached(driver, `${name}-detached`));
  }

  /**
   * Runs a job that outlives its driver. The driver may die after it has the job's name. Another driver gets the
   * result.
   */
  async #runDetached(other: Driver, name: string): Promise<void> {
    const owner = this.#openDriver(name);
    const graph = this.#vary(randomJob(this.#prng, name));
    if (this.#below(2) === 0) this.#after(this.#below(100), () => owner.pair?.cut());
    try {
      const { job } = await owner.connection.detach(captured(graph), {});
      if (this.#below(3) > 0) {
        this.#tell(`${owner.name} dies`);
        owner.until.abort();
        owner.pair?.cut();
      }
      const canceler = new AbortController();
      if (this.#below(3) === 0) {
        this.#after(this.#below(500), () => canceler.abort());
        await other.connection.attach(job, canceler.signal).catch(() => undefined);
      }
      await this.#checkResult(graph, [], () => other.connection.attach(job, new AbortController().signal));
      this.#jobs.succeeded += 1;
    } catch (thrown) {
      if (!this.#mayFail(thrown, false)) this.#problem ??= thrown;
      this.#jobs.failed += 1;
    }
    this.#openJobs -= 1;
    await this.#closeDriver(owner);
  }

  async #closeDriver(driver: Driver): Promise<void> {
    await driver.connection.close();
    driver.until.abort();
    this.#after(100, () => driver.pair?.cut());
  }

  /** Runs a job whose driver closes before its end. */
  async #runUntilClose(name: string): Promise<void> {
    const driver = this.#openDriver(name);
    const job = keeping(randomJob(this.#prng, name), { keepAs: `${name} kept` });
    this.#after(this.#below(500), () => void this.#closeDriver(driver));
    this.#openJobs += 1;
    try {
      await this.#checkResult(job, [], () => driver.connection.run(captured(job), new AbortController().signal));
    } catch (thrown) {
      const isClosed = thrown instanceof RuntimeError && thrown.code === "executor-closed";
      if (!isClosed && !this.#mayFail(thrown, false)) this.#problem ??= thrown;
    }
    // If the master misses the close, the job ends with the lease.
    this.#after(leaseMs, () => (this.#openJobs -= 1));
  }

  #connectDriver(driver: Driver): void {
    if (driver.until.signal.aborted) return;
    if (this.#time.monotonicMs() < driver.backAtMs) {
      return this.#after(driver.backAtMs - this.#time.monotonicMs(), () => this.#connectDriver(driver));
    }
    const dialed = this.#dial({ role: "driver", who: driver.name }, (judge) => judge.ofDriver());
    if (dialed === undefined) return this.#after(30, () => this.#connectDriver(driver));
    [driver.pair] = dialed;
    this.#tell(`${driver.name} dials`);
    void driver.connection.serve(driver.pair.dialer, driver.until.signal).then(() => {
      this.#tell(`${driver.name} is cut off`);
      this.#after(this.#delayMs() + 10, () => this.#connectDriver(driver));
    });
  }

  /** Runs one job, or two of which the second reads the kept output of the first. */
  async #runJobs(driver: Driver, name: string): Promise<void> {
    const job = randomJob(this.#prng, name);
    if (this.#below(3) > 0) return void (await this.#runJob(driver, this.#vary(job), []));
    this.#openJobs += 1;
    const key = `${name} kept`;
    const hasSucceeded = await this.#runJob(driver, keeping(job, { keepAs: key }), []);
    const [kept = []] = expectedOutputs(job);
    if (hasSucceeded) await this.#runJob(driver, this.#vary(readingJob(this.#prng, `${name}+`, key)), kept);
    else this.#openJobs -= 1;
    if (this.#below(2) === 0) driver.connection.release(key);
  }

  async #runCache(): Promise<void> {
    const events = new EventEmitter<JobEvents>();
    const driver = this.#openDriver("cache", events);
    this.#drivers.push(driver);
    const world: CacheWorld = {
      prng: this.#prng,
      events,
      run: (job, kept) => {
        this.#openJobs += 1;
        return this.#runJob(driver, job, kept);
      },
      kill: (name) => {
        const worker = this.#workers.get(name);
        this.#count("workerKilled");
        if (worker !== undefined) this.#killWorker(worker);
        return new Promise((resolve) => this.#after(this.#below(2 * graceMs), resolve));
      },
      isIntact: (name) => {
        const { workerCut, workerLeft, masterDeposed, driverAway } = this.faults;
        return this.#workers.get(name)?.isAlive === true && workerCut + workerLeft + masterDeposed + driverAway === 0;
      },
    };
    this.#openJobs += 1;
    await loseWorkerOfCache(world, "cache").catch((thrown: unknown) => (this.#problem ??= thrown));
    this.#openJobs -= 1;
  }

  async #runJob(driver: Driver, job: JobGraph, kept: Outputs): Promise<boolean> {
    const canceler = new AbortController();
    let isCanceled = false;
    if (this.#below(12) === 0) {
      this.#after(this.#below(1_500), () => {
        isCanceled = true;
        this.faults.jobCanceled += 1;
        canceler.abort();
      });
    }
    let hasSucceeded = false;
    try {
      await this.#checkResult(job, kept, () => driver.connection.run(captured(job), canceler.signal));
      hasSucceeded = true;
      this.#jobs.succeeded += 1;
    } catch (thrown) {
      if (!this.#mayFail(thrown, isCanceled)) this.#problem ??= thrown;
      this.#jobs.failed += 1;
    }
    this.#openJobs -= 1;
    return hasSucceeded;
  }

  async #checkResult(job: JobGraph, kept: Outputs, run: () => Promise<JobResult>): Promise<void> {
    const { partitions, notes } = await run();
    const values = partitions.map((rows) => (rows[0] as readonly string[])[0]);
    const expected = (expectedOutputs(job, kept, notes).at(-1) ?? []).flatMap(([first]) => first ?? []);
    if (JSON.stringify(values) === JSON.stringify(expected)) return;
    throw new Violation(`${job.name} gave ${JSON.stringify(values)} and not ${JSON.stringify(expected)}`);
  }

  /**
   * A job may fail if it was canceled, if its driver was away for too long, or after four attempts that lost their
   * worker.
   */
  #mayFail(thrown: unknown, isCanceled: boolean): boolean {
    if (!(thrown instanceof RuntimeError)) return false;
    const { workerKilled, workerCut, workerLeft, taskBroken, masterKilled, masterDeposed, driverAway } = this.faults;
    if (thrown.code === "canceled") return isCanceled || driverAway > 0;
    // A broken link can cost two attempts: the running task, and a task that was sent over a slow link that is also
    // abandoned.
    const links = 2 * (workerCut + workerLeft);
    const closes = this.faults.workerDrained + this.faults.masterClosed;
    const losses = closes + workerKilled + links + taskBroken + masterKilled + masterDeposed;
    // Kept output cannot be computed again, so the driver learns that it is lost.
    if (thrown.code === "kept-lost") return losses + driverAway > 0;
    return (thrown.code === "worker-lost" || thrown.code === "block-lost") && losses >= 4;
  }

  #anyWorker(): SimWorker | undefined {
    const alive = [...this.#workers.values()].filter((worker) => worker.isAlive);
    return alive[this.#below(Math.max(1, alive.length))];
  }

  /** Causes an event of normal operation. */
  #strain(): void {
    const worker = this.#anyWorker();
    const master = this.#leader;
    switch (this.#below(4)) {
      case 0:
        if (worker === undefined) return;
        this.#count("workerPaused");
        worker.setPaused(true);
        return this.#after(this.#below(1_000), () => worker.setPaused(false));
      case 1:
        if (worker === undefined) return;
        this.#count("workerDrained");
        worker.drain();
        return this.#after(this.#below(1_000), () => this.#killWorker(worker, { closes: true }));
      case 2:
        if (master?.term === undefined) return;
        this.#count("masterClosed");
        this.#leader = undefined;
        this.#stepDown(master);
        return this.#after(this.#delayMs(), () => this.#elect());
      default:
        this.#count("driverClosed");
        void this.#runUntilClose(`closing${this.faults.driverClosed}`);
    }
  }

  #doHarm(): void {
    const worker = this.#anyWorker();
    const driver = this.#drivers[this.#below(this.#drivers.length)];
    const master = this.#leader;
    switch (this.#below(8)) {
      case 0:
        if (worker === undefined) return;
        this.#count("workerKilled");
        return this.#killWorker(worker);
      case 1:
        if (worker === undefined) return;
        this.#count("workerCut");
        return this.#workerLinks.get(worker)?.cut();
      case 2:
        if (master?.term === undefined) return;
        this.#count("masterKilled");
        return this.#killMaster(master);
      case 3:
        if (master?.term === undefined) return;
        this.#count("masterDeposed");
        return this.#deposeMaster(master);
      case 4:
        this.#count("driverCut");
        return driver?.pair?.cut();
      case 5:
        if (worker === undefined) return;
        this.#count("workerLeft");
        return this.#leaveTwice(() => this.#workerLinks.get(worker)?.dialer.destroy());
      case 6:
        this.#count("driverLeft");
        return this.#leaveTwice(() => driver?.pair?.dialer.destroy());
      default:
        if (driver === undefined || this.#below(3) > 0) return;
        this.#count("driverAway");
        driver.backAtMs = this.#time.monotonicMs() + leaseMs + this.#below(200);
        driver.pair?.cut();
    }
  }

  /**
   * Frames in flight still arrive after the dialer has left a link. The next link is abandoned as soon as it exists.
   */
  #leaveTwice(leave: () => void): void {
    leave();
    this.#after(20 + this.#below(40), leave);
  }

  #count(fault: keyof FaultCounts): void {
    this.faults[fault] += 1;
    this.#tell(`fault: ${fault}`);
  }

  /** Kills the process of a master. It sends nothing more, and its last write may or may not have arrived. */
  #killMaster(master: Master): void {
    master.isAlive = false;
    this.#leader = undefined;
    master.log.crash(() => this.#below(2) === 0);
    for (const pair of master.links) pair.cut();
    master.over.abort();
    void master.term?.close();
    this.#after(sessionMs + this.#below(200), () => this.#elect());
  }

  /** Another master leads, and this one has not noticed yet. */
  #deposeMaster(master: Master): void {
    this.#elect();
    this.#after(this.#below(500), () => this.#stepDown(master));
  }

  #stepDown(master: Master): void {
    if (!master.isAlive) return;
    this.#tell(`${master.name} steps down`);
    master.isAlive = false;
    master.over.abort();
    this.#after(0, () => void master.term?.close());
  }

  #tell(line: string): void {
    this.#trace?.(`${this.#time.monotonicMs()} ${line}`);
  }

  #tellFrame(way: string, bytes: Uint8Array): void {
    if (this.#trace === undefined) return;
    const frame = decodeFrame(bytes);
    if (frame.kind !== "message") return this.#tell(`${way}: chunk`);
    const { kind, ...rest } = frame.message;
    if (kind === "event" || kind === "submit") return;
    const text = JSON.stringify(rest, (key, value: unknown) => (value instanceof Uint8Array ? "…" : value));
    this.#tell(`${way}: ${kind} ${text.slice(0, 200)}`);
  }

  #checkOpen(): MasterReport {
    const report = this.#leader?.term?.report();
    if (report === undefined) throw new Violation("nobody leads in the end");
    const open = report.jobs.filter((job) => job.endedAtMs === undefined);
    if (open.length > 0) throw new Violation(`the log has ${open.map(({ job }) => job).join(", ")} open in the end`);
    for (const { job, end } of this.#leader?.log.state.jobs.values() ?? []) {
      const shown = report.jobs.find((one) => one.job === job)?.state;
      if (shown !== end?.outcome)
        throw new Violation(`${job} is ${end?.outcome} in the log, and ${shown} in the report`);
    }
    return report;
  }

  #checkRest(): void {
    const report = this.#checkOpen();
    this.#checkBlobs();
    const kept = [...(this.#leader?.log.state.kept.keys() ?? [])];
    if (kept.length > 0) throw new Violation(`the log has ${kept.join(", ")} kept in the end`);
    for (const { worker, busySlotCount } of report.workers) {
      if (busySlotCount > 0) throw new Violation(`${busySlotCount} slots of ${worker} are taken in the end`);
    }
    const present = new Set(report.workers.filter(({ isUp }) => isUp).map(({ worker }) => worker));
    for (const { name, isAlive } of this.#workers.values()) {
      if (isAlive && !present.has(name))
        throw new Violation(`${name} is there, and no worker of the master's, in the end`);
    }
    for (const { name, isAlive, held, running } of this.#workers.values()) {
      if (!isAlive || held.size + running.size === 0) continue;
      throw new Violation(`${name} is left with ${[...held.keys(), ...running.keys()].join(", ")}`);
    }
  }

  /** Checks that only the results of detached jobs are stored. */
  #checkBlobs(): void {
    const jobs = [...(this.#leader?.log.state.jobs.values() ?? [])];
    const named = new Set(jobs.flatMap(({ end }) => end?.result?.name ?? []));
    const gone = [...named].filter((name) => !this.#store.blobs.has(name));
    if (gone.length > 0) throw new Violation(`results are gone in the end: ${gone.join(", ")}`);
    // The next term removes late writes of a deposed master.
    if (this.faults.masterDeposed > 0) return;
    const left = [...this.#store.blobs.keys()].filter((name) => !named.has(name));
    if (left.length > 0) throw new Violation(`nobody wants ${left.join(", ")} in the end`);
  }
}

/** Captures a job without closures, because simulated workers compute the results themselves. */
function captured(graph: JobGraph): CapturedJob {
  return { graph, code: graph.stages.map(() => ({ closures: new Uint8Array(), broadcasts: [], bundle: undefined })) };
}
