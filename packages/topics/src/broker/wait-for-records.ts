import { offAbort, onAbort } from "@tutti/stdx";
import type { Isolation, Partition } from "./partition.ts";

export interface FetchTarget {
  readonly partition: Partition;
  readonly offset: number;
}

interface WaitOptions {
  readonly isolation: Isolation;
  /** On the clock of `performance`. Default: no deadline. */
  readonly deadlineMs?: number;
  readonly signal: AbortSignal;
}

/** Waits until a partition has records after its offset or is deleted, the time is over, or the signal is aborted. */
export function waitForRecords(targets: readonly FetchTarget[], options: WaitOptions): Promise<void> {
  const { isolation, deadlineMs, signal } = options;
  const isReady = ({ partition, offset }: FetchTarget): boolean =>
    partition.isDeleted || offset !== partition.endFor(isolation);
  if (signal.aborted || targets.some(isReady)) return Promise.resolve();
  const restMs = deadlineMs === undefined ? undefined : Math.ceil(deadlineMs - performance.now());
  if (restMs !== undefined && restMs <= 0) return Promise.resolve();
  return new Promise((resolve) => {
    const finish = (): void => {
      clearTimeout(timer);
      offAbort(signal, finish);
      for (const { partition } of targets) partition.offChanged(check);
      resolve();
    };
    const check = (): void => {
      if (targets.some(isReady)) finish();
      else for (const { partition } of targets) partition.onceChanged(check);
    };
    const timer = restMs === undefined ? undefined : setTimeout(finish, restMs);
    onAbort(signal, finish);
    check();
  });
}
