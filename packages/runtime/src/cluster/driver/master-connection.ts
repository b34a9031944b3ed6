import type { EventEmitter } from "eventemitter3";
import type { Link } from "@tutti/link";
import type { CallLane } from "../../calls/call-lane.ts";
import type { SentFunction } from "../../calls/function-table.ts";
import { processClock, type Clock } from "../../clock.ts";
import type { JobEvents } from "../../core/job-events.ts";
import type { StreamReport } from "../../core/stream-report.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { reportWarning } from "../../shipping/state/sealed-digest.ts";
import { createAnnouncer } from "../wire/announcer.ts";
import { openChannel, type Channel } from "../wire/channel.ts";
import type { FromDriver, NameAnswer, NameQuestion, ToDriver } from "../wire/driver-messages.ts";
import type { WorkerAnswer } from "../wire/messages.ts";
import { createMasterCalls } from "./master-calls.ts";
import type { CallNote } from "../../calls/call-notes.ts";
import { noteReceiver } from "../../calls/received-answers.ts";
import { createDriverJobs, type DriverJobs, type JobRequests } from "./driver-jobs.ts";
import { DriverReports } from "./driver-reports.ts";
import type { DriverProgram } from "../wire/driver-program.ts";

/** The driver's connection to the elected master. It outlives single links and masters. */
export interface MasterConnection extends JobRequests {
  readonly calls: CallLane<SentFunction>;
  slotCount(): number;
  untilSlots(count: number): Promise<void>;
  /** Serves a new link until it is down. All open requests are sent again. */
  serve(link: Link, until: AbortSignal): Promise<void>;
  release(key: string): void;
  /** Reads or changes the receipts of a detached program. */
  useName(question: NameQuestion): Promise<NameAnswer>;
  /** Tells the master about a stream. The next master gets the last report of each running stream, too. */
  reportStream(report: StreamReport): void;
  /** Tells the master that the driver leaves. Its running jobs end. */
  close(): Promise<void>;
}

export interface MasterConnectionOptions {
  /** The name of the driver. */
  readonly driver: string;
  readonly program: DriverProgram;
  readonly emitter: EventEmitter<JobEvents>;
  /** How long requests wait for a master. */
  readonly masterWaitMs: number;
  /** Returns why there is no link to a master, for the error at a timeout. */
  readonly explain?: () => string;
  /** For simulators. Default: {@link processClock}. */
  readonly clock?: Clock;
}

export function createMasterConnection(options: MasterConnectionOptions): MasterConnection {
  return new ReconnectingDriver(options);
}

class ReconnectingDriver implements MasterConnection {
  readonly calls: CallLane<SentFunction>;
  readonly run: JobRequests["run"];
  readonly detach: JobRequests["detach"];
  readonly attach: JobRequests["attach"];
  readonly #options: MasterConnectionOptions;
  readonly #clock: Clock;
  readonly #explain: () => string;
  readonly #announcer = createAnnouncer((part) => this.#send(part));
  readonly #jobs: DriverJobs;
  readonly #batches = new Map<
    string,
    PromiseWithResolvers<WorkerAnswer> & { readonly onNote: (note: CallNote) => void }
  >();
  readonly #nameQuestions = new Map<string, PromiseWithResolvers<NameAnswer> & { readonly message: FromDriver }>();
  #questionCount = 0;
  readonly #slotWaiters = new Set<() => void>();
  /** Released keys that no master knows about yet. */
  readonly #unreleased = new Set<string>();
  readonly #reports: DriverReports;
  /** Settles when there is a link to a master. */
  #linked = Promise.withResolvers<void>();
  #channel: Channel | undefined;
  #welcomed = false;
  #slots = 0;
  #linkCount = 0;
  #isClosed = false;
  #stopWaiting: (() => void) | undefined;

  /** Number of the used packages that the current master knows. */
  #sentPackageCount = 0;

  constructor(options: MasterConnectionOptions) {
    const { driver, emitter, program, clock = processClock } = options;
    this.#options = options;
    this.#clock = clock;
    this.#reports = new DriverReports(emitter);
    this.#explain = options.explain ?? (() => "check that a master is running");
    const shared = { driver, announcer: this.#announcer, send: (message: FromDriver): void => this.#send(message) };
    this.#jobs = createDriverJobs({
      ...shared,
      emitter,
      clock,
      checkOpen: (what) => this.#admit(what),
      isLinked: () => this.#welcomed,
    });
    const { requests } = this.#jobs;
    this.run = (job, interrupt, onJobId) => requests.run(job, interrupt, onJobId);
    this.detach = (job, how) => requests.detach(job, how);
    this.attach = (job, interrupt, onJobId) => requests.attach(job, interrupt, onJobId);
    this.calls = createMasterCalls({
      ...shared,
      program,
      slotCount: () => this.#slots,
      ask: async (start, prepare) => {
        this.#admit("a call");
        const asked = Promise.withResolvers<WorkerAnswer>();
        while (!this.#welcomed) await this.#linked.promise;
        this.#send(prepare());
        this.#batches.set(start.id, { ...asked, onNote: noteReceiver(start) });
        return await asked.promise;
      },
    });
    this.#startWaiting();
  }

  slotCount(): number {
    return this.#slots;
  }

