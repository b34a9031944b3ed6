import { codeInMessage } from "@tutti/stdx";
import type { JobReport, JobStageReport, WorkerReport } from "./reports.ts";
import { JobAttempts } from "./job-attempts.ts";
import type { JobEvent, JobRecord, JobRecordEnd } from "./logged-event.ts";
import type { JobRow, JobView } from "./page-view.ts";
import { StageSummary, type TaskTime } from "./stage-summary.ts";
import { cutText, partitionText, remarkLengthMax, slowTaskText } from "./texts.ts";

type End = Omit<JobRecordEnd, "outcome"> & { readonly outcome: JobRecordEnd["outcome"] | "unfinished" };

/** The state of a cluster that the report of an open job depends on. */
export interface Surroundings {
  readonly nowMs: number;
  readonly workers: readonly WorkerReport[];
}

/** A job, as its events describe it. */
export class JobSummary {
  readonly job: string;
  /** The number of its cluster in the event log. */
  readonly cluster: number;
  readonly attempts: JobAttempts = new JobAttempts();
  #about: Omit<JobRecord, "job" | "end">;
  /** True if the job has had a `jobRecorded`, so that only such an event ends it. */
  #isRecorded = false;
  /** True if the job has started under the current master. */
  #hasStarted = false;
  /** The outcome of its stages, before the masters' log has it. */
  #finish: End | undefined;
  #end: End | undefined;
  #lastMs: number;
  readonly #stages: Map<number, StageSummary> = new Map();
  /** Replaces `#stages` once the job cannot continue. */
  #finalStages: readonly JobStageReport[] | undefined;

  constructor(job: string, cluster: number, atMs: number) {
    this.job = job;
    this.cluster = cluster;
    this.#lastMs = atMs;
    this.#about = { name: "", driver: "", startedAtMs: atMs, isDetached: false, isInherited: false, isHeld: false };
  }

  /** The address of the job. Its id is not enough, because each cluster counts from `j1`. */
  get key(): string {
    return `${this.job}-${this.#about.startedAtMs.toString(36)}`;
  }

  /** undefined: the job is open. */
  get end(): End | undefined {
    return this.#end;
  }

  get size(): number {
    return this.#finalStages?.length ?? this.#stages.size;
  }

