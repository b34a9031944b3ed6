import type { BatchEnd, Call, CallLane, RunningBatch } from "../../calls/call-lane.ts";
import type { SentFunction } from "../../calls/function-table.ts";
import { batchEndOf } from "../wire/batch-end.ts";
import { batchMessage, countFitting } from "../wire/batch-limits.ts";
import { type ClusterFunctions, createClusterFunctions } from "../wire/cluster-functions.ts";
import type { WorkerHandle } from "./worker-handle.ts";
import type { WorkerPool } from "./worker-pool.ts";

/** Runs calls on the workers that jobs use, too. */
export function createClusterCalls(pool: WorkerPool): CallLane<SentFunction> {
  const functions = createClusterFunctions("", (keys) => {
    for (const worker of pool.all()) worker.forget(keys);
  });
  return {
    ...functions,
    isSerialized: true,
    slotCount: () => Math.max(1, pool.slotCount()),
    countFitting,
    run: (batch) => runOnWorker(pool, batch, functions),
  };
}

/** The queue treats all calls as one job. */
const jobKey = "calls";

function runOnWorker(
  pool: WorkerPool,
  batch: readonly Call<SentFunction>[],
  functions: ClusterFunctions,
): RunningBatch {
  const id = `calls ${pool.newId()}`;
  let worker: WorkerHandle | undefined;
  const run = async (): Promise<BatchEnd> => {
    worker = await pool.borrow(jobKey);
    try {
      return batchEndOf(await worker.ask(id, batchMessage(id, functions.announce(worker, batch))));
    } finally {
      if (worker !== undefined) pool.giveBack(worker, jobKey);
    }
  };
  return { end: run(), abandon: () => worker?.channel.send({ kind: "cancel", ids: [id] }) };
}
