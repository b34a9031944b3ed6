import { setTimeout as delay } from "node:timers/promises";
import { timerMsMax } from "@tutti/stdx";
import { contextClosed } from "../base/aborted.ts";
import { callUser } from "../base/warnings/context-warnings.ts";
import { extendMessage } from "../base/extend-message.ts";
import { asMaybeApplied } from "../base/dataset-error.ts";
import { type ActiveStreams, streamLabel } from "../frame/session/active-streams.ts";
import { withJobName } from "../base/queries/job-label.ts";
import type { StreamWatch } from "../frame/session/frame-host.ts";
import { streamReporter } from "./stream-reporter.ts";
import { BatchSequence, type SequenceParts } from "./batch-sequence.ts";
import { storePlaces } from "./checkpoint/source-places.ts";
import { QueryStop } from "./query-stop.ts";
import { openSinks } from "./sinks/open-sinks.ts";
import { shownNameOf } from "./stream-leaves.ts";
import type { SinkQuery } from "../frame/streams/stream-sink.ts";
import { ProgressFeed, type StreamProgress } from "../frame/streams/stream-progress.ts";
import type { StreamOptions, StreamQuery } from "../frame/streams/stream-query.ts";
import { reportUnreceived } from "../base/unreceived-error.ts";
import { PhaseClock, lagReader, type StreamStatus } from "../frame/streams/stream-status.ts";

export interface QueryParts extends SequenceParts {
  readonly id: string;
  /** The locations that the query writes to. */
  readonly outputs: readonly string[];
  readonly streams: ActiveStreams;
  readonly checkStates: (report: StreamProgress) => void;
  readonly watch: StreamWatch;
}

/** How often the query asks sources that do not report new rows. */
const pollMs = 100;

/**
 * A batch of up to `rowsMax` rows costs about as much as one row. If rows arrive faster than batches end, a query with
 * a checkpoint would spend a core on commits, so it lets the rows gather for this time.
 */
const gathering = { everyMs: 30, rowsMax: 200 } as const;

/** Runs batches until the query is stopped. Resolves when the sources know where the query starts. */
export async function runQuery(parts: QueryParts, options: StreamOptions): Promise<StreamQuery> {
  const query = new RunningQuery(parts, options);
  const receive = reportUnreceived(query.finished, streamLabel({ id: parts.id, name: options.name }));
  const received = async (outcome: Promise<void>): Promise<void> => {
    try {
      await outcome;
    } catch (thrown) {
      receive();
      throw thrown;
    }
  };
  const progress = query.progress.onError(receive);
  const stop = (): Promise<void> => received(query.stop());
  const handle: StreamQuery = {
    id: parts.id,
    name: options.name,
    status: () => query.status(),
    get lastProgress() {
      return progress.last;
    },
    progress,
    get finished() {
      receive();
      return query.finished;
    },
    processAllAvailable: () => received(query.processAllAvailable()),
    stop,
    [Symbol.asyncDispose]: stop,
  };
  progress.listen(parts.streams.add(handle, query.finished));
  parts.streams.stopAtClose(() => query.stopAtClose(), query.finished);
  await Promise.race([query.prepared, query.finished]).catch(() => undefined);
  return handle;
}

/** Shared, because a new reason for each sleep would capture a stack trace. */
const wakeReason = new DOMException("the query was woken", "AbortError");

class RunningQuery {
  readonly #parts: QueryParts;
  readonly #options: StreamOptions;
  readonly #stop: QueryStop;
  readonly #batches: BatchSequence;
  readonly #phases: PhaseClock = new PhaseClock();
  readonly #lagReaders: readonly ReturnType<typeof lagReader>[];
  /** Calls of `processAllAvailable`. They are answered when no source has new rows. */
  #waiting: PromiseWithResolvers<void>[] = [];
  /** Wakes the query before its trigger does. */
  #wake: AbortController = new AbortController();
  #closing: Promise<void> | undefined;
  readonly progress: ProgressFeed;
  readonly prepared: Promise<unknown>;
  readonly finished: Promise<void>;

