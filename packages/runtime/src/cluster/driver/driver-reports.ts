import type { EventEmitter } from "eventemitter3";
import type { JobEvents } from "../../core/job-events.ts";
import type { StreamReport } from "../../core/stream-report.ts";
import type { WorkReport } from "../../monitor/summary/reports.ts";
import { WorkFeed } from "../../monitor/work-feed.ts";
import type { Channel } from "../wire/channel.ts";

/** While no master leads, the ends of further queries and calls are dropped. */
const keptWorkMax = 10_000;

/** Reports a driver's streams, queries, maps and actors to the master. A new master gets the running ones again. */
export class DriverReports {
  readonly #emitter: EventEmitter<JobEvents>;
  /** The state of running streams and work, and of ended ones that no master knows about yet. */
  readonly #streams: Map<string, StreamReport> = new Map();
  readonly #work: Map<string, WorkReport> = new Map();
  #feed: WorkFeed | undefined;
  /** undefined: no master has welcomed the driver. */
  #channel: Channel | undefined;

  constructor(emitter: EventEmitter<JobEvents>) {
    this.#emitter = emitter;
  }

  /** `isWatched`: the master shows work, so that it is worth its profiles and call sites. */
  connect(channel: Channel | undefined, isWatched: boolean): void {
    this.#channel = channel;
    if (isWatched) this.#feed ??= new WorkFeed(this.#emitter, (report) => this.#reportWork(report));
    for (const report of [...this.#streams.values()]) this.reportStream(report);
    for (const report of [...this.#work.values()]) this.#reportWork(report);
  }

  disconnect(): void {
    this.#channel = undefined;
  }

  reportStream(report: StreamReport): void {
    if (report.state === "running" || this.#channel === undefined) this.#streams.set(report.stream, report);
    else this.#streams.delete(report.stream);
    this.#send({ kind: "stream", report });
  }

  close(): void {
    this.#feed?.close();
  }

  #reportWork(report: WorkReport): void {
    const waits = this.#channel === undefined && this.#work.size < keptWorkMax;
    if (report.state === "running" || waits) this.#work.set(report.work, { ...this.#work.get(report.work), ...report });
    else this.#work.delete(report.work);
    this.#send({ kind: "work", report });
  }

  #send(message: { kind: "stream"; report: StreamReport } | { kind: "work"; report: WorkReport }): void {
    this.#channel?.send(message);
    // The failure may end this process before the turn ends.
    if (message.report.state === "failed") this.#channel?.link.flush?.();
  }
}
