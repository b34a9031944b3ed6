// Compares the contents of blocks on workers by their checksums, without fetching them.
import { hash } from "node:crypto";
import type { SlicedBlocks } from "../../core/sliced-blocks.ts";
import type { ClusterBlock, FileRange } from "../wire/messages.ts";

/**
 * Returns `AttemptOutput.digest`. The same rows in other blocks have another digest, which only costs repeated work.
 */
export function outputDigest({ blocks, sliceIndexes }: SlicedBlocks<FileRange>): string {
  return digestOf(blocks.map(({ crc32 }) => crc32).concat(sliceIndexes));
}

/**
 * Returns the end of the id of an attempt that reads these blocks, such as `_3fa2c81d09be`. Workers report ids to a new
 * master, and the log has those of kept outputs. So any master can tell whether an attempt has read the input that its
 * task has today. It is empty if no input comes from another task.
 */
export function inputSuffix(inputs: readonly (readonly ClusterBlock[])[]): string {
  const words: number[] = [];
  for (const [index, blocks] of inputs.entries()) {
    for (const block of blocks) if (block.kind === "held") words.push(index, block.crc32);
  }
  return words.length === 0 ? "" : `_${digestOf(words)}`;
}

/** Returns the {@link inputSuffix} of an id. */
export function inputSuffixOf(taskId: string): string {
  return /_[0-9a-f]+$/.exec(taskId)?.[0] ?? "";
}

function digestOf(words: readonly number[]): string {
  return hash("sha256", Uint32Array.from(words)).slice(0, 12);
}
