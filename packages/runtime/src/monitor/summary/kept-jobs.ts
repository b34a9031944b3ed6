import type { JobAttempts } from "./job-attempts.ts";

/** A job or other work. */
export interface KeptJob {
  /** undefined: it is open. */
  readonly end: { readonly outcome: string; readonly resultBytes?: number | undefined } | undefined;
  /** The number of its stages or operators. */
  readonly size: number;
  readonly attempts?: JobAttempts;
}

/** Limits for all ended jobs together. */
const jobsMax = 1000;
const sizeMax = 20_000;
const attemptsMax = 20_000;

/** The jobs that ended last stay, even if many older ones have failed. */
const recentCount = 200;

/** The jobs in memory: all open ones, those with a stored result, and a bounded number of others. */
export class KeptJobs<Job extends KeptJob> {
  readonly open: Set<Job> = new Set();
  /** The size of each ended job, in the order of their ends. */
  readonly #ended: Map<Job, number> = new Map();
  /** The attempt count of each ended job that has its attempts, in the same order. */
  readonly #withAttempts: Map<Job, number> = new Map();
  readonly #onDrop: (job: Job) => void;
  #size = 0;
  #attemptCount = 0;
  droppedCount = 0;
  droppedFailedCount = 0;

  constructor(onDrop: (job: Job) => void) {
    this.#onDrop = onDrop;
  }

  all(): readonly Job[] {
    return [...this.#ended.keys(), ...this.open];
  }

  /** Call this after each change of a job. */
  update(job: Job): void {
    if (job.end === undefined) {
      if (this.open.has(job)) return;
      this.#remove(job);
      this.open.add(job);
    } else if (!this.#ended.has(job)) {
      this.open.delete(job);
      this.#ended.set(job, job.size);
      this.#withAttempts.set(job, job.attempts?.size ?? 0);
      this.#size += job.size;
      this.#attemptCount += job.attempts?.size ?? 0;
      this.#dropJobs();
      this.#dropAttempts();
    }
  }

  #dropJobs(): void {
    while (this.#ended.size > jobsMax || this.#size > sizeMax) {
      const job = firstToDrop(this.#ended, recentCount, ({ end }) => end?.resultBytes === undefined);
      if (job === undefined) return;
      this.#remove(job);
      this.droppedCount += 1;
      if (job.end?.outcome === "failed") this.droppedFailedCount += 1;
      this.#onDrop(job);
    }
  }

  #dropAttempts(): void {
    while (this.#attemptCount > attemptsMax) {
      const job = firstToDrop(this.#withAttempts, 10, () => true);
      if (job === undefined) return;
      this.#uncountAttempts(job);
      job.attempts?.dropEnded();
    }
  }

  #remove(job: Job): void {
    this.#size -= this.#ended.get(job) ?? 0;
    this.#ended.delete(job);
    this.#uncountAttempts(job);
  }

  #uncountAttempts(job: Job): void {
    this.#attemptCount -= this.#withAttempts.get(job) ?? 0;
    this.#withAttempts.delete(job);
  }
}

/** Returns the oldest job that has not failed, or else the oldest one. It spares the last `sparedCount` jobs. */
function firstToDrop<Job extends KeptJob>(
  jobs: ReadonlyMap<Job, unknown>,
  sparedCount: number,
  mayDrop: (job: Job) => boolean,
): Job | undefined {
  let oldest: Job | undefined;
  let restCount = jobs.size - sparedCount;
  for (const job of jobs.keys()) {
    if ((restCount -= 1) < 0) break;
    if (!mayDrop(job)) continue;
    if (job.end?.outcome === "succeeded" || job.end?.outcome === "canceled") return job;
    oldest ??= job;
  }
  return oldest;
}
