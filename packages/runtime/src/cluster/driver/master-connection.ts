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
import type { FromDriver, ToDriver } from "../wire/driver-messages.ts";
import type { WorkerAnswer } from "../wire/messages.ts";
import { createMasterCalls } from "./master-calls.ts";
import type { CallNote } from "../../calls/call-notes.ts";
import { noteReceiver } from "../../calls/received-answers.ts";
import { createDriverJobs, type JobRequests } from "./driver-jobs.ts";
import type { DriverProgram } from "../wire/driver-program.ts";

/** The driver's connection to the elected master. It outlives single links and masters. */
export interface MasterConnection extends JobRequests {
  readonly calls: CallLane<SentFunction>;
  slotCount(): number;
  untilSlots(count: number): Promise<void>;
  /** Serves a new link until it is down. All open requests are sent again. */
  serve(link: Link, until: AbortSignal): Promise<void>;
  release(key: string): void;
  /** Tells the master about a query on a stream. Reports without a master are dropped, because the next one replaces them. */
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
  const { driver, emitter, masterWaitMs, clock = processClock } = options;
  const { explain = () => "check that a master is running" } = options;
  const batches = new Map<string, PromiseWithResolvers<WorkerAnswer> & { readonly onNote: (note: CallNote) => void }>();
  const slotWaiters = new Set<() => void>();
  /** Released keys that no master knows about yet. */
  const unreleased = new Set<string>();
  /** Settles when there is a link to a master. */
  let linked = Promise.withResolvers<void>();
  let channel: Channel | undefined;
  let welcomed = false;
  let slots = 0;
  let linkCount = 0;
  let isClosed = false;
  let stopWaiting: (() => void) | undefined;

  /** Number of the used packages that the current master knows. */
  let sentPackageCount = 0;

  const send = (message: FromDriver): void => {
    const packages = options.program.packages.versions;
    if (welcomed && sentPackageCount < packages.length) {
      channel?.send({ kind: "packages", packages });
      sentPackageCount = packages.length;
    }
    channel?.send(message);
  };
  const checkOpen = (what: string): void => {
    if (isClosed) throw new RuntimeError("executor-closed", `cannot run ${what}: the executor is closed`);
  };
  const announcer = createAnnouncer((part) => send(part));
  const jobs = createDriverJobs({ driver, emitter, clock, announcer, send, checkOpen, isLinked: () => welcomed });

  const failAll = (error: RuntimeError): void => {
    jobs.failAll(error);
    for (const one of batches.values()) one.reject(error);
    batches.clear();
    linked.promise.catch(() => undefined);
    linked.reject(error);
    linked = Promise.withResolvers();
  };

  const startWaiting = (): void => {
    stopWaiting?.();
    if (isClosed) return;
    stopWaiting = clock.after(masterWaitMs, () => {
      const what = `no master of the cluster could be reached for ${masterWaitMs} ms; ${explain()}`;
      failAll(new RuntimeError("no-master", what));
    });
  };

  const handle = (message: ToDriver): void => {
    switch (message.kind) {
      case "welcome":
      case "slots":
        slots = message.slotCount;
        for (const check of [...slotWaiters]) check();
        break;
      case "event":
      case "result":
      case "jobEnded":
      case "detached":
        jobs.handle(message);
        break;
      case "warning":
        reportWarning(message, options.program.logger);
        break;
      case "note":
        batches.get(message.id)?.onNote(message.note);
        break;
      case "called":
      case "failed":
        batches.get(message.id)?.resolve(message);
        batches.delete(message.id);
        break;
      case "done":
      case "answer":
        break;
      default:
        message satisfies never;
    }
  };

  const calls = createMasterCalls({
    program: options.program,
    driver,
    announcer,
    slotCount: () => slots,
    send: (message) => send(message),
    async ask(start, prepare) {
      if (isClosed) throw new RuntimeError("executor-closed", "the executor is closed");
      const asked = Promise.withResolvers<WorkerAnswer>();
      while (!welcomed) await linked.promise;
      send(prepare());
      batches.set(start.id, { ...asked, onNote: noteReceiver(start) });
      return await asked.promise;
    },
  });

  const welcome = (): void => {
    welcomed = true;
    sentPackageCount = 0;
    stopWaiting?.();
    jobs.askAgain();
    for (const key of unreleased) send({ kind: "release", key });
    unreleased.clear();
    linked.resolve();
    linked = Promise.withResolvers();
  };

  startWaiting();
  return {
    calls,
    slotCount: () => slots,
    untilSlots(count) {
      const asked = Promise.withResolvers<void>();
      const cancel = clock.after(masterWaitMs, () => {
        const why = welcomed ? `the master has ${slots}, so check that workers are running` : explain();
        const what = `timed out after ${masterWaitMs} ms waiting for ${count} slots; ${why}`;
        asked.reject(new RuntimeError("timeout", what));
      });
      const check = (): void => {
        if (slots < count) return;
        cancel();
        slotWaiters.delete(check);
        asked.resolve();
      };
      slotWaiters.add(check);
      check();
      return asked.promise;
    },
    async serve(link, until) {
      const down = Promise.withResolvers<void>();
      const own = openChannel({
        link,
        directory: undefined,
        onMessage(message) {
          const told = message as ToDriver;
          handle(told);
          if (told.kind === "welcome") welcome();
        },
        onDown: () => down.resolve(),
      });
      channel = own;
      announcer.reset(new Set(), false);
      linkCount += 1;
      own.send({ kind: "hello", driver, linkNumber: linkCount, openRequests: jobs.openRequests() });
      const onEnd = (): void => link.close();
      until.addEventListener("abort", onEnd, { once: true });
      if (until.aborted) onEnd();
      await down.promise;
      until.removeEventListener("abort", onEnd);
      channel = undefined;
      welcomed = false;
      startWaiting();
      // Jobs are requested again. Calls are not, because another master does not know them.
      const lost = new RuntimeError("worker-lost", "the link to the master was lost while calls were in flight");
      for (const one of batches.values()) one.reject(lost);
      batches.clear();
    },
    ...jobs.requests,
    release(key) {
      if (welcomed) send({ kind: "release", key });
      else unreleased.add(key);
    },
    reportStream(report) {
      if (welcomed) send({ kind: "stream", report });
    },
    async close() {
      if (isClosed) return;
      isClosed = true;
      stopWaiting?.();
      send({ kind: "bye" });
      announcer.close();
      failAll(new RuntimeError("executor-closed", "the executor was closed"));
    },
  };
}
