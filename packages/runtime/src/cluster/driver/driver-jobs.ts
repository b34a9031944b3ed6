import { AsyncResource } from "node:async_hooks";
import { offAbort, onAbort } from "@tutti/stdx";
import type { EventEmitter } from "eventemitter3";
import type { Clock } from "../../clock.ts";
import { decodeRows } from "../../codec/rows-codec.ts";
import type { JobEvents } from "../../core/job-events.ts";
import type { JobResult, WatchedRunOptions } from "../../jobs/job-result.ts";
import { reviveError } from "../../jobs/portable-error.ts";
import { joined } from "../../jobs/run-job.ts";
import { RuntimeError } from "../../runtime-error.ts";
import type { Announcer } from "../wire/announcer.ts";
import type { CapturedJob } from "../wire/captured-job.ts";
import type { DriverEvent, FromDriver, JobEnd, NamedJob, SentJob, ToDriver } from "../wire/driver-messages.ts";

/** How long a canceled job may take to end on the cluster. */
const cancelGraceMs = 5_000;

export interface JobRequests {
  /** Runs a job. Aborting cancels it on the cluster first. */
  run(job: CapturedJob, interrupt: AbortSignal, onJobId?: WatchedRunOptions["onJobId"]): Promise<JobResult>;
  /** Starts a detached job. Resolves to its name once the master has logged it. */
  detach(job: CapturedJob, options: DetachOptions): Promise<NamedJob>;
  /** Waits for the result of a detached job. Aborting ends only the waiting. */
  attach(job: string, interrupt: AbortSignal, onJobId?: WatchedRunOptions["onJobId"]): Promise<JobResult>;
}

/** The open jobs of a driver. They outlive single links and masters. */
export interface DriverJobs {
  readonly requests: JobRequests;
  openRequests(): readonly string[];
  /** Sends all open requests over a new link. */
  askAgain(): void;
  handle(message: Extract<ToDriver, { kind: "event" | "result" | "jobEnded" | "detached" }>): void;
  failAll(error: RuntimeError): void;
}

export interface DriverJobsParts {
  readonly driver: string;
  readonly emitter: EventEmitter<JobEvents>;
  readonly clock: Clock;
  readonly announcer: Announcer;
  readonly send: (message: FromDriver) => void;
  /** Throws if the executor is closed. */
  readonly checkOpen: (what: string) => void;
  /** True if a master has welcomed the driver over the current link. */
  readonly isLinked: () => boolean;
}

export interface DetachOptions {
  /** A name for the request. A job that was started under it before is the same job. Default: a unique name. */
  readonly request?: string;
  readonly signal?: AbortSignal;
}

interface OpenJob {
  readonly id: number;
  readonly name: string;
  /** Listeners get the job's events in the asynchronous context of its caller, which has the active trace. */
  readonly context: AsyncResource;
  readonly done: PromiseWithResolvers<JobResult>;
  readonly parts: Map<number, readonly Uint8Array[]>;
  /** Sends the request. Called again for each link. */
  readonly ask: () => void;
  isCanceled: boolean;
}

interface Detaching {
  readonly job: CapturedJob;
  readonly named: PromiseWithResolvers<NamedJob>;
}

