// Runs the batches of a streaming context, from `start` to its end.
//
// A batch takes its input, calls the outputs in their order, and lets the sources forget that input. With a checkpoint,
// the input is stored before the first output, and the states and windows after the last.
import { randomUUID } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { startDeadline } from "@tutti/stdx";
import { sessionOf } from "../frame/data-frame-handle.ts";
import { QueryStop } from "../streaming/query-stop.ts";
import { withJobName } from "../base/queries/job-label.ts";
import { PhaseClock } from "../frame/streams/stream-status.ts";
import { streamReporter, type StreamReporter } from "../streaming/stream-reporter.ts";
import { Backlog, type Cut } from "./backlog.ts";
import { StreamCheckpoint } from "./checkpoint/stream-checkpoint.ts";
import { countElements } from "./source-reader.ts";
import type { StreamGraph } from "./stream-graph.ts";
import { reportLoss } from "../base/warnings/report-loss.ts";

export class StreamRun {
  readonly #graph: StreamGraph;
  readonly #stop: QueryStop = new QueryStop({}, () => this.#wake());
  readonly #reporter: StreamReporter;
  readonly #phases: PhaseClock = new PhaseClock();
  #wake: () => void = () => undefined;
  #checkpoint: StreamCheckpoint | undefined;
  /** undefined: the program has no receiver, so a batch reads its input when it starts. */
  #backlog: Backlog | undefined;
  /** The number of cuts that were waiting when the last batch started. */
  #lateCutCount = 0;
  #batch = 0;
  #drains = false;
  #isEnded = false;
  readonly finished: Promise<void>;

  /** `name`: for the web page. undefined: it is derived from the sources. */
  constructor(graph: StreamGraph, name: string | undefined) {
    this.#graph = graph;
    const { streams, host } = sessionOf(graph.tutti.rangeFrame(0, 0));
    const sources = [...new Set(graph.neededReaders.map((reader) => reader.name))].join(", ") || "queueStream";
    const about = { stream: randomUUID(), name: name ?? `DStream of ${sources}`, action: "start" };
    this.#reporter = streamReporter(about, host.streamWatch);
    this.finished = name ? withJobName(name, () => this.#run()) : this.#run();
    this.#reporter.follow(this.finished, () => Promise.resolve(this.#phases.statusWith([])));
    streams.stopAtClose(() => {
      this.#drains ||= !this.#stop.isRequested;
      return this.#stop.request(this.finished);
    }, this.finished);
  }

  /**
   * Processes what was received, for at most `given` ms, and stops. With 0, it only finishes the current batch. That is
   * the default within an output, and otherwise there is no limit.
   */
  stop(given: number | undefined): Promise<void> {
    const drainMs = given ?? (this.#stop.isInWrite || this.#stop.isRequested ? 0 : Infinity);
    this.#drains ||= drainMs > 0;
    const message = `a StreamingContext stopped without finishing its batches within ${drainMs} ms (drainMs)`;
    return this.#stop.request(this.finished, {
      timeoutMs: drainMs > 0 ? drainMs : Infinity,
      message,
      acceptedBy: "drainMs",
    });
  }

