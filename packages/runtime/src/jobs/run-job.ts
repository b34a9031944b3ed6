// Runs one job, on any executor. A job is a list of stages, and a stage has one task for each partition. An attempt is
// one run of a task. Its output is divided into slices, one for each task that reads it, and a slice consists of
// blocks.
//
// Three parts share the work, so that recovery can be tested without threads or sockets:
//
// - The scheduler (`core/scheduler.ts`) decides. It gets events, and returns the attempts to launch or to stop.
// - The lane runs attempts and stores their blocks: in this thread, on a pool of threads, or on workers.
// - `JobLoop` passes events and decisions between the two. It holds the outputs, and gives each attempt its inputs.
//
// For example, a task of stage 1 cannot fetch a block of stage 0, because its worker has died. The loop reports the
// lost output and the failed attempt. The scheduler launches that task of stage 0 again, and afterwards its reader. If
// the new output has another digest, it also names the outputs that came from the old one, and the loop discards them.
//
// Only one attempt of each task counts, with its rows and its notes, such as additions to accumulators. An error of a
// task ends the job, whose promise settles when the lane has stopped the other attempts or given up on them.
// See docs/internals/design/0030-rdd-jobs.md.
import { assert, detailOf, linkSignals } from "@tutti/stdx";
import type { EventEmitter } from "eventemitter3";
import { processClock, type Clock } from "../clock.ts";
import { divideSlices, type DividedSlice, type SliceRows } from "../core/divide-slices.ts";
import type { JobEvents } from "../core/job-events.ts";
import type { Home } from "../core/home-slots.ts";
import {
  sharedPartitionOf,
  stagesReadBy,
  type JobGraph,
  type OutputSource,
  type Stage,
  type StageReport,
  type TaskAttempt,
} from "../core/job.ts";
import {
  Scheduler,
  type Launch,
  type OutputName,
  type SchedulerEffects,
  type SchedulerInput,
  type SchedulerOutcome,
  type SpeculationOptions,
} from "../core/scheduler.ts";
import { blocksOfSlice, groupBySlice } from "../core/sliced-blocks.ts";
import type { TaskNote } from "../core/task.ts";
import { RuntimeError } from "../runtime-error.ts";
import type { JobResult, WatchedRunOptions } from "./job-result.ts";
import { causeOf, closedDuring, describeFailure, errorOfOutcome, interruption, keptLost } from "./job-errors.ts";
import { JobKept } from "./job-kept.ts";
import { startOf } from "./job-outline.ts";
import type { KeptByKey } from "./kept.ts";
import type { AttemptOutput, AttemptPlace, Lane } from "./lane.ts";

/** Counts lost workers only, because a task whose own code fails ends the job. Spark: `spark.task.maxFailures`. */
const taskAttemptsMax = 4;

/** How often a stage may run again after lost outputs. Spark: `spark.stage.maxConsecutiveAttempts`. */
const stageRunsMax = 4;

/** How often the scheduler looks for slow attempts within `minimumMs`. */
const ticksPerMinimum = 4;

/** A smaller partition is decoded sooner than a timer fires, so it runs anywhere. */
const homeBytesMin = 16 * 1024;

export interface JobRun<Block> extends WatchedRunOptions {
  readonly jobId: number;
  readonly emitter: EventEmitter<JobEvents>;
  /** Aborted when the executor closes. */
  readonly closing: AbortSignal;
  /** Only for lanes that can {@link Lane.stop} attempts and report their start. Default: no speculative attempts. */
  readonly speculation?: SpeculationOptions | undefined;
  /** Outputs that jobs of this executor kept, by key. */
  readonly kept: KeptByKey<Block>;
  /** For simulators. Default: {@link processClock}. */
  readonly clock?: Clock;
}

/** Result of a job whose rows the caller decodes. */
export interface JobOutputs<R> extends Omit<JobResult, "partitions"> {
  /** The first slice of each task of the result stage that ran. */
  readonly results: readonly R[];
}

/** Runs a job and decodes its result. */
export async function runJob<Block>(job: JobGraph, lane: Lane<Block>, run: JobRun<Block>): Promise<JobResult> {
  const decode = (blocks: readonly Block[]): readonly unknown[] => joined(blocks.map((block) => lane.decode(block)));
  const { results, ...rest } = await runStages(job, lane, { ...run, read: decode });
  return { ...rest, partitions: results };
}

