import type { EventEmitter } from "eventemitter3";
import type { Link } from "@tutti/link";
import type { BatchStart, CallLane } from "../../calls/call-lane.ts";
import type { SentFunction } from "../../calls/function-table.ts";
import { processClock, type Clock } from "../../clock.ts";
import type { JobEvents } from "../../core/job-events.ts";
import type { StreamReport } from "../../core/stream-report.ts";
import type { JobResult } from "../../executor/executor.ts";
import { reviveError } from "../../executor/portable-error.ts";
import { joined } from "../../executor/run-job.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { decodeRows } from "../../codec/rows-codec.ts";
import { createAnnouncer } from "../wire/announcer.ts";
import type { CapturedJob } from "../wire/captured-job.ts";
import { openChannel, type Channel } from "../wire/channel.ts";
import type { DriverEvent, FromDriver, JobEnd, SentJob, ToDriver } from "../wire/driver-messages.ts";
import type { WorkerAnswer } from "../wire/messages.ts";
import { createMasterCalls } from "./master-calls.ts";

/** How long a canceled job may take to end on the cluster. */
const cancelGraceMs = 5_000;

/** The driver's connection to the elected master. It outlives single links and masters. */
export interface MasterConnection {
  readonly calls: CallLane<SentFunction>;
  slotCount(): number;
  untilSlots(count: number): Promise<void>;
  /** Serves a new link until it is down. All open requests are sent again. */
  serve(link: Link, until: AbortSignal): Promise<void>;
  /** Runs a job. Aborting cancels it on the cluster first. */
  run(job: CapturedJob, interrupt: AbortSignal): Promise<JobResult>;
  /** Starts a detached job. Resolves to its name once the master has logged it. */
  detach(job: CapturedJob, options: DetachOptions): Promise<string>;
  /** Waits for the result of a detached job. Aborting ends only the waiting. */
  attach(job: string, interrupt: AbortSignal): Promise<JobResult>;
  release(key: string): void;
  /** Tells the master about a query on a stream. Reports without a master are dropped, because the next one replaces them. */
  reportStream(report: StreamReport): void;
  /** Tells the master that the driver leaves. Its running jobs end. */
  close(): Promise<void>;
}

export interface DetachOptions {
  /** A name for the request. A job that was started under it before is the same job. Default: a unique name. */
  readonly request?: string;
  readonly signal?: AbortSignal;
}

interface OpenJob {
  readonly id: number;
  readonly name: string;
  readonly done: PromiseWithResolvers<JobResult>;
  readonly parts: Map<number, readonly Uint8Array[]>;
  /** Sends the request. Called again for each link. */
  readonly ask: () => void;
  isCanceled: boolean;
}

interface Detaching {
  readonly job: CapturedJob;
  readonly named: PromiseWithResolvers<string>;
}

export interface MasterConnectionOptions {
  /** The name of the driver. */
  readonly driver: string;
  readonly emitter: EventEmitter<JobEvents>;
  /** How long requests wait for a master. */
  readonly masterWaitMs: number;
  /** For simulators. Default: {@link processClock}. */
  readonly clock?: Clock;
}

