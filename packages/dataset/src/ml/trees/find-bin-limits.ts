import type { FeatureBlocks } from "../data/feature-blocks.ts";
import { readSample } from "../data/read-sample.ts";

/**
 * Cuts the values of each feature into bins with about the same number of rows. Returns the upper limits of the bins, without that of the
 * last one. If there are at most `binsMax` different values, each has a bin of its own.
 */
export async function findBinLimits(blocks: FeatureBlocks, binsMax: number): Promise<readonly Float64Array[]> {
  const { width, values, rowCount } = await readSample(blocks);
  return Array.from({ length: width - 1 }, (_, feature) => {
    const column = Float64Array.from({ length: rowCount }, (_row, row) => values[row * width + feature] as number);
    return limitsOf(column.sort(), binsMax);
  });
}

function limitsOf(sorted: Float64Array, binsMax: number): Float64Array {
  const different = sorted.filter((value, index) => value !== sorted[index - 1]);
  const between = (low: number, high: number): number => low + (high - low) / 2;
  if (different.length <= binsMax)
    return Float64Array.from({ length: different.length - 1 }, (_, index) =>
      between(different[index] as number, different[index + 1] as number),
    );
  const limits = Array.from({ length: binsMax - 1 }, (_, index) => {
    const at = Math.floor(((index + 1) * sorted.length) / binsMax);
    return between(sorted[at - 1] as number, sorted[at] as number);
  });
  return Float64Array.from(new Set(limits));
}