export interface StagesRun<Block, R> extends JobRun<Block> {
  /** Reads one partition of the result, before the job's outputs are freed. */
  readonly read: (blocks: readonly Block[]) => R;
}

/** Connects the scheduler, which decides, with a lane, which runs attempts. */
export async function runStages<Block, R>(
  job: JobGraph,
  lane: Lane<Block>,
  run: StagesRun<Block, R>,
): Promise<JobOutputs<R>> {
  const interrupt = linkSignals([run.signal, run.closing], { timeoutMs: run.timeoutMs, unref: true });
  const loop = new JobLoop(job, lane, run);
  try {
    return await loop.result(interrupt.signal);
  } catch (thrown) {
    throw run.closing.aborted ? closedDuring(job) : thrown;
  } finally {
    interrupt[Symbol.dispose]();
    await lane.close(loop.kept.keptStages);
  }
}

class JobLoop<Block, R> {
  readonly #job: JobGraph;
  readonly #lane: Lane<Block>;
  readonly #run: StagesRun<Block, R>;
  readonly #scheduler;
  readonly #done = Promise.withResolvers<JobOutputs<R>>();
  readonly #reports: StageReport[] = [];
  /** Outputs by stage and partition. A stage's entry is dropped once every stage that reads it has finished. */
  readonly #outputs: (AttemptOutput<Block> | undefined)[][];
  readonly kept: JobKept<Block>;
  /**
   * The blocks of outputs by slice, so that a task need not look at every output. Cleared when outputs are lost or
   * dropped.
   */
  readonly #blocksBySlice: Map<number | string, ReadonlyMap<number, readonly Block[]>> = new Map();
  /** By stage and partition, so that their order does not depend on which task ended first. */
  readonly #notes: (readonly TaskNote[])[][] = [];
  /** How the slices of each stage are divided. Set when the stage starts. */
  readonly #divided: (readonly (DividedSlice | undefined)[] | undefined)[] = [];
  /** Stages whose slices are divided again before their next task, because recomputed inputs may have other sizes. */
  readonly #toDivide: Set<number> = new Set();
  /** By stage: number of the stages that read its outputs and have not finished. */
  readonly #unfinishedReaders: number[];
  #isOver: boolean = false;
  /** The worker of each attempt. */
  readonly #workers: Map<string, string> = new Map();
  readonly #clock: Clock;
  #cancelTick: (() => void) | undefined;
  #cancelAskedTick: (() => void) | undefined;
  /** Why the last attempt of a task failed. It becomes the cause of the job's error. */
  #lastFailure: unknown;
  /** The first error of the job. */
  #error: RuntimeError | undefined;

