// Types that the scripts of the page share. They are plain scripts, so their names are global.

/** A line of the masters' event log, with all members that its events have. */
interface ClusterEvent extends Partial<StageBytes> {
  readonly event: string;
  readonly at: string;
  readonly master: string;
  readonly term: number;
  readonly worker: string;
  readonly slotCount: number;
  readonly host?: string;
  readonly address?: string;
  readonly residentBytes: number;
  readonly isPaused: boolean;
  readonly reason: string;
  readonly forMs: number;
  readonly job: string;
  readonly name: string;
  readonly label?: string;
  readonly error?: JobError;
  readonly ranMs?: number;
  readonly isDetached?: boolean;
  readonly stages?: readonly StageOutline[];
  /** The index of a stage. Exclusions name it as text, or leave it out if they concern all stages. */
  readonly stage: number;
  readonly partition: number;
  readonly attempt: number;
  readonly taskCount: number;
  readonly isAdopted?: boolean;
  readonly overtakes?: boolean;
  readonly message: string;
  readonly outcome: "succeeded" | "failed";
  readonly stream: string;
  readonly state: "running" | "finished" | "failed" | "lost";
  readonly batchCount: number;
  readonly rowCount: number;
  readonly lateRowCount: number;
  readonly storedRowCount: number;
  readonly rowsPerSecond: number;
  readonly batchMs: number;
  readonly watermarkMs?: number;
}

interface StageOutline {
  readonly stage: number;
  readonly name: string;
  /** As planned. `StageView` has the count of the stage that runs. */
  readonly taskCount: number;
  readonly reads: readonly number[];
}

interface JobError {
  readonly message: string;
  readonly stack?: string;
}

interface StageBytes {
  inputBytes: number;
  shuffleReadBytes: number;
  outputBytes: number;
  spilledBytes: number;
}

interface StageView {
  /** Sums over its tasks, including those that ran again. */
  readonly totals: StageBytes & { rowCount: number };
  /** Durations of its tasks. */
  readonly tookMs: number[];
  /** The task that ran longest. */
  slowest?: { readonly partition: number; readonly ms: number };
  taskCount: number;
  /** Partitions whose task has succeeded. */
  done: Set<number>;
}

/** An attempt at a task. */
interface AttemptView {
  readonly stage: number;
  readonly partition: number;
  readonly worker: string;
  readonly startMs: number;
  readonly isSpeculative: boolean;
  endMs: number | undefined;
  outcome: "running" | "done" | "stopped" | "failed";
}

interface JobView {
  readonly job: string;
  name: string;
  state: "running" | "succeeded" | "failed";
  error: JobError | undefined;
  isDetached: boolean;
  outline: readonly StageOutline[];
  readonly stages: Map<number, StageView>;
  /** By stage, partition, attempt and worker. */
  readonly attempts: Map<string, AttemptView>;
  readonly lostWorkers: Map<string, number>;
  readonly startMs: number;
  endMs: number | undefined;
}

interface WorkerView {
  readonly worker: string;
  state: "up" | "lost" | "excluded" | "expected";
  host: string;
  address: string;
  isPaused: boolean;
  slotCount: number;
  doneCount: number;
  failedCount: number;
  /** Keys of the tasks that it runs: job, stage and partition. */
  readonly running: Set<string>;
}

type Tone = "" | "good" | "bad" | "busy" | "soft";

interface Notice {
  readonly atMs: number;
  readonly text: string;
  readonly tone: Tone;
}

interface ClusterState {
  master: string | undefined;
  term: number;
  lastMs: number;
  readonly workers: Map<string, WorkerView>;
  readonly jobs: Map<string, JobView>;
  /** The last report of each query on a stream. */
  readonly streams: Map<string, ClusterEvent>;
  readonly notices: Notice[];
}
