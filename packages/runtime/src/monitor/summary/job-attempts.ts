import type { JobEvents, TaskMeasures } from "../../core/job-events.ts";
import type { TaskAttempt } from "../../core/job.ts";
import type { RunningTaskReport } from "./reports.ts";
import type { AttemptMeasures, AttemptView, TimelineView } from "./page-view.ts";

/** At this number of ended attempts, the less remarkable half of them is dropped. */
const endedMax = 1200;

const slowestMax = 5;

type Task = Pick<TaskAttempt, "stage" | "partition">;

interface OpenAttempt extends Omit<AttemptView, "endMs" | "outcome"> {
  attempt: number;
  measures?: AttemptMeasures;
  /** When its master has ended. undefined: the current master knows the attempt. */
  orphanedMs: number | undefined;
}

/** The attempts of a job: all running ones, and a bounded number of ended ones. */
export class JobAttempts {
  /** By stage and partition. */
  readonly #open: Map<string, readonly OpenAttempt[]> = new Map();
  #ended: AttemptView[] = [];
  #droppedCount = 0;

  /** The number of ended attempts in memory. */
  get size(): number {
    return this.#ended.length;
  }

  start(task: Omit<JobEvents["taskStarted"][0], "atMs">, atMs: number): void {
    const { stage, partition, attempt, worker, overtakes: isSpeculative, givenBytes: readBytes } = task;
    const adopted = task.isAdopted ? this.#openOf(task).find((one) => one.worker === worker) : undefined;
    if (adopted !== undefined) {
      adopted.attempt = attempt;
      adopted.orphanedMs = undefined;
      return;
    }
    this.#close(task, atMs, ({ orphanedMs }) => (orphanedMs === undefined ? undefined : "stopped"));
    const started = {
      stage,
      partition,
      attempt,
      worker,
      isSpeculative,
      readBytes,
      startMs: atMs,
      orphanedMs: undefined,
    };
    this.#open.set(keyOf(task), [...this.#openOf(task), started]);
  }

  /** Ends all attempts at a task that has succeeded. Returns how long the successful one took. */
  succeed(task: TaskAttempt & TaskMeasures & { readonly rowCount: number }, atMs: number): number {
    const open = this.#openOf(task).find(({ attempt }) => attempt === task.attempt);
    const startMs = open?.startMs ?? atMs;
    const readBytes = (task.inputBytes ?? 0) + (task.shuffleReadBytes ?? 0) || undefined;
    const { ranMs, inputRowCount: readRowCount, rowCount, outputBytes: writtenBytes } = task;
    if (open !== undefined) open.measures = { ranMs, readRowCount, readBytes, rowCount, writtenBytes };
    this.#close(task, atMs, ({ attempt }) => (attempt === task.attempt ? "done" : "stopped"));
    return atMs - startMs;
  }

  end(task: TaskAttempt, outcome: "failed" | "stopped", atMs: number): void {
    this.#close(task, atMs, ({ attempt }) => (attempt === task.attempt ? outcome : undefined));
  }

  loseWorker(lost: string, atMs: number): void {
    for (const one of this.#allOpen()) if (one.worker === lost) this.end(one, "failed", atMs);
  }

  stopAll(atMs: number): void {
    for (const one of this.#allOpen()) this.end(one, "stopped", atMs);
  }

  /** Call this when the master has ended. The next one reports the attempts that it adopts. */
  orphanAll(atMs: number): void {
    for (const one of this.#allOpen()) one.orphanedMs ??= atMs;
  }

  dropEnded(): void {
    this.#droppedCount += this.#ended.length;
    this.#ended = [];
  }

  running(): readonly Pick<AttemptView, "stage" | "partition" | "worker" | "startMs">[] {
    return this.#allOpen().filter(({ orphanedMs }) => orphanedMs === undefined);
  }

  /** Returns the attempts that have been running longest, the slowest first. */
  slowest(nowMs: number): readonly RunningTaskReport[] {
    const oldest = this.running().toSorted((left, right) => left.startMs - right.startMs);
    return oldest.slice(0, slowestMax).map(({ stage, partition, worker, startMs }) => {
      return { stage, partition, worker, runningMs: Math.max(0, nowMs - startMs) };
    });
  }

  timeline(): TimelineView {
    const open = this.#allOpen().map((one) =>
      viewOf(one, one.orphanedMs === undefined ? "running" : "stopped", undefined),
    );
    return { attempts: [...this.#ended, ...open], droppedCount: this.#droppedCount };
  }

  #openOf(task: Task): readonly OpenAttempt[] {
    return this.#open.get(keyOf(task)) ?? [];
  }

  #allOpen(): OpenAttempt[] {
    return [...this.#open.values()].flat();
  }

  /** Ends the attempts at a task for which `outcomeOf` returns an outcome. */
  #close(task: Task, atMs: number, outcomeOf: (one: OpenAttempt) => AttemptView["outcome"] | undefined): void {
    const key = keyOf(task);
    const rest: OpenAttempt[] = [];
    for (const one of this.#open.get(key) ?? []) {
      const outcome = outcomeOf(one);
      if (outcome === undefined) rest.push(one);
      else this.#ended.push(viewOf(one, outcome, atMs));
    }
    if (rest.length === 0) this.#open.delete(key);
    else this.#open.set(key, rest);
    if (this.#ended.length < endedMax) return;
    this.#ended.sort((left, right) => interestOf(right) - interestOf(left));
    this.#droppedCount += this.#ended.splice(endedMax / 2).length;
  }
}

function keyOf({ stage, partition }: Task): string {
  return `${stage}.${partition}`;
}

function viewOf(one: OpenAttempt, outcome: AttemptView["outcome"], atMs: number | undefined): AttemptView {
  const { stage, partition, worker, isSpeculative, readBytes, startMs, orphanedMs, measures } = one;
  const endMs = outcome === "stopped" ? (orphanedMs ?? atMs) : atMs;
  return { stage, partition, worker, isSpeculative, readBytes, startMs, endMs, outcome, ...measures };
}

/** Failed and speculative attempts rank first, and then the longest. */
function interestOf({ outcome, isSpeculative, startMs, endMs = startMs, ranMs }: AttemptView): number {
  return outcome === "failed" || isSpeculative ? Number.MAX_SAFE_INTEGER : (ranMs ?? endMs - startMs);
}