  constructor(job: JobGraph, lane: Lane<Block>, run: StagesRun<Block, R>) {
    this.#job = job;
    this.#lane = lane;
    this.#run = run;
    this.#clock = run.clock ?? processClock;
    const homeOf = lane.keepsRows === true ? (task: OutputName): Home | undefined => this.#homeOf(task) : undefined;
    this.#scheduler = new Scheduler(job, { taskAttemptsMax, stageRunsMax, speculation: run.speculation, homeOf });
    this.#outputs = job.stages.map(() => []);
    this.#unfinishedReaders = job.stages.map(() => 0);
    for (const stage of job.stages) {
      for (const id of stagesReadBy(stage)) this.#unfinishedReaders[id] = (this.#unfinishedReaders[id] ?? 0) + 1;
    }
    const onIncomplete = (key: string): void =>
      void run.emitter.emit("keptLost", { key, atMs: this.#clock.monotonicMs() });
    this.kept = new JobKept({ job, lane, kept: run.kept, onIncomplete });
  }

  async result(interrupt: AbortSignal): Promise<JobOutputs<R>> {
    if (interrupt.aborted) throw interruption(interrupt.reason, this.#job.name);
    const missing = this.kept.findMissing();
    if (missing !== undefined) throw keptLost(missing);
    const onAbort = (): void => this.#cancel(interruption(interrupt.reason, this.#job.name));
    interrupt.addEventListener("abort", onAbort, { once: true });
    this.#lane.watch?.((isGone) => this.#onGone(this.kept.widen(isGone)));
    // A lane that can stop attempts is that of a cluster, whose scheduler needs their starts.
    if (this.#lane.stop !== undefined || this.#run.emitter.listenerCount("taskStarted") > 0)
      this.#lane.onStarted?.((task, where) => this.#onStarted(task, where));
    this.#lane.onEnding?.((task) => this.#step({ kind: "ending", task }));
    this.#run.onJobId?.(this.#run.jobId);
    this.#run.emitter.emit("jobStarted", startOf(this.#job, this.#run.jobId, this.#clock.monotonicMs()));
    this.#step({ kind: "start", slotCount: this.#lane.slotCount, monotonicMs: this.#clock.monotonicMs() });
    this.#tickLater();
    try {
      return await this.#done.promise;
    } finally {
      interrupt.removeEventListener("abort", onAbort);
      this.#cancelTick?.();
      this.#cancelAskedTick?.();
      for (const { id } of this.#job.stages) if (!this.kept.keptStages.has(id)) this.#dropOutputs(id);
    }
  }

  #step(input: SchedulerInput): void {
    this.#perform(this.#scheduler.step(input));
  }

  #fail(error: RuntimeError): void {
    this.#error ??= error;
    this.#done.reject(error);
  }

  #cancel(error: RuntimeError): void {
    this.#fail(error);
    this.#step({ kind: "cancel" });
  }

  /** Lets the scheduler look for slow attempts now and then. */
  #tickLater(): void {
    const { speculation } = this.#run;
    if (speculation === undefined || this.#isOver) return;
    this.#cancelTick = this.#clock.after(speculation.minimumMs / ticksPerMinimum, () => {
      this.#step({ kind: "tick", monotonicMs: this.#clock.monotonicMs() });
      this.#tickLater();
    });
  }

