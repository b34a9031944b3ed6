import { inParallel } from "@tutti/stdx";
import { throwIfAborted } from "../../base/aborted.ts";
import type { QueryRun } from "../../frame/session/frame-engine.ts";
import type { Split } from "../../frame/tables/table-source.ts";
import type { SplitStore } from "./split-store.ts";

export interface SplitLoad extends Omit<QueryRun, "local"> {
  readonly splits: readonly Split<unknown>[];
  /** The number of splits that are read at once. */
  readonly concurrency: number;
  /** The number of rows after which the query needs no more. undefined: it needs all. */
  readonly limit: number | undefined;
}

const reportEveryMs = 200;

/** Reads splits in this thread. When the promise settles, no reader is running. */
export async function loadSplits(store: SplitStore, load: SplitLoad): Promise<void> {
  const { splits, concurrency, limit = Infinity, scope: outer, onProgress } = load;
  const failed = new AbortController();
  const scope = outer.child(AbortSignal.any([outer.signal, failed.signal]));
  const rowsEstimated = splits.reduce((sum, { rowCount = 0 }) => sum + rowCount, 0);
  let rowsDone = 0;
  let splitsDone = 0;
  const report = (): void => {
    const share = Math.max(
      splitsDone / splits.length,
      rowsEstimated > 0 ? Math.min(0.99, rowsDone / rowsEstimated) : 0,
    );
    onProgress?.({ share, rowsDone, rowsTotal: Math.max(rowsEstimated, rowsDone) });
  };
  const timer = onProgress && setInterval(report, reportEveryMs);
  const loadSplit = async ({ part }: (typeof splits)[number]): Promise<void> => {
    if (rowsDone >= limit || scope.signal.aborted) return;
    await store.load(part, { scope, onRows: (count) => (rowsDone += count) >= limit });
    splitsDone += 1;
  };
  // The first split usually has enough rows for a limit.
  const workerCount = limit === Infinity ? concurrency : 1;
  await inParallel(splits, (split) => loadSplit(split).catch((thrown: unknown) => failed.abort(thrown)), workerCount);
  clearInterval(timer);
  throwIfAborted(outer.signal);
  failed.signal.throwIfAborted();
}
