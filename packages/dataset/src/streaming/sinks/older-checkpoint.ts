import type { SinkQuery } from "../stream-sink.ts";

/**
 * Describes the problem if an output has a batch that the checkpoint has never started, as after a restore. The query would give that
 * number to other rows, and the sink would skip them. undefined: there is no problem.
 */
export function olderCheckpointProblem(
  output: string,
  lastBatch: number,
  query: SinkQuery | undefined,
): string | undefined {
  if (query === undefined || lastBatch <= query.startedBatch) return undefined;
  const cause = `${output} has batch ${lastBatch} of this stream, which its checkpoint has not started`;
  return `${cause}, so the checkpoint is older than the output, and new rows would be skipped up to that batch; use the latest checkpoint, or write to another output`;
}
