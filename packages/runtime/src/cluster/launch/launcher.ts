import type { ClusterAddress } from "../wire/cluster-link.ts";

/** The data with which workers register. */
export interface LaunchRequest {
  /** Address of the master. */
  readonly master: ClusterAddress;
  /** The cluster's secret, for the variable `TUTTI_SECRET`. It must not appear in a command line. */
  readonly secret: string;
  /** Number of workers to start. */
  readonly count: number;
}

/** Why workers are missing. */
export interface LaunchProblem {
  /** Describes the problem, for people. */
  readonly reason: string;
  /** True if waiting does not help. */
  readonly isFinal: boolean;
}

/** The workers that a {@link Launcher} has started. */
export interface LaunchedWorkers {
  /** Asks for another number of workers. Does not wait for them. Calls of `scale` and `close` never overlap. */
  scale(count: number): Promise<void>;
  /** Called about once a second while workers are missing. undefined: no problem is known. */
  explain(): Promise<LaunchProblem | undefined>;
  /** Ends all workers, and removes everything that the launcher has created. */
  close(): Promise<void>;
}

/** Starts workers for `startClusterExecutor`, such as `tutti worker --master …` in containers. */
export interface Launcher {
  /** Leaves nothing behind if it rejects. If it returns after `workerWaitMs`, its workers are closed at once. */
  start(request: LaunchRequest): Promise<LaunchedWorkers>;
}

/** Exit status of `tutti worker` after `--master-wait-ms`. A launcher must not start such a worker again. */
export const noMasterStatus = 3;