  constructor(parts: QueryParts, options: StreamOptions) {
    this.#parts = parts;
    this.#options = options;
    this.#lagReaders = parts.sources.map(({ source }) => lagReader(source));
    const reporter = streamReporter({ stream: parts.id, name: options.name, action: "writeTo" }, parts.watch);
    this.#stop = new QueryStop(options, () => this.#wake.abort(wakeReason));
    this.#batches = new BatchSequence(parts, {
      options,
      stop: this.#stop,
      phases: this.#phases,
      onProgress: (report) => {
        this.progress.add(report);
        reporter.add(report);
        parts.checkStates(report);
        callUser(() => options.onProgress?.(report));
      },
    });
    const isNew = parts.log.startedBatch === -1 && !this.#stop.isRequested;
    this.prepared = Promise.all(parts.sources.map(async ({ source }) => isNew && (await source.prepare?.())));
    const abandoning = this.#stop.abandoned.then(() => this.#abandon());
    const running = options.name ? withJobName(options.name, () => this.#run()) : this.#run();
    this.finished = Promise.race([running, abandoning])
      .then(async () => {
        if (!this.#stop.isCutByClose) return;
        const count = await abandoning;
        const loss = `the query has dropped ${count} rows that waited in memory; await its stop() before close()`;
        throw count > 0 ? extendMessage(contextClosed(), loss) : contextClosed();
      })
      .catch((thrown: unknown) => {
        throw this.#stop.hasWritten ? asMaybeApplied(thrown) : thrown;
      })
      .finally(() => {
        this.#stop.close();
      });
    this.progress = new ProgressFeed(this.finished);
    const end = (hasFailed: boolean): void => {
      this.#phases.enter(hasFailed ? "failed" : "stopped");
      for (const one of this.#waiting.splice(0)) one.resolve(this.finished);
    };
    this.finished.then(
      () => end(false),
      () => end(true),
    );
    reporter.follow(this.finished, () => this.status());
  }

  async status(): Promise<StreamStatus> {
    const { log, sources } = this.#parts;
    const offsets = log.started(log.finished)?.offsets;
    const lags =
      this.#closing === undefined
        ? await Promise.all(this.#lagReaders.map((lagOf, index) => lagOf(offsets?.[index] ?? undefined)))
        : [];
    return this.#phases.statusWith(sources.map((one, index) => ({ name: shownNameOf(one), lag: lags[index] })));
  }

  stop(): Promise<void> {
    return this.#stop.request(this.finished);
  }

  stopAtClose(): Promise<void> {
    return this.#stop.requestAtClose(this.finished, () => this.#closing !== undefined || this.#phases.isCommitting);
  }

  async processAllAvailable(): Promise<void> {
    if (this.#phases.hasEnded) return await this.finished;
    const waiting = Promise.withResolvers<void>();
    this.#waiting.push(waiting);
    this.#wake.abort(wakeReason);
    // A race with `finished` would stay in memory until the query ends.
    await waiting.promise;
  }

  async #run(): Promise<void> {
    try {
      await this.#open();
      await (this.#options.trigger === "available-now" ? this.#runAvailable() : this.#runOnTriggers());
      if (this.#stop.drains) await this.#drain();
    } catch (thrown) {
      // The first error is the one that explains the failure.
      await this.#close().catch(() => undefined);
      if (!this.#stop.signal.aborted) throw thrown;
    }
    await this.#close();
  }

  async #open(): Promise<void> {
    const { sinks, sources, runner, log, outputs } = this.#parts;
    await this.prepared;
    await runner.open(log, this.#stop.signal);
    const query: SinkQuery = {
      startedBatch: log.startedBatch + this.#batches.skippedCount,
      isReplayable: sources.every(({ source }) => source.isReplayable),
    };
    this.#batches.skippedCount += await openSinks(sinks, { ...query, outputs: this.#batches.outputs }, this.#options);
    for (const [index, { source, records }] of sources.entries())
      await source.open?.(records, outputs, log.started(log.startedBatch)?.offsets[index] ?? undefined);
    if (this.#options.checkpoint !== undefined) await storePlaces(this.#options.checkpoint, sources);
    await this.#batches.forgetFinished();
    await this.#trigger()?.open?.();
  }

  /** Closes every part, even if another one fails to. */
  #close(): Promise<void> {
    const { sinks, sources, runner, log } = this.#parts;
    const closeAll = async (): Promise<void> => {
      const errors: unknown[] = [];
      for (const part of [...sources.map(({ source }) => source), ...sinks.values(), this.#trigger(), runner, log]) {
        try {
          await part?.close?.();
        } catch (thrown) {
          errors.push(thrown);
        }
      }
      if (errors.length > 0) throw errors[0];
    };
    return (this.#closing ??= closeAll());
  }

  /** Ends the query although a source or a sink does not return. Returns the number of rows that are lost. */
  async #abandon(): Promise<number> {
    const { log, sources } = this.#parts;
    const offsets = log.started(log.finished)?.offsets;
    const lags = this.#lagReaders.map(async (lagOf, index) =>
      this.#stop.isCutByClose && sources[index]?.source.drain !== undefined
        ? await lagOf(offsets?.[index] ?? undefined)
        : 0,
    );
    this.#close().catch(() => undefined);
    const count = (await Promise.all(lags)).reduce((sum: number, lag) => sum + (lag ?? 0), 0);
    await log.close();
    return count;
  }

  #trigger(): Extract<StreamOptions["trigger"], { readonly on: unknown }>["on"] | undefined {
    const { trigger } = this.#options;
    return typeof trigger === "object" && "on" in trigger ? trigger.on : undefined;
  }

  async #runAvailable(): Promise<void> {
    for (const { source } of this.#parts.sources) await source.freeze?.();
    while (!this.#stop.isRequested && (await this.#batches.run("new")));
    await this.#endInput();
  }

  async #runOnTriggers(): Promise<void> {
    const { trigger } = this.#options;
    const everyMs = typeof trigger === "object" && "everyMs" in trigger ? trigger.everyMs : 0;
    while (!this.#stop.isRequested) {
      const startedMs = performance.now();
      const waiting = [...this.#waiting];
      // A source can get its last rows and end while the query looks at it.
      const isEnded = this.#parts.sources.every(({ source }) => source.isEnded === true);
      const hasRun = await this.#batches.run("new");
      if (!hasRun && isEnded) return await this.#endInput();
      if (!hasRun) {
        for (const one of waiting) one.resolve();
        this.#waiting = this.#waiting.filter((one) => !waiting.includes(one));
      }
      if (this.#waiting.length > 0 || this.#batches.isBehind) continue;
      if (typeof trigger === "object" && "on" in trigger) await this.#sleep((signal) => trigger.on(signal));
      else if (everyMs > 0) await this.#sleep((signal) => pause(startedMs + everyMs - performance.now(), signal));
      else if (!hasRun) await this.#sleep((signal) => this.#untilNews(signal));
      else if (this.#gathersRows())
        await this.#sleep((signal) => pause(startedMs + gathering.everyMs - performance.now(), signal));
    }
  }

  #gathersRows(): boolean {
    const { trigger, checkpoint } = this.#options;
    const { inputRows = 0, sources = [] } = this.progress.last ?? {};
    const isSmall = inputRows > 1 && inputRows <= gathering.rowsMax;
    return trigger === undefined && checkpoint !== undefined && isSmall && sources.every(({ lag }) => lag === 0);
  }

  async #drain(): Promise<void> {
    const { sources } = this.#parts;
    const isEnded = sources.every(({ source }) => source.isEnded === true && source.drain !== undefined);
    for (const { source } of sources) source.drain?.();
    await this.#batches.run("drain");
    if (isEnded && this.#options.closeWindows?.atEnd === true) await this.#batches.run("last");
  }

  async #endInput(): Promise<void> {
    if (!this.#stop.isRequested && this.#options.closeWindows?.atEnd === true) await this.#batches.run("last");
  }

  /** Waits, but no longer than until the query is stopped or asked to go on. */
  async #sleep(wait: (signal: AbortSignal) => Promise<void>): Promise<void> {
    if (this.#stop.isRequested) return;
    this.#wake = new AbortController();
    const { signal } = this.#wake;
    const woken = new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
    try {
      await Promise.race([wait(signal), woken]);
    } finally {
      this.#wake.abort(wakeReason);
    }
  }

  async #untilNews(signal: AbortSignal): Promise<void> {
    const { sources } = this.#parts;
    if (sources.every(({ source }) => source.isEnded === true)) return;
    const { wakeAtMs } = this.#batches;
    await Promise.race([
      ...sources.map(({ source }) => source.changed?.(signal) ?? pause(pollMs, signal)),
      ...(wakeAtMs === Infinity ? [] : [pause(wakeAtMs - Date.now(), signal)]),
    ]);
  }
}

async function pause(ms: number, signal: AbortSignal): Promise<void> {
  await delay(Math.min(Math.max(0, ms), timerMsMax), undefined, { signal }).catch(() => undefined);
}
