// Releases up to 0.1.6 describe the output of a task with a list for each slice, even if it is empty.
import type { Identity } from "@tutti/link";
import { fromBlockLists, groupBySlice, type SlicedBlocks } from "../../core/sliced-blocks.ts";
import type { FileRange, TaskDone } from "./messages.ts";

/** The part of a master's introduction that lets workers leave out empty slices. */
export const takesSparseSlices = { slices: "sparse" } as const;

/** Returns the output of a task, whichever release has sent it. */
export function readSlices({ slices }: TaskDone): SlicedBlocks<FileRange> {
  return "blocks" in slices ? slices : fromBlockLists(slices);
}

/** Returns the end of a task in a form that this master reads. */
export function adaptToMaster(done: TaskDone, master: Identity | undefined): TaskDone {
  if (master?.about?.["slices"] === takesSparseSlices.slices) return done;
  const slices = readSlices(done);
  const groups = groupBySlice([slices]);
  return { ...done, slices: Array.from({ length: slices.sliceCount }, (_, slice) => groups.get(slice) ?? []) };
}
