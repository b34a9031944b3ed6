import { classFinder } from "./classes.ts";
import { intsIn, sharedCopy, sharedDoubles, shortsIn } from "./shared-arrays.ts";
import { isSparseBlock, labelsIn, type AnyBlock } from "./sparse-block.ts";
import { positionOf } from "./value-counts.ts";

/** Rows whose features are numbers of bins. */
export interface BinnedBlock {
  /** Number of features. */
  readonly width: number;
  /** Packed integers of 16 bits, row by row. */
  readonly bins: Float64Array;
  /** Index of the class, or the distance of the label from its mean. */
  readonly labels: Float64Array;
  /** undefined: each row has the weight 1. */
  readonly weights: Float64Array | undefined;
}

export interface BinArgs {
  /** For each feature: the upper limits of its bins in ascending order, without that of the last bin. */
  readonly limits: readonly Float64Array[];
  /** Values of the label in ascending order. Empty: the label is a number to predict. */
  readonly classes: readonly number[];
  /** Mean of a label that is a number. */
  readonly mean: number;
}

export function binKernel(blocks: readonly AnyBlock[], { limits, classes, mean }: BinArgs): readonly BinnedBlock[] {
  const labelOf = classes.length > 0 ? classFinder(classes) : (label: number): number => label - mean;
  const width = limits.length;
  const zeros = Uint16Array.from(limits, (own) => positionOf(own, 0));
  return blocks.map((block) => {
    const labels = sharedCopy(labelsIn(block).map(labelOf));
    const packed = sharedDoubles(Math.ceil((labels.length * width) / 4));
    const [bins, { values }] = [shortsIn(packed), block];
    if (isSparseBlock(block)) {
      const [starts, indices] = [intsIn(block.starts), intsIn(block.indices)];
      for (let row = 0; row < labels.length; row += 1) {
        bins.set(zeros, row * width);
        for (let at = starts[row] as number; at < (starts[row + 1] as number); at += 1) {
          const feature = indices[at] as number;
          bins[row * width + feature] = positionOf(limits[feature] as Float64Array, values[at] as number);
        }
      }
    } else {
      for (const [feature, own] of limits.entries()) {
        for (let row = 0; row < labels.length; row += 1)
          bins[row * width + feature] = positionOf(own, values[row * block.width + feature] as number);
      }
    }
    return { width, bins: packed, labels, weights: block.weights && sharedCopy(block.weights) };
  });
}