  /** True if the event starts another job with this id. */
  isReplacedBy(event: JobEvent): boolean {
    if (event.event === "jobRecorded" && this.#isRecorded) return event.startedAtMs !== this.#about.startedAtMs;
    const isNamed = event.event === "jobRecorded" || event.event === "jobStarted";
    return isNamed && this.#about.name !== "" && event.name !== this.#about.name;
  }

  /** True if the record has nothing new. */
  hasEndOf({ startedAtMs, end }: JobRecord): boolean {
    if (end === undefined || startedAtMs !== this.#about.startedAtMs || this.#finalStages === undefined) return false;
    return end.outcome === this.#end?.outcome && end.resultBytes === this.#end.resultBytes;
  }

  /** Returns false for a task that a new master reports a second time. */
  apply(event: JobEvent, atMs: number): boolean {
    if (event.event === "jobRecorded") this.#record(event);
    else if (event.event === "jobStarted") this.#start(event);
    else if (this.#finalStages === undefined) {
      this.#end = undefined;
      this.#lastMs = atMs;
      return this.#progress(event, atMs);
    }
    this.#lastMs = atMs;
    return true;
  }

  /** Call this when its master has ended. Later events reopen the job, and say if its result is still stored. */
  interrupt(): void {
    this.attempts.orphanAll(this.#lastMs);
    this.#hasStarted = false;
    const end = this.#end ?? this.#finish ?? { outcome: "unfinished", atMs: this.#lastMs };
    this.#end = { ...end, resultBytes: undefined };
  }

  report(around: Surroundings): JobReport {
    const { name, label, driver, startedAtMs, isDetached } = this.#about;
    const { atMs: endedAtMs, resultBytes, why, stack } = this.#end ?? {};
    const stages = this.#finalStages ?? this.#reportStages(around.nowMs);
    const slowestTasks = (this.#end === undefined ? this.attempts.slowest(around.nowMs) : []).map((task) => {
      const stage = stages.find((one) => one.stage === task.stage);
      return stage?.sharesMax === undefined ? task : { ...task, partitionName: partitionText(task.partition, stage) };
    });
    return {
      job: this.job,
      name,
      label,
      driver,
      state: this.#state(),
      startedAtMs,
      endedAtMs,
      isDetached,
      resultBytes,
      why,
      stack,
      waitsFor: this.#end === undefined && slowestTasks.length === 0 ? this.#waitsFor(around.workers) : undefined,
      slowestTasks,
      stages,
    };
  }

  row(around: Surroundings): JobRow {
    return this.#rowOf(this.report(around));
  }

  view(around: Surroundings): JobView {
    const report = this.report(around);
    return { ...report, ...this.#rowOf(report), timeline: this.attempts.timeline() };
  }

  #rowOf(report: JobReport): JobRow {
    const { job, name, label, state, isDetached, startedAtMs, endedAtMs, why, waitsFor, stages } = report;
    const [slowest] = report.slowestTasks;
    const activity = slowest === undefined ? waitsFor && `waits for ${waitsFor}` : `slowest: ${slowTaskText(slowest)}`;
    const doneCount = stages.reduce((sum, stage) => sum + stage.doneCount, 0);
    const taskCount = stages.reduce((sum, stage) => sum + stage.taskCount, 0);
    return {
      key: this.key,
      cluster: this.cluster,
      job,
      title: cutText(label ?? name, 500),
      state,
      isDetached,
      startedAtMs,
      endedAtMs,
      doneCount,
      taskCount,
      amount: taskCount === 0 ? "" : `${doneCount} of ${taskCount}`,
      remark: cutText(why ?? activity ?? "", remarkLengthMax),
    };
  }

  #state(): JobReport["state"] {
    return this.#end?.outcome ?? (this.#about.isInherited && !this.#hasStarted ? "waiting" : "running");
  }

  #waitsFor(workers: readonly WorkerReport[]): string {
    const { isDetached, isHeld } = this.#about;
    if (this.#state() === "waiting" && isHeld) return `a driver: run its program again, or tutti result ${this.job}`;
    if (this.#state() === "waiting" && !isDetached) return "its driver to reconnect";
    if (this.#finish !== undefined && this.#finish.outcome !== "succeeded") return "its tasks to stop";
    if (this.#finish !== undefined) return isDetached ? "its result to be stored" : "its driver to take the result";
    // The monitor of a program knows no slots.
    if (!this.#isRecorded && workers.length === 0) return "a free thread or worker";
    const usable = workers.filter(({ isUp, isDraining }) => isUp && !isDraining);
    if (usable.length === 0) return "workers: none is available";
    if (usable.every(({ isPaused }) => isPaused)) return "memory: no worker has enough";
    const free = usable.filter(({ isPaused, busySlotCount, slotCount }) => !isPaused && busySlotCount < slotCount);
    if (free.length === 0) return "slots: other jobs or calls use them all";
    return free.every(({ exclusions }) => exclusions.length > 0)
      ? "slots: the free workers are excluded"
      : "its next stage";
  }

  #record({ name, label, driver, startedAtMs, isDetached, isInherited, isHeld, end }: JobRecord): void {
    this.#isRecorded = true;
    this.#about = { name, label, driver, startedAtMs, isDetached, isInherited, isHeld };
    if (end === undefined) this.#reopen();
    else this.#close(end);
  }

  #start({ name, label, isDetached = false, stages }: Extract<JobEvent, { event: "jobStarted" }>): void {
    if (this.#isRecorded && this.#finalStages !== undefined) return;
    this.#about = { ...this.#about, name, label, isDetached };
    this.#reopen();
    this.#hasStarted = true;
    for (const outline of stages) {
      const known = this.#stages.get(outline.stage);
      if (known === undefined) this.#stages.set(outline.stage, new StageSummary(outline));
      else known.name = outline.name;
    }
  }

  #reopen(): void {
    // A new master reports all tasks again, and nothing tells which of them were counted.
    if (this.#finalStages !== undefined) this.attempts.dropEnded();
    this.#finalStages = undefined;
    this.#finish = undefined;
    this.#end = undefined;
  }

  #close(end: End): void {
    this.#end = end;
    this.#stopAttempts(end.atMs);
    // A job that has succeeded did not need the stages that it has not started.
    for (const stage of this.#stages.values())
      if (end.outcome === "succeeded" && !stage.hasStarted) stage.taskCount = 0;
    this.#finalStages ??= this.#reportStages(end.atMs);
    this.#stages.clear();
  }

  #progress(event: Exclude<JobEvent, { event: "jobRecorded" | "jobStarted" }>, atMs: number): boolean {
    if (event.event === "jobFinished") {
      const { message: why, stack } = event.error ?? {};
      const isCanceled = codeInMessage(why ?? "") === "canceled";
      this.#finish = { outcome: isCanceled ? "canceled" : event.outcome, atMs, why, stack };
      this.#stopAttempts(atMs);
      if (!this.#isRecorded) this.#close(this.#finish);
      return true;
    }
    const stage = this.#stageOf(event.stage);
    switch (event.event) {
      case "stageStarted":
      case "stageFinished":
        stage.name = event.name;
        if (event.event === "stageStarted") stage.taskCount = event.taskCount;
        break;
      case "taskStarted":
        if (event.isAdopted && stage.done.has(event.partition)) return false;
        stage.start(event.partition);
        if (event.overtakes) stage.totals.overtakingCount += 1;
        this.attempts.start(event, atMs);
        break;
      case "taskFinished":
        if (stage.done.has(event.partition)) return false;
        stage.finish(event, this.attempts.succeed(event, atMs));
        break;
      case "taskFailed":
        stage.totals.failedCount += 1;
        this.attempts.end(event, "failed", atMs);
        break;
      case "taskStopped":
        this.attempts.end(event, "stopped", atMs);
        break;
    }
    return true;
  }

  /** A stage is unknown if the event log lacks the start of its job. */
  #stageOf(id: number): StageSummary {
    const stage = this.#stages.get(id) ?? new StageSummary({ stage: id, name: "", taskCount: 0, reads: [] });
    this.#stages.set(id, stage);
    stage.hasStarted = true;
    return stage;
  }

  /** The task that has held up a canceled job stays the slowest one of its stage. */
  #stopAttempts(atMs: number): void {
    for (const task of this.#runningTimes(atMs)) this.#stages.get(task.stage)?.addTime(task);
    this.attempts.stopAll(atMs);
  }

  #runningTimes(nowMs: number): readonly (TaskTime & { readonly stage: number })[] {
    return this.attempts.running().map(({ stage, partition, worker, startMs }) => {
      return { stage, partition, worker, ms: Math.max(0, nowMs - startMs) };
    });
  }

  #reportStages(nowMs: number): readonly JobStageReport[] {
    const running = Map.groupBy(this.#runningTimes(nowMs), ({ stage }) => stage);
    const reports = Array.from(this.#stages, ([id, stage]) => stage.report(running.get(id) ?? []));
    return reports.sort((left, right) => left.stage - right.stage);
  }
}