export function createMasterConnection(options: MasterConnectionOptions): MasterConnection {
  const { driver, emitter, masterWaitMs, clock = processClock } = options;
  const jobs = new Map<string, OpenJob>();
  const detaching = new Map<string, Detaching>();
  const batches = new Map<string, PromiseWithResolvers<WorkerAnswer> & Pick<BatchStart, "onNote">>();
  const slotWaiters = new Set<() => void>();
  /** Released keys that no master knows about yet. */
  const unreleased = new Set<string>();
  /** Settles when there is a link to a master. */
  let linked = Promise.withResolvers<void>();
  let channel: Channel | undefined;
  let welcomed = false;
  let slots = 0;
  let idCount = 0;
  let linkCount = 0;
  let isClosed = false;
  let stopWaiting: (() => void) | undefined;

  const send = (message: FromDriver): void => channel?.send(message);
  const checkOpen = (what: string): void => {
    if (isClosed) throw new RuntimeError("executor-closed", `cannot run ${what}: the executor is closed`);
  };
  const announcer = createAnnouncer((part) => send(part));

  const failAll = (error: RuntimeError): void => {
    for (const one of jobs.values()) one.done.reject(error);
    jobs.clear();
    for (const { named } of detaching.values()) named.reject(error);
    detaching.clear();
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
      failAll(new RuntimeError("no-master", `no master of the cluster could be reached for ${masterWaitMs} ms`));
    });
  };

  /** Sends the broadcasts and bundles of a job, and returns its message. */
  const sentJob = (job: CapturedJob): SentJob => {
    const code = job.code.map(({ closures, broadcasts, bundle }) => {
      for (const broadcast of broadcasts) announcer.share(broadcast);
      announcer.bring(bundle);
      return { closures, broadcastIds: broadcasts.map((one) => one.shipment.id), bundle: bundle?.hash };
    });
    return { graph: job.graph, code };
  };

  const detach = (request: string, { job, named }: Detaching): void => {
    try {
      send({ kind: "detach", request, job: sentJob(job) });
    } catch (thrown) {
      // The job exceeds the size limit of messages, which another link would not change.
      named.reject(thrown);
    }
  };

  /** Follows a job until its end, over any number of links. */
  const follow = async (request: string, open: OpenJob, { interrupt, cancel }: Following): Promise<JobResult> => {
    if (interrupt.aborted) throw interrupt.reason;
    interrupt.addEventListener("abort", cancel, { once: true });
    jobs.set(request, open);
    try {
      if (welcomed) open.ask();
      return await open.done.promise;
    } finally {
      interrupt.removeEventListener("abort", cancel);
      jobs.delete(request);
    }
  };

  const finish = (request: string, end: JobEnd): void => {
    const open = jobs.get(request);
    jobs.delete(request);
    send({ kind: "received", request });
    if (open === undefined) return;
    // The caller gets the cancellation, even if the job ended first.
    if (open.isCanceled) return open.done.reject(canceledError(open));
    if (end.kind === "failed") return open.done.reject(reviveError(end.error));
    const { partitionCount, notes, kept, stages } = end;
    const partitions = Array.from({ length: partitionCount }, (_, index) =>
      joined((open.parts.get(index) ?? []).map((block) => decodeRows(block))),
    );
    open.done.resolve({ partitions, notes, kept, stages });
  };

  const tellEvent = ({ name, told }: DriverEvent, request: string | undefined): void => {
    const open = request === undefined ? undefined : jobs.get(request);
    if (request !== undefined && open === undefined) return;
    // The event has the monotonic time of another process, so it gets the local one.
    const event = { ...told, atMs: clock.monotonicMs(), ...(open === undefined ? {} : { jobId: open.id }) };
    emitter.emit(name, event as never);
  };

  const handle = (message: ToDriver): void => {
    switch (message.kind) {
      case "welcome":
      case "slots":
        slots = message.slotCount;
        for (const check of [...slotWaiters]) check();
        break;
      case "event":
        tellEvent(message.event, message.request);
        break;
      case "result":
        jobs.get(message.request)?.parts.set(message.partition, message.blocks);
        break;
      case "jobEnded":
        finish(message.request, message.end);
        break;
      case "detached":
        if ("job" in message) detaching.get(message.request)?.named.resolve(message.job);
        else detaching.get(message.request)?.named.reject(reviveError(message.error));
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
    driver,
    announcer,
    slotCount: () => slots,
    cancel: (id) => send({ kind: "cancel", ids: [id] }),
    async ask({ id, onNote }, prepare) {
      if (isClosed) throw new RuntimeError("executor-closed", "the executor is closed");
      const asked = Promise.withResolvers<WorkerAnswer>();
      while (!welcomed) await linked.promise;
      send(prepare());
      batches.set(id, { ...asked, onNote });
      return await asked.promise;
    },
  });

  const welcome = (): void => {
    welcomed = true;
    stopWaiting?.();
    for (const { ask } of jobs.values()) ask();
    for (const [request, one] of detaching) detach(request, one);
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
      const what = `timed out after ${masterWaitMs} ms waiting for ${count} slots; check that a master and workers are running`;
      const cancel = clock.after(masterWaitMs, () => asked.reject(new RuntimeError("timeout", what)));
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
      own.send({ kind: "hello", driver, linkNumber: linkCount, openRequests: [...jobs.keys()] });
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
    async run(job, interrupt) {
      const { name } = job.graph;
      checkOpen(name);
      const request = `${driver}/${(idCount += 1)}`;
      const ask = (): void => {
        send({ kind: "submit", request, job: sentJob(job) });
        if (open.isCanceled) send({ kind: "cancelJob", request });
      };
      const open: OpenJob = { ...openJob(idCount, name), ask };
      let stopGrace: (() => void) | undefined;
      const cancel = (): void => {
        open.isCanceled = true;
        send({ kind: "cancelJob", request });
        stopGrace = clock.after(cancelGraceMs, () => open.done.reject(canceledError(open)));
      };
      try {
        return await follow(request, open, { interrupt, cancel });
      } finally {
        stopGrace?.();
      }
    },
    async detach(job, { request = `${driver}/${(idCount += 1)}`, signal }) {
      checkOpen(job.graph.name);
      signal?.throwIfAborted();
      const one: Detaching = { job, named: Promise.withResolvers() };
      const leave = (): void => one.named.reject(signal?.reason);
      signal?.addEventListener("abort", leave, { once: true });
      detaching.set(request, one);
      if (welcomed) detach(request, one);
      try {
        return await one.named.promise;
      } finally {
        signal?.removeEventListener("abort", leave);
        detaching.delete(request);
      }
    },
    async attach(job, interrupt) {
      checkOpen(`the result of ${job}`);
      const request = `${driver}/${(idCount += 1)}`;
      const ask = (): void => send({ kind: "attach", request, job });
      const open: OpenJob = { ...openJob(idCount, job), ask };
      const cancel = (): void => {
        send({ kind: "leaveJob", request });
        open.done.reject(interrupt.reason);
      };
      return await follow(request, open, { interrupt, cancel });
    },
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

interface Following {
  readonly interrupt: AbortSignal;
  readonly cancel: () => void;
}

function openJob(id: number, name: string): Omit<OpenJob, "ask"> {
  return { id, name, done: Promise.withResolvers(), parts: new Map(), isCanceled: false };
}

function canceledError({ name }: OpenJob): RuntimeError {
  return new RuntimeError("canceled", `${name} was canceled`);
}