  untilSlots(count: number): Promise<void> {
    const asked = Promise.withResolvers<void>();
    const cancel = this.#clock.after(this.#options.masterWaitMs, () => {
      const why = this.#welcomed ? `the master has ${this.#slots}, so check that workers are running` : this.#explain();
      const what = `timed out after ${this.#options.masterWaitMs} ms waiting for ${count} slots; ${why}`;
      asked.reject(new RuntimeError("timeout", what));
    });
    const check = (): void => {
      if (this.#slots < count) return;
      cancel();
      this.#slotWaiters.delete(check);
      asked.resolve();
    };
    this.#slotWaiters.add(check);
    check();
    return asked.promise;
  }

  async serve(link: Link, until: AbortSignal): Promise<void> {
    const down = Promise.withResolvers<void>();
    const own = openChannel({
      link,
      directory: undefined,
      onMessage: (message) => {
        const told = message as ToDriver;
        this.#handle(told);
        if (told.kind === "welcome") this.#welcome(told.isWatched);
      },
      onDown: () => down.resolve(),
    });
    this.#channel = own;
    this.#announcer.reset(new Set(), false);
    this.#linkCount += 1;
    own.send({
      kind: "hello",
      driver: this.#options.driver,
      linkNumber: this.#linkCount,
      openRequests: this.#jobs.openRequests(),
    });
    const onEnd = (): void => link.close();
    until.addEventListener("abort", onEnd, { once: true });
    if (until.aborted) onEnd();
    await down.promise;
    until.removeEventListener("abort", onEnd);
    this.#channel = undefined;
    this.#welcomed = false;
    this.#reports.disconnect();
    this.#startWaiting();
    // Jobs are requested again. Calls are not, because another master does not know them.
    const lost = new RuntimeError("worker-lost", "the link to the master was lost while calls were in flight");
    for (const one of this.#batches.values()) one.reject(lost);
    this.#batches.clear();
  }

  release(key: string): void {
    if (this.#welcomed) this.#send({ kind: "release", key });
    else this.#unreleased.add(key);
  }

  async useName(question: NameQuestion): Promise<NameAnswer> {
    this.#admit(`the program ${question.name}`);
    const id = String((this.#questionCount += 1));
    const asked = { ...Promise.withResolvers<NameAnswer>(), message: { kind: "useName", id, ...question } as const };
    this.#nameQuestions.set(id, asked);
    if (this.#welcomed) this.#send(asked.message);
    return await asked.promise.finally(() => this.#nameQuestions.delete(id));
  }

  reportStream(report: StreamReport): void {
    this.#reports.reportStream(report);
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stopWaiting?.();
    this.#reports.close();
    this.#send({ kind: "bye" });
    this.#announcer.close();
    this.#failAll(new RuntimeError("executor-closed", "the executor was closed"));
  }

  #send(message: FromDriver): void {
    const packages = this.#options.program.packages.versions;
    if (this.#welcomed && this.#sentPackageCount < packages.length) {
      this.#channel?.send({ kind: "packages", packages });
      this.#sentPackageCount = packages.length;
    }
    this.#channel?.send(message);
  }

  /** Called for each new request. After an earlier wait for a master has failed, it starts a new one. */
  #admit(what: string): void {
    if (this.#isClosed) throw new RuntimeError("executor-closed", `cannot run ${what}: the executor is closed`);
    if (this.#stopWaiting === undefined && !this.#welcomed) this.#startWaiting();
  }

  #failAll(error: RuntimeError): void {
    this.#jobs.failAll(error);
    for (const one of this.#nameQuestions.values()) one.reject(error);
    for (const one of this.#batches.values()) one.reject(error);
    this.#batches.clear();
    this.#linked.promise.catch(() => undefined);
    this.#linked.reject(error);
    this.#linked = Promise.withResolvers();
  }

  #startWaiting(): void {
    this.#stopWaiting?.();
    if (this.#isClosed) return;
    this.#stopWaiting = this.#clock.after(this.#options.masterWaitMs, () => {
      const what = `no master of the cluster could be reached for ${this.#options.masterWaitMs} ms; ${this.#explain()}`;
      this.#stopWaiting = undefined;
      this.#failAll(new RuntimeError("no-master", what));
    });
  }

  #handle(message: ToDriver): void {
    switch (message.kind) {
      case "welcome":
      case "slots":
        this.#slots = message.slotCount;
        for (const check of [...this.#slotWaiters]) check();
        break;
      case "event":
      case "result":
      case "jobEnded":
      case "detached":
        this.#jobs.handle(message);
        break;
      case "nameUsed":
        this.#nameQuestions.get(message.id)?.resolve(message.answer);
        break;
      case "warning":
        reportWarning(message, this.#options.program.logger);
        break;
      case "note":
        this.#batches.get(message.id)?.onNote(message.note);
        break;
      case "called":
      case "failed":
        this.#batches.get(message.id)?.resolve(message);
        this.#batches.delete(message.id);
        break;
      case "done":
      case "answer":
        break;
      default:
        message satisfies never;
    }
  }

  #welcome(isWatched: boolean): void {
    this.#welcomed = true;
    this.#sentPackageCount = 0;
    this.#stopWaiting?.();
    this.#jobs.askAgain();
    for (const { message } of this.#nameQuestions.values()) this.#send(message);
    for (const key of this.#unreleased) this.#send({ kind: "release", key });
    this.#unreleased.clear();
    this.#reports.connect(this.#channel, isWatched);
    this.#linked.resolve();
    this.#linked = Promise.withResolvers();
  }
}
