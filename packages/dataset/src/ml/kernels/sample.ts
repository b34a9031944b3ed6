import { createPrng, mixSeed } from "@tutti/stdx";
import { copyRow, rowCountIn, type AnyBlock } from "./sparse-block.ts";

export interface SampleArgs {
  readonly width: number;
  readonly rowsMax: number;
  readonly seed: number;
}

/** Draws at most `rowsMax` rows. Each has the same chance, and they keep their order. */
export function sampleKernel(
  blocks: readonly AnyBlock[],
  { width, rowsMax, seed }: SampleArgs,
  partition: number,
): { readonly values: Float64Array; readonly totalCount: number } {
  const prng = createPrng(mixSeed(seed, partition));
  const totalCount = blocks.reduce((sum, block) => sum + rowCountIn(block), 0);
  let left = totalCount;
  let wanted = Math.min(totalCount, rowsMax);
  const sampled = new Float64Array(wanted * width);
  let end = 0;
  for (const block of blocks) {
    const rowCount = rowCountIn(block);
    for (let row = 0; row < rowCount && wanted > 0; row += 1) {
      if (prng.nextUnit() * left < wanted) {
        copyRow(block, row, sampled.subarray(end, end + width));
        end += width;
        wanted -= 1;
      }
      left -= 1;
    }
  }
  return { values: sampled, totalCount };
}
