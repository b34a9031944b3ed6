import type { JobReport, WorkerReport, WorkReport } from "./reports.ts";
import { JobSummary, type Surroundings } from "./job-summary.ts";
import { KeptJobs } from "./kept-jobs.ts";
import {
  isJobEvent,
  type ElectedEvent,
  type JobEvent,
  type JobRecord,
  type LoggedEvent,
  type ProgramStart,
} from "./logged-event.ts";
import { noticeOf } from "./notices.ts";
import type { Notice } from "./page-view.ts";
import { StreamSummaries } from "./stream-summaries.ts";
import { cutText } from "./texts.ts";
import { WorkSummary } from "./work-summary.ts";
import { WorkerSummaries } from "./worker-summaries.ts";

const noticesMax = 100;
const mastersMax = 100;

export type Listed = JobSummary | WorkSummary;

/** A cluster or a program that has written to the event log. */
interface Cluster {
  readonly number: number;
  /** undefined: no election has named it. */
  id: string | undefined;
  /** 0: the log lacks the election. */
  term: number;
  /** The master that was elected last. undefined: the log has no events. */
  master: string | undefined;
  readonly workers: WorkerSummaries;
  /** By id. */
  readonly jobs: Map<string, JobSummary>;
  readonly work: Map<string, WorkSummary>;
  /** undefined: it is a cluster. */
  program?: ProgramStart;
}

/** Numbers of events, for Prometheus. */
export interface EventCounts {
  readonly jobs: Record<"succeeded" | "failed", number>;
  readonly tasks: Record<"started" | "adopted" | "finished" | "failed" | "stopped", number>;
  lostWorkerCount: number;
  fetchedBytes: number;
}

/** The state of a cluster or a program, in bounded memory. It follows from the events alone, so a log has it, too. */
export class EventSummary {
  readonly jobs: KeptJobs<JobSummary>;
  /** Many small queries must not displace the jobs. */
  readonly work: KeptJobs<WorkSummary>;
  readonly streams: StreamSummaries = new StreamSummaries();
  /** Oldest first. */
  readonly notices: Notice[] = [];
  readonly counts: EventCounts = {
    jobs: { succeeded: 0, failed: 0 },
    tasks: { started: 0, adopted: 0, finished: 0, failed: 0, stopped: 0 },
    lostWorkerCount: 0,
    fetchedBytes: 0,
  };
  /** undefined: there was no event. */
  lastMs: number | undefined;
  /** By the address of a master, in the order of their last elections. */
  readonly #clusters: Map<string, Cluster> = new Map();
  #clusterCount = 0;
  #current: Cluster = this.#newCluster();
  #noticeCount = 0;

  /** `onDrop` is called with each job that leaves the memory. */
  constructor(onDrop?: (job: Listed) => void) {
    this.jobs = new KeptJobs((job) => {
      for (const { jobs } of this.#clusters.values()) if (jobs.get(job.job) === job) jobs.delete(job.job);
      onDrop?.(job);
    });
    this.work = new KeptJobs((one) => {
      for (const { work } of this.#clusters.values()) if (work.get(one.job) === one) work.delete(one.job);
      onDrop?.(one);
    });
  }

  /** The cluster of the last election, or the program that has started last. */
  get cluster(): Readonly<Cluster> {
    return this.#current;
  }

  /** Returns the job that the event belongs to. undefined: none. */
  apply(event: LoggedEvent, atMs: number): Listed | undefined {
    this.lastMs = atMs;
    this.#count(event);
    this.#note(event, atMs);
    if (event.event === "elected") this.#elect(event);
    if (event.event === "programStarted") this.#startProgram(event);
    const cluster = this.#clusters.get(event.master) ?? this.#join(event.master, this.#current);
    if (isJobEvent(event)) return this.#applyToJob(cluster, event, atMs);
    if (event.event === "workReported") return this.#applyToWork(cluster, event, atMs);
    // A master may write for a moment after its successor was elected.
    if (event.master !== cluster.master) return undefined;
    if (event.event === "deposed") this.interrupt();
    else if (event.event === "streamReported") this.streams.apply(event, atMs);
    else if ("worker" in event) cluster.workers.apply(event, atMs);
    if (event.event === "workerLost")
      for (const job of this.jobs.open) if (job.cluster === cluster.number) job.attempts.loseWorker(event.worker, atMs);
    return undefined;
  }

  /** Ends the open jobs as `unfinished`, because their master has ended. Later events reopen them. */
  interrupt(): void {
    const jobs = this.jobs.all();
    const open = [...this.jobs.open];
    for (const job of jobs) job.interrupt();
    for (const job of open) this.jobs.update(job);
    for (const work of [...this.work.open]) {
      work.interrupt();
      this.work.update(work);
    }
  }

  /** True if the record has nothing new. */
  has(record: JobRecord): boolean {
    return this.#current.jobs.get(record.job)?.hasEndOf(record) === true;
  }

  /** Returns the jobs of the current cluster, oldest first. */
  reportJobs(around: Surroundings): readonly JobReport[] {
    const reports = Array.from(this.#current.jobs.values(), (job) => job.report(around));
    return reports.sort((left, right) => Number(left.job.slice(1)) - Number(right.job.slice(1)));
  }

  /** Returns the registered workers as the events describe them. Only a leading master knows more. */
  reportWorkers(nowMs: number): readonly WorkerReport[] {
    const running = [...this.jobs.open].flatMap((job) => job.attempts.running());
    const byWorker = Map.groupBy(running, ({ worker }) => worker);
    return this.#current.workers.reports(nowMs, (worker) => byWorker.get(worker)?.length ?? 0);
  }

  #applyToJob(cluster: Cluster, event: JobEvent, atMs: number): JobSummary {
    let job = cluster.jobs.get(event.job);
    if (job === undefined || job.isReplacedBy(event)) {
      job = new JobSummary(event.job, cluster.number, atMs);
      cluster.jobs.set(event.job, job);
    }
    const isNew = job.apply(event, atMs);
    this.jobs.update(job);
    if (event.event === "taskFinished" && isNew) cluster.workers.countTask(event.worker, "doneCount");
    if (event.event === "taskFailed") cluster.workers.countTask(event.worker, "failedCount");
    return job;
  }

  #applyToWork(cluster: Cluster, report: WorkReport, atMs: number): WorkSummary {
    const work = cluster.work.get(report.work) ?? new WorkSummary(report, cluster.number);
    cluster.work.set(report.work, work);
    work.apply(report, atMs);
    this.work.update(work);
    return work;
  }

  #startProgram({ master, program, pid, slotCount }: ProgramStart & { readonly master: string }): void {
    this.#current = this.#join(master, { ...this.#newCluster(), program: { program, pid, slotCount } });
  }