  async #run(): Promise<void> {
    try {
      await Promise.race([this.#runBatches(), this.#stop.abandoned]);
      await this.#warnOfRest();
    } catch (thrown) {
      // The first error is the one that explains the failure.
      await this.#close().catch(() => undefined);
      throw thrown;
    }
    await this.#close();
  }

  async #runBatches(): Promise<void> {
    const { checkpoint, readers } = this.#graph;
    if (checkpoint !== undefined) await this.#restore(checkpoint);
    else for (const { source } of readers) await source.open?.(undefined);
    // Files keep their rows, so only a window needs them cut by the clock.
    const hasWindow = this.#graph.windowLengthMax > 1;
    const timed = this.#graph.neededReaders.filter(({ name }) => name !== "textFileStream" || hasWindow);
    if (timed.length === 0) return await this.#runPaced();
    const { everyMs } = this.#graph;
    const backlog = new Backlog({
      readers: timed,
      everyMs,
      sleep: (delayMs) => this.#sleep(delayMs),
      isStopping: () => this.#isStopping,
      windowLengthMax: this.#graph.windowLengthMax,
    });
    this.#backlog = backlog;
    if (this.#checkpoint?.isInterrupted === true && (!this.#isStopping || this.#drains)) await this.#runBatch();
    while (!this.#isStopping) await this.#runNext(backlog);
    await backlog.ended;
    if (!this.#drains) {
      // Without a checkpoint, no later run gets the rows that had arrived before the last batch started.
      for (const cut of checkpoint === undefined ? backlog.takeFirst(this.#lateCutCount) : [])
        await this.#runBatch(cut);
      return;
    }
    await backlog.cutRest();
    while (await this.#runNext(backlog));
  }

  get #isStopping(): boolean {
    return this.#stop.isRequested || this.#isEnded;
  }

  async #restore(directory: string): Promise<void> {
    const checkpoint = await StreamCheckpoint.open(directory, this.#graph, () => !this.#isEnded);
    // A stop may have given up this wait.
    if (this.#isEnded) return await checkpoint.release();
    this.#checkpoint = checkpoint;
    const interruptedBatch = checkpoint.isInterrupted ? checkpoint.nextBatch : undefined;
    for (const { directories } of this.#graph.outputs) directories?.belongTo(checkpoint.id, interruptedBatch);
    await checkpoint.restore();
    this.#batch = checkpoint.nextBatch;
  }

  /** Starts a batch `everyMs` after the start of the one before it. */
  async #runPaced(): Promise<void> {
    while (!this.#isStopping) {
      const dueMs = performance.now() + this.#graph.everyMs;
      await this.#runBatch();
      await this.#sleep(dueMs - performance.now());
    }
  }

  /** Returns false if the clock has stopped, and no batch waits. */
  async #runNext(backlog: Backlog): Promise<boolean> {
    const cut = await backlog.next();
    if (cut === undefined) return false;
    this.#lateCutCount = backlog.length;
    await this.#runBatch(cut);
    // A batch in memory needs no I/O, so a backlog would keep the clock and the receivers waiting.
    await nextTurn();
    return true;
  }

  async #runBatch(cut: Cut = new Map()): Promise<void> {
    const batch = this.#batch;
    const startMs = performance.now();
    const { readers, neededReaders, outputs } = this.#graph;
    const { signal } = this.#stop;
    this.#phases.enter("reading");
    for (const [reader, steps] of cut) reader.give(steps);
    if (this.#checkpoint !== undefined) {
      for (const reader of neededReaders) await reader.fixInput();
      signal.throwIfAborted();
      await this.#checkpoint.start(batch);
    }
    this.#phases.enter("writing");
    for (const output of outputs) {
      signal.throwIfAborted();
      await this.#stop.writing(() => output.run(batch));
    }
    signal.throwIfAborted();
    this.#phases.enter("committing");
    if (this.#checkpoint !== undefined) await this.#checkpoint.commit(batch);
    this.#batch = batch + 1;
    const inputRows = neededReaders.reduce(
      (sum, reader) => sum + countElements(reader.steps),
      this.#graph.queuedRowCount,
    );
    this.#graph.queuedRowCount = 0;
    this.#reporter.add({ batch, inputRows, durationMs: performance.now() - startMs });
    for (const reader of readers) await reader.endBatch();
    this.#phases.enter("waiting");
  }

  async #sleep(delayMs: number): Promise<void> {
    if (this.#isStopping) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const cancel = startDeadline(Math.max(0, delayMs), resolve);
    this.#wake = resolve;
    await promise;
    cancel();
  }

  async #warnOfRest(): Promise<void> {
    let count = 0;
    for (const reader of this.#graph.neededReaders) {
      if (reader.source.isReplayable) continue;
      count += countElements(reader.steps) + (this.#backlog?.countOf(reader) ?? 0) + (await reader.countUnread());
    }
    if (count === 0) return;
    const remedy = this.#drains ? "raise drainMs" : "to process them first, call stop() outside of the outputs";
    const what = `a StreamingContext has stopped, and ${count} received rows stay unprocessed; ${remedy}`;
    this.#graph.host.warnings.around(() =>
      reportLoss(what, { kind: "dropped", acceptedBy: "drainMs", isAccepted: true }),
    );
  }

  /** Closes every source and the checkpoint, even if another part fails to. */
  async #close(): Promise<void> {
    this.#isEnded = true;
    this.#wake();
    this.#stop.close();
    this.#graph.release();
    const closed = await Promise.allSettled(this.#graph.readers.map(async ({ source }) => await source.close?.()));
    await this.#checkpoint?.release();
    for (const one of closed) if (one.status === "rejected") throw one.reason;
  }
}
