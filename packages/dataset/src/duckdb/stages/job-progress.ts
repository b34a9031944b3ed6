import type { Executor, JobEvents } from "@tutti/runtime";
import type { QueryProgress } from "../../frame/data-frame.ts";

const reportEveryMs = 200;

/** Reports the share of a job's tasks that have finished. The number of rows that they will read is unknown. */
export class JobProgress implements Disposable {
  readonly #events: Executor["events"];
  readonly #timer: NodeJS.Timeout;
  readonly #taskCounts: Map<number, number> = new Map();
  /** A task that runs again after a loss counts once. */
  readonly #done: Set<string> = new Set();
  #jobId: number | undefined;
  #share: number = 0;

  constructor({ events }: Executor, onProgress: (progress: QueryProgress) => void) {
    this.#events = events;
    events.on("jobStarted", this.#onJob).on("stageStarted", this.#onStage).on("taskFinished", this.#onTask);
    this.#timer = setInterval(() => {
      const taskCount = [...this.#taskCounts.values()].reduce((sum, count) => sum + count, 0);
      // A stage that splits skewed partitions adds tasks, but the share must not fall.
      this.#share = Math.max(this.#share, Math.min(1, this.#done.size / Math.max(1, taskCount)));
      onProgress({ share: this.#share, rowsDone: 0, rowsTotal: 0 });
    }, reportEveryMs);
  }

  readonly onJobId = (jobId: number): void => void (this.#jobId = jobId);

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#events.off("jobStarted", this.#onJob).off("stageStarted", this.#onStage).off("taskFinished", this.#onTask);
  }

  readonly #onJob = ({ jobId, stages }: JobEvents["jobStarted"][0]): void => {
    for (const stage of stages) this.#onStage({ ...stage, jobId });
  };

  readonly #onStage = ({ jobId, stage, taskCount }: Record<"jobId" | "stage" | "taskCount", number>): void => {
    if (jobId === this.#jobId) this.#taskCounts.set(stage, taskCount);
  };

  readonly #onTask = ({ jobId, stage, partition }: JobEvents["taskFinished"][0]): void => {
    if (jobId === this.#jobId) this.#done.add(`${stage}.${partition}`);
  };
}
