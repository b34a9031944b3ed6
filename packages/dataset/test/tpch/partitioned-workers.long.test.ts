import { createContextOnWorkers } from "../rdd/on-workers.ts";
import { testPartitionedQueries } from "./partitioned.ts";

testPartitionedQueries({
  // Even small skewed partitions are shared among tasks.
  open: (options) => createContextOnWorkers({ ...options, skewedRowsMin: 0 }),
  scale: 0.01,
  broadcastBytesMax: 0,
  offset: 3,
});