export function createDriverJobs(parts: DriverJobsParts): DriverJobs {
  const { driver, emitter, clock, announcer, send, checkOpen, isLinked } = parts;
  const jobs = new Map<string, OpenJob>();
  const detaching = new Map<string, Detaching>();
  let idCount = 0;

  /** Sends the broadcasts and bundles of a job, and returns its message. */
  const sentJob = (job: CapturedJob): SentJob => {
    const code = job.code.map(({ closures, broadcasts, bundle, settings }) => {
      for (const broadcast of broadcasts) announcer.share(broadcast);
      announcer.bring(bundle);
      return { closures, broadcastIds: broadcasts.map((one) => one.shipment.id), bundle: bundle?.hash, settings };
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
    onAbort(interrupt, cancel);
    jobs.set(request, open);
    try {
      if (isLinked()) open.ask();
      return await open.done.promise;
    } finally {
      offAbort(interrupt, cancel);
      jobs.delete(request);
    }
  };

  const finish = (request: string, end: JobEnd): void => {
    const open = jobs.get(request);
    jobs.delete(request);
    send({ kind: "received", request });
    if (open !== undefined) settle(open, end);
  };

  const tellEvent = ({ name, told }: DriverEvent, request: string | undefined): void => {
    const open = request === undefined ? undefined : jobs.get(request);
    if (request !== undefined && open === undefined) return;
    // The event has the monotonic time of another process, so it gets the local one.
    const event = { ...told, atMs: clock.monotonicMs(), ...(open === undefined ? {} : { jobId: open.id }) };
    const emit = (): void => void emitter.emit(name, event as never);
    if (open === undefined) emit();
    else open.context.runInAsyncScope(emit);
  };

  const requests: JobRequests = {
    async run(job, interrupt, onJobId) {
      const { name } = job.graph;
      checkOpen(name);
      const request = `${driver}/${(idCount += 1)}`;
      const ask = (): void => {
        send({ kind: "submit", request, job: sentJob(job) });
        if (open.isCanceled) send({ kind: "cancelJob", request });
      };
      const open: OpenJob = { ...openJob(idCount, name), ask };
      onJobId?.(open.id);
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
      onAbort(signal, leave);
      detaching.set(request, one);
      if (isLinked()) detach(request, one);
      try {
        return await one.named.promise;
      } finally {
        offAbort(signal, leave);
        detaching.delete(request);
      }
    },
    async attach(job, interrupt, onJobId) {
      checkOpen(`the result of ${job}`);
      const request = `${driver}/${(idCount += 1)}`;
      const ask = (): void => send({ kind: "attach", request, job });
      const open: OpenJob = { ...openJob(idCount, job), ask };
      onJobId?.(open.id);
      const cancel = (): void => {
        send({ kind: "leaveJob", request });
        open.done.reject(interrupt.reason);
      };
      return await follow(request, open, { interrupt, cancel });
    },
  };

  return {
    requests,
    openRequests: () => [...jobs.keys()],
    askAgain() {
      for (const { ask, done } of jobs.values()) {
        try {
          ask();
        } catch (thrown) {
          // The job exceeds this master's limit of messages.
          done.reject(thrown);
        }
      }
      for (const [request, one] of detaching) detach(request, one);
    },
    handle(message) {
      switch (message.kind) {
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
          if ("job" in message) detaching.get(message.request)?.named.resolve(message);
          else detaching.get(message.request)?.named.reject(reviveError(message.error));
          break;
        default:
          message satisfies never;
      }
    },
    failAll(error) {
      for (const one of jobs.values()) one.done.reject(error);
      jobs.clear();
      for (const { named } of detaching.values()) named.reject(error);
      detaching.clear();
    },
  };
}

interface Following {
  readonly interrupt: AbortSignal;
  readonly cancel: () => void;
}

function openJob(id: number, name: string): Omit<OpenJob, "ask"> {
  const context = new AsyncResource("TuttiJob");
  return { id, name, context, done: Promise.withResolvers(), parts: new Map(), isCanceled: false };
}

function canceledError({ name }: OpenJob): RuntimeError {
  return new RuntimeError("canceled", `${name} was canceled`);
}

function settle(open: OpenJob, end: JobEnd): void {
  // The caller gets the cancellation, even if the job ended first.
  if (open.isCanceled) return open.done.reject(canceledError(open));
  if (end.kind === "failed") return open.done.reject(reviveError(end.error));
  const { partitionCount, notes, kept, stages } = end;
  try {
    const partitions = Array.from({ length: partitionCount }, (_, index) =>
      joined((open.parts.get(index) ?? []).map((block) => decodeRows(block))),
    );
    open.done.resolve({ partitions, notes, kept, stages });
  } catch (thrown) {
    // The result may have an instance of a class that the driver has not registered.
    open.done.reject(RuntimeError.from(thrown));
  }
}
