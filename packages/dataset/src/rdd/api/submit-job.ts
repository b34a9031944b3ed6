import type { JobResult, RunOptions } from "@tutti/runtime";
import { detailOf } from "@tutti/stdx";
import { isRuntimeError } from "../../base/dataset-error.ts";
import { raiseWarningNotes } from "../../base/warnings/task-warnings.ts";
import { addDetachedNotes, addNotes } from "../accumulator.ts";
import { explainFailure } from "../planning/explain-failure.ts";
import type { PlannedJob } from "../planning/plan-job.ts";
import type { RddHost, RunParts } from "./rdd-handle.ts";

/** A job as the executor gets it. */
export type FinalJob = Pick<PlannedJob, "graph" | "keeps"> & { readonly deferNotes?: RunParts["deferNotes"] };

/** Runs a job, and passes its warnings, its kept outputs and its accumulators to the context. */
export async function submitJob(
  host: RddHost,
  { graph, keeps, deferNotes }: FinalJob,
  options: RunOptions,
): Promise<JobResult> {
  const executor = host.executor();
  const running = executor.run(graph, options);
  const result = await running.catch((thrown: unknown) => {
    // A task can miss kept outputs before the executor reports their loss. The next attempt must not read them again.
    const isLost = isRuntimeError(thrown) && thrown.code === "kept-lost";
    const lostKey = isLost ? detailOf(thrown, "kept-lost")?.key : undefined;
    if (lostKey !== undefined && host.kept.delete(lostKey)) executor.release(lostKey);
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
  if (executor.isDetached !== true) addNotes(result.notes, host.accumulators);
  else if (deferNotes === undefined) addDetachedNotes(result.notes, host.accumulators);
  else deferNotes(() => addDetachedNotes(result.notes, host.accumulators));
  return result;
}
