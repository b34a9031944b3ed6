import type { StoredBlock } from "../blocks/stored-block.ts";
import type { TaskMeasures } from "../core/job-events.ts";
import type { Stage } from "../core/job.ts";
import type { DoneMessage } from "../jobs/run-task.ts";

export function bytesOf(block: StoredBlock): number {
  return block instanceof Uint8Array ? block.length : block.bytes;
}

export function sumOfBytes(blocks: readonly StoredBlock[]): number {
  return blocks.reduce((sum, block) => sum + bytesOf(block), 0);
}

/** Returns the measures of a task that has succeeded on a thread. */
export function measuresOf(
  { inputRowCount, inputBytes, spilledBytes, ranMs, slices }: DoneMessage,
  stage: Stage | undefined,
  inputs: readonly (readonly StoredBlock[])[],
): TaskMeasures {
  const sentBytes = sumOfBytes(inputs.filter((_, index) => stage?.inputs[index]?.kind === "rows").flat());
  return {
    inputRowCount,
    inputBytes: inputBytes + sentBytes,
    shuffleReadBytes: sumOfBytes(inputs.flat()) - sentBytes,
    outputBytes: sumOfBytes(slices.blocks),
    spilledBytes,
    ranMs,
  };
}

/** Returns a function that numbers the threads of an executor in the order of their first tasks. */
export function threadNamer(): (thread: object) => string {
  const names = new WeakMap<object, string>();
  let count = 0;
  return (thread) => {
    const name = names.get(thread) ?? `thread ${(count += 1)}`;
    names.set(thread, name);
    return name;
  };
}
