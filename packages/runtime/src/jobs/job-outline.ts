import type { JobEvents, StageOutline } from "../core/job-events.ts";
import { stageReadBy, type JobGraph } from "../core/job.ts";

/** Returns the stages of a job as planned, before skewed slices are divided. */
function outlineOf({ stages }: JobGraph): readonly StageOutline[] {
  return stages.map(({ id, name, label, inputs, partitionCount, division }) => ({
    stage: id,
    name,
    taskCount: partitionCount / (division?.sharesMax ?? 1),
    reads: inputs.flatMap((input) => stageReadBy(input) ?? []),
    shuffles: inputs.filter(({ kind }) => kind !== "listed").flatMap((input) => stageReadBy(input) ?? []),
    ...(label !== undefined && { label }),
    ...(division && { sharesMax: division.sharesMax }),
  }));
}

export function startOf(job: JobGraph, jobId: number, atMs: number): JobEvents["jobStarted"][0] {
  const { name, label } = job;
  const stages = outlineOf(job);
  const taskCount = stages.reduce((sum, stage) => sum + stage.taskCount, 0);
  return { jobId, name, ...(label === undefined ? {} : { label }), taskCount, stages, atMs };
}
