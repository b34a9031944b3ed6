import type { JobResult, RunOptions } from "@tutti/runtime";
import { raiseWarningNotes } from "../base/task-warnings.ts";
import { addNotes } from "./accumulator.ts";
import { explainFailure } from "./explain-failure.ts";
import type { PlannedJob } from "./plan-job.ts";
import type { RddHost } from "./rdd-handle.ts";

/** A job as the executor gets it. */
export type FinalJob = Pick<PlannedJob, "graph" | "keeps">;

/** Runs a job, and passes its warnings, its kept outputs and its accumulators to the context. */
export async function submitJob(host: RddHost, { graph, keeps }: FinalJob, options: RunOptions): Promise<JobResult> {
  const executor = host.executor();
  const result = await executor.run(graph, options).catch((thrown: unknown) => {
    throw explainFailure(thrown, graph);
  });
  try {
    raiseWarningNotes(result.notes);
  } catch (thrown) {
    // The next job must meet the warning again.
    for (const key of keeps.keys()) executor.release(key);
    throw thrown;
  }
  for (const [key, partitionCount] of keeps) {
    if (result.kept.includes(key)) host.kept.set(key, partitionCount);
  }
  addNotes(result.notes, host.accumulators);
  return result;
}
