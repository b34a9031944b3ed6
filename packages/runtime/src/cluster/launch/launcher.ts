import { showValue, warnOnce } from "@tutti/stdx";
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
  /** Leaves nothing behind if it rejects. */
  start(request: LaunchRequest): Promise<LaunchedWorkers>;
}

/** Starts workers. Accepts what untyped launchers return: methods that are not async, no `explain`, or a string as the problem. */
export async function startLauncher(launcher: Launcher, request: LaunchRequest): Promise<LaunchedWorkers | undefined> {
  const launched = await launcher.start(request);
  if (typeof launched?.close !== "function") {
    const what = `start must return { scale, explain, close }, got ${showValue(launched)}`;
    warnOnce(`startClusterExecutor: launch: ${what}; without close, the workers outlive the executor`);
  }
  if (!launched) return undefined;
  return {
    scale: async (count) => await launched.scale(count),
    async explain() {
      const problem: LaunchProblem | string | undefined = await launched.explain?.();
      return typeof problem === "string" ? { reason: problem, isFinal: false } : problem;
    },
    close: async () => await launched.close?.(),
  };
}

/** Exit status of `tutti worker` after `--master-wait-ms`. A launcher must not start such a worker again. */
export const noMasterStatus = 3;