  #perform(effects: SchedulerEffects): void {
    if (effects.discards.length > 0) this.#discard(effects.discards);
    for (const stage of effects.stagesStarted) {
      const atMs = this.#clock.monotonicMs();
      this.#divide(stage);
      this.#run.emitter.emit("stageStarted", {
        jobId: this.#run.jobId,
        stage: stage.id,
        name: stage.name,
        taskCount: this.#taskCountOf(stage),
        atMs,
      });
    }
    for (const finished of effects.stagesFinished) {
      const stage = this.#stageOf(finished.stage);
      const maySkipTasks = stage.division !== undefined || stage.keepVersion !== undefined;
      const report = maySkipTasks ? { ...finished, taskCount: this.#taskCountOf(stage) } : finished;
      const keptBytes =
        stage.keepAs === undefined ? 0 : this.kept.finishStage(stage, this.#outputsOf({ stage: stage.id }));
      this.#reports.push(keptBytes === 0 ? report : { ...report, keptBytes });
      this.#dropReadOutputs(stage);
      this.#run.emitter.emit("stageFinished", { ...report, jobId: this.#run.jobId });
    }
    for (const task of effects.stops) {
      this.#run.emitter.emit("taskStopped", { jobId: this.#run.jobId, ...task, atMs: this.#clock.monotonicMs() });
      this.#lane.stop?.(task);
    }
    for (const task of effects.launches) this.#launch(task);
    if (effects.tickAtMs !== undefined) this.#tickAt(effects.tickAtMs);
    if (effects.outcome !== undefined) this.#finish(effects.outcome);
  }

  #tickAt(monotonicMs: number): void {
    this.#cancelAskedTick?.();
    this.#cancelAskedTick = this.#clock.after(Math.max(1, Math.ceil(monotonicMs - this.#clock.monotonicMs())), () =>
      this.#step({ kind: "tick", monotonicMs: this.#clock.monotonicMs() }),
    );
  }

  /** Returns the first shared partition of a task that is worth keeping. */
  #homeOf(task: OutputName): Home | undefined {
    for (const input of this.#stageOf(task.stage).inputs) {
      const partition = sharedPartitionOf(input, task.partition);
      if (partition === undefined || input.kind !== "listed") continue;
      const outputs = "kept" in input.from ? this.kept.read(input.from.kept) : this.#outputs[input.from.stage];
      const blocks = outputs?.[partition]?.slices.blocks ?? [];
      const bytes = blocks.reduce((sum, block) => sum + (this.#lane.bytesOf?.(block) ?? 0), 0);
      if (bytes >= homeBytesMin) return { partition, bytes };
    }
    return undefined;
  }

  #onStarted(task: Launch, where: AttemptPlace): void {
    if (this.#isOver) return;
    const { jobId, emitter } = this.#run;
    const { stage, partition, attempt, overtakes } = task;
    const atMs = this.#clock.monotonicMs();
    this.#workers.set(`${stage}.${partition}.${attempt}`, where.worker);
    const about = { jobId, stage, partition, attempt, ...where, overtakes: overtakes !== undefined };
    emitter.emit("taskStarted", { ...about, atMs });
    this.#step({ kind: "started", task, worker: where.worker, monotonicMs: atMs });
  }

  #launch(task: Launch): void {
    this.#attempt(task).then(
      (output) => this.#onSuccess(task, output),
      (thrown: unknown) => this.#onFailure(task, thrown),
    );
  }

  /** It is async, so that an attempt that throws before it returns a promise fails like any other. */
  async #attempt(task: Launch): Promise<AttemptOutput<Block>> {
    const stage = this.#stageOf(task.stage);
    if (this.#toDivide.delete(stage.id)) this.#divide(stage);
    const earlier = this.kept.findReusable(stage, task.partition);
    if (earlier !== undefined && this.#lane.isComputedFrom?.(earlier, this.#inputsOf(task)) === false)
      this.kept.markStale(earlier);
    if (this.#hasWork(task)) return await this.#lane.runAttempt(task, this.#inputsOf(task));
    return this.kept.reuse(stage, task.partition) ?? noOutput;
  }

  #onSuccess({ stage, partition, attempt }: TaskAttempt, output: AttemptOutput<Block>): void {
    if (this.#isOver) return this.#drop(output);
    const task = { stage, partition, attempt };
    const tooMany = this.#scheduler.isActive(task) ? this.#tooManyRows(task, output) : undefined;
    if (tooMany !== undefined) {
      this.#drop(output);
      return this.#cancel(tooMany);
    }
    const monotonicMs = this.#clock.monotonicMs();
    const { rowCount, digest } = output;
    const effects = this.#scheduler.step({ kind: "succeeded", task, rowCount, digest, monotonicMs });
    // Another attempt was faster, or the input of this one has been replaced.
    if (!effects.isAccepted) {
      this.#drop(output);
      return this.#perform(effects);
    }
    const outputs = this.#outputs[stage];
    assert(outputs !== undefined, "a launched task belongs to a stage of the job");
    outputs[partition] = output;
    if (output !== noOutput && !this.kept.isReused(output)) {
      (this.#notes[stage] ??= [])[partition] = output.notes;
      this.#tellFinished(task, output, monotonicMs);
    }
    this.#perform(effects);
  }

  /** Returns the error for a stage with more rows than `rowsMax`, this output included. */
  #tooManyRows({ stage, partition }: TaskAttempt, { rowCount }: AttemptOutput<Block>): RuntimeError | undefined {
    const { rowsMax, name } = this.#job.stages[stage] ?? {};
    if (rowsMax === undefined) return undefined;
    const others = this.#outputs[stage]?.reduce(
      (sum, one, at) => sum + (at === partition ? 0 : (one?.rowCount ?? 0)),
      0,
    );
    if ((others ?? 0) + rowCount <= rowsMax) return undefined;
    return new RuntimeError("too-many-rows", `${name} returned more than ${rowsMax} rows`);
  }

  #tellFinished(task: TaskAttempt, output: AttemptOutput<Block>, atMs: number): void {
    this.#run.emitter.emit("taskFinished", {
      jobId: this.#run.jobId,
      ...task,
      rowCount: output.rowCount,
      ...(output.worker === undefined ? {} : { worker: output.worker }),
      ...output.measures,
      atMs,
    });
  }

  #onFailure({ stage, partition, attempt }: TaskAttempt, thrown: unknown): void {
    // Attempts that end after the job are ignored.
    if (this.#isOver) return;
    const task = { stage, partition, attempt };
    const message = String(thrown);
    const monotonicMs = this.#clock.monotonicMs();
    const effects = this.#scheduler.step({ kind: "failed", task, message, cause: causeOf(thrown), monotonicMs });
    if (effects.isAccepted) {
      this.#lastFailure = thrown;
      const willRetry = effects.outcome === undefined;
      const worker = this.#workers.get(`${stage}.${partition}.${attempt}`);
      const where = worker === undefined ? {} : { worker };
      // The event names the worker in a field.
      const fault = worker === undefined ? undefined : detailOf(thrown, "worker-fault");
      this.#run.emitter.emit("taskFailed", {
        jobId: this.#run.jobId,
        ...task,
        message: fault === undefined ? message : String(new RuntimeError("worker-lost", fault.what)),
        willRetry,
        ...where,
        atMs: monotonicMs,
      });
    }
    this.#perform(effects);
  }

  #onGone(isGone: (block: Block) => boolean): void {
    if (this.#isOver) return;
    const lostKey = this.kept.lose(isGone);
    if (lostKey !== undefined) return this.#cancel(keptLost(lostKey));
    const outputs = this.#outputs.flatMap((ofStage, stage) =>
      ofStage.flatMap((output, partition) => {
        if (output === undefined || !output.slices.blocks.some(isGone)) return [];
        ofStage[partition] = undefined;
        this.#blocksBySlice.delete(stage);
        this.#lane.drop(output.slices.blocks.filter((block) => !isGone(block)));
        return [{ stage, partition }];
      }),
    );
    if (outputs.length === 0) return;
    this.#expireDivisions();
    this.#step({ kind: "outputsLost", outputs });
  }

  #discard(names: readonly OutputName[]): void {
    for (const { stage, partition } of names) {
      const outputs = this.#outputs[stage] ?? [];
      const output = outputs[partition];
      if (output !== undefined && this.kept.isReused(output)) this.kept.markStale(output);
      this.#drop(output);
      outputs[partition] = undefined;
      this.#notes[stage]?.fill([], partition, partition + 1);
      this.#blocksBySlice.delete(stage);
    }
    this.#expireDivisions();
  }

  /** Equal inputs give the same division again, and a changed input discards all tasks of the earlier division. */
  #expireDivisions(): void {
    for (const { id, division } of this.#job.stages) if (division !== undefined) this.#toDivide.add(id);
  }

  /** Decides how the slices of a stage are divided. All of its inputs must be complete. */
  #divide({ id, inputs, division }: Stage): void {
    if (division === undefined) return;
    const rows = new Map<number, SliceRows>();
    for (const place of division.inputs) {
      const input = inputs[place];
      if (input?.kind === "slice")
        rows.set(
          place,
          this.#outputsOf(input.from).map(({ sliceRows = [] }) => sliceRows),
        );
    }
    this.#divided[id] = divideSlices(rows, division);
  }

  #dividedOf({ stage, partition }: OutputName): { readonly divided: DividedSlice | undefined; readonly share: number } {
    const { sharesMax = 1 } = this.#job.stages[stage]?.division ?? {};
    const place = Math.floor(partition / sharesMax);
    return { divided: this.#divided[stage]?.[place], share: partition % sharesMax };
  }

  #stageOf(id: number): Stage {
    const stage = this.#job.stages[id];
    assert(stage !== undefined, "the scheduler names only stages of the job");
    return stage;
  }

  /** Returns false for a task that does not run: its output is kept already, or it has no share of a divided slice. */
  #hasWork(task: OutputName): boolean {
    if (this.kept.findReusable(this.#stageOf(task.stage), task.partition) !== undefined) return false;
    const { divided, share } = this.#dividedOf(task);
    return share < (divided === undefined ? 1 : divided.cuts.length - 1);
  }

  #taskCountOf({ id, partitionCount }: Stage): number {
    const partitions = Array.from({ length: partitionCount }, (_, partition) => ({ stage: id, partition }));
    return partitions.filter((task) => this.#hasWork(task)).length;
  }

  #inputsOf(task: TaskAttempt): readonly (readonly Block[])[] {
    const stage = this.#stageOf(task.stage);
    const { divided, share } = this.#dividedOf(task);
    const { sharesMax = 1 } = stage.division ?? {};
    return stage.inputs.map((input, index) => {
      if (input.kind === "all") return this.#outputsOf(input.from).flatMap((output) => output.slices.blocks);
      const place = Math.floor(task.partition / sharesMax) - (input.first ?? 0);
      switch (input.kind) {
        case "rows": {
          const rows = input.partitions[place];
          return rows === undefined ? noBlocks : [this.#lane.encode(rows)];
        }
        case "listed": {
          const list = input.lists[place];
          if (list === undefined) return noBlocks;
          const outputs = "kept" in input.from ? this.#outputsOf(input.from) : (this.#outputs[input.from.stage] ?? []);
          return list.flatMap((partition) => {
            const output = outputs[partition];
            assert(output !== undefined || partition >= outputs.length, "a task starts when its inputs are complete");
            return output?.slices.blocks ?? [];
          });
        }
        case "slice": {
          if (place < 0 || place >= input.sliceCount) return noBlocks;
          if (divided?.input !== index) return this.#slicesOf(input.from).get(place) ?? noBlocks;
          const own = this.#outputsOf(input.from).slice(divided.cuts[share], divided.cuts[share + 1]);
          return own.flatMap(({ slices }) => blocksOfSlice(slices, place));
        }
      }
    });
  }

  #slicesOf(from: OutputSource): ReadonlyMap<number, readonly Block[]> {
    const name = "kept" in from ? from.kept : from.stage;
    const grouped = this.#blocksBySlice.get(name) ?? groupBySlice(this.#outputsOf(from).map(({ slices }) => slices));
    this.#blocksBySlice.set(name, grouped);
    return grouped;
  }

  #outputsOf(source: OutputSource): readonly AttemptOutput<Block>[] {
    if ("kept" in source) return this.kept.read(source.kept);
    return (this.#outputs[source.stage] ?? []).map((output) => {
      assert(output !== undefined, "a stage starts when the stages that it reads are complete");
      return output;
    });
  }

  /** Drops the outputs that nothing reads after this stage: its own or those of its inputs. */
  #dropReadOutputs(stage: Stage): void {
    if (this.#lane.watch !== undefined) return;
    const readIds = stagesReadBy(stage);
    for (const id of readIds) this.#unfinishedReaders[id] = (this.#unfinishedReaders[id] ?? 0) - 1;
    for (const id of [stage.id, ...readIds]) {
      const isResult = id === this.#job.stages.length - 1;
      if (!isResult && this.#unfinishedReaders[id] === 0 && !this.kept.isKeeping(this.#stageOf(id)))
        this.#dropOutputs(id);
    }
  }

  #drop(output: AttemptOutput<Block> | undefined): void {
    if (output !== undefined && !this.kept.isReused(output)) this.#lane.drop(output.slices.blocks);
  }

  #dropOutputs(stageId: number): void {
    for (const output of this.#outputs[stageId] ?? []) this.#drop(output);
    this.#outputs[stageId] = [];
    this.#blocksBySlice.delete(stageId);
  }

  #finish(outcome: SchedulerOutcome): void {
    this.#isOver = true;
    // Settle first, so that a listener that throws does not leave the caller waiting.
    if (outcome.kind === "succeeded") this.#resolve();
    else if (outcome.kind !== "canceled") this.#fail(errorOfOutcome(this.#job, outcome, this.#lastFailure));
    this.#run.emitter.emit("jobFinished", {
      jobId: this.#run.jobId,
      outcome: this.#error === undefined ? "succeeded" : "failed",
      ...(this.#error === undefined ? {} : { error: describeFailure(this.#error) }),
      atMs: this.#clock.monotonicMs(),
    });
  }

  #resolve(): void {
    try {
      this.#done.resolve(this.#collect());
    } catch (thrown) {
      // The result may have an instance of a class that the driver has not registered.
      this.#fail(RuntimeError.from(thrown));
    }
  }

  #collect(): JobOutputs<R> {
    const last = (this.#outputs.at(-1) ?? []).filter((output) => output !== noOutput);
    const results = last.map((output) => this.#run.read(blocksOfSlice((output ?? noOutput).slices, 0)));
    return { results, notes: this.#notes.flat(2), kept: this.kept.keep(this.#outputs), stages: this.#reports };
  }
}

/** Output of a task that did not run because other tasks read all of its slice. */
const noOutput: AttemptOutput<never> = {
  slices: { sliceCount: 0, blocks: [], sliceIndexes: [] },
  rowCount: 0,
  notes: [],
};

/** Shared, because a task of a wide union reads nothing from most inputs of its stage. */
const noBlocks: readonly never[] = [];

/** Returns one list. Most results are a single block, which is not copied. */
export function joined(blocks: readonly (readonly unknown[])[]): readonly unknown[] {
  const [first = []] = blocks;
  return blocks.length > 1 ? blocks.flat() : first;
}
