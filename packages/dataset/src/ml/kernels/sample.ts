import { createPrng, mixSeed } from "@tutti/stdx";
import type { FeatureBlock } from "./feature-block.ts";

export interface SampleArgs {
  readonly rowsMax: number;
  readonly seed: number;
}

/** Draws at most `rowsMax` rows. Each has the same chance, and they keep their order. */
export function sampleKernel(
  blocks: readonly FeatureBlock[],
  { rowsMax, seed }: SampleArgs,
  partition: number,
): { readonly values: Float64Array; readonly totalCount: number } {
  const width = blocks[0]?.width ?? 1;
  const prng = createPrng(mixSeed(seed, partition));
  const totalCount = blocks.reduce((sum, { values }) => sum + values.length / width, 0);
  let left = totalCount;
  let wanted = Math.min(totalCount, rowsMax);
  const sampled = new Float64Array(wanted * width);
  let end = 0;
  for (const { values } of blocks) {
    for (let start = 0; start < values.length && wanted > 0; start += width) {
      if (prng.nextUnit() * left < wanted) {
        for (let i = 0; i < width; i += 1) sampled[end + i] = values[start + i] as number;
        end += width;
        wanted -= 1;
      }
      left -= 1;
    }
  }
  return { values: sampled, totalCount };
}