  #elect(event: ElectedEvent & { readonly master: string }): void {
    const cluster = this.#continuedBy(event) ?? this.#newCluster();
    cluster.id = event.cluster ?? cluster.id;
    cluster.term = event.term;
    cluster.workers.trim();
    cluster.workers.disconnectAll();
    this.#current = this.#join(event.master, cluster);
    this.streams.disconnectAll();
    this.interrupt();
  }

  /** Returns the cluster in which an election took place. Without an id, only the terms tell the clusters apart. */
  #continuedBy({ cluster: id, term, master }: ElectedEvent & { readonly master: string }): Cluster | undefined {
    if (term === 1) return undefined;
    const earlier = [...this.#clusters.values()].filter((one) => one.term < term && one.program === undefined);
    const named = id === undefined ? undefined : earlier.findLast((one) => one.id === id);
    const possible = earlier.filter((one) => id === undefined || one.id === undefined);
    const direct = possible.filter((one) => one.term === term - 1);
    return named ?? direct.findLast((one) => one.master === master) ?? direct.at(-1) ?? possible.at(-1);
  }

  #join(master: string, cluster: Cluster): Cluster {
    cluster.master = master;
    this.#clusters.delete(master);
    this.#clusters.set(master, cluster);
    const [oldest = master] = this.#clusters.keys();
    if (this.#clusters.size > mastersMax) this.#clusters.delete(oldest);
    return cluster;
  }

  #newCluster(): Cluster {
    const number = (this.#clusterCount += 1);
    const workers = new WorkerSummaries();
    return { number, id: undefined, term: 0, master: undefined, workers, jobs: new Map(), work: new Map() };
  }

  #note(event: LoggedEvent, atMs: number): void {
    const notice = noticeOf(event);
    if (notice === undefined) return;
    this.#noticeCount += 1;
    this.notices.push({ number: this.#noticeCount, atMs, text: cutText(notice[0], 400), tone: notice[1] });
    if (this.notices.length > noticesMax) this.notices.shift();
  }

  #count(event: LoggedEvent): void {
    const { counts } = this;
    if (event.event === "taskStarted") counts.tasks[event.isAdopted ? "adopted" : "started"] += 1;
    else if (event.event === "taskFinished") {
      counts.tasks.finished += 1;
      counts.fetchedBytes += event.fetchedBytes ?? 0;
    } else if (event.event === "taskFailed") counts.tasks.failed += 1;
    else if (event.event === "taskStopped") counts.tasks.stopped += 1;
    else if (event.event === "jobFinished") counts.jobs[event.outcome === "succeeded" ? "succeeded" : "failed"] += 1;
    else if (event.event === "workerLost") counts.lostWorkerCount += 1;
  }
}
