import type { CallLane } from "../../calls/call-lane.ts";
import type { SentFunction } from "../../calls/function-table.ts";
import { batchEndOf } from "../wire/batch-end.ts";
import { batchMessage, countFitting } from "../wire/batch-limits.ts";
import { createClusterFunctions } from "../wire/cluster-functions.ts";
import type { WorkerHandle } from "./worker-handle.ts";
import { leasesOf, type WorkerPool } from "./worker-pool.ts";

/** Runs calls on the workers that jobs use, too. */
export function createClusterCalls(pool: WorkerPool): CallLane<SentFunction> {
  const functions = createClusterFunctions("", (keys) => {
    for (const worker of pool.all()) worker.forget(keys);
  });
  // The queue treats all calls as one job.
  const withWorker = leasesOf(pool, "calls");
  /** Ids on workers must differ from those of other masters. */
  const prefix = `calls ${pool.newId()} `;
  return {
    ...functions,
    isSerialized: true,
    slotCount: () => Math.max(1, pool.slotCount()),
    countFitting,
    run(batch, start) {
      const id = prefix + start.id;
      let worker: WorkerHandle | undefined;
      const end = withWorker(start, async (borrowed, isShared) => {
        worker = borrowed;
        const place = { id, beside: isShared ? prefix + start.beside : undefined };
        return batchEndOf(await worker.ask(id, batchMessage(place, functions.announce(worker, batch)), start.onNote));
      });
      return { end, abandon: () => worker?.channel.send({ kind: "cancel", ids: [id] }) };
    },
  };
}
