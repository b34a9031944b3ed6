import type { BinnedBlock } from "./bins.ts";
import { toShares, type Loss } from "./gradient.ts";
import { nodeOf, type GrowingTree } from "./grow-trees.ts";
import { floatsIn, sharedDoubles, shortsIn } from "./shared-arrays.ts";

/** The state of boosting for the rows of a block. The value for a score and a row is at `score * rowCount + row`. */
export interface BoostedBlock {
  readonly scores: Float64Array;
  /** Packed pairs of floats: the first and second derivative of the loss, times the weight of the row. */
  readonly slopes: Float64Array;
}

/** A finished tree. */
export interface BoostTree extends GrowingTree {
  /** For each leaf: the value that it adds to the score. */
  readonly values: Float64Array;
}

export interface BoostArgs {
  readonly loss: Loss;
  /** The scores of rows without a state. */
  readonly baselines: readonly number[];
  /** Trees to add to the scores in turn. */
  readonly trees: readonly BoostTree[];
}

type Boosted = readonly [BinnedBlock, BoostedBlock];

/** Adds trees to the scores, and computes the derivatives for the next trees. */
export function boostKernel(blocks: readonly (BinnedBlock | Boosted)[], args: BoostArgs): readonly BoostedBlock[] {
  const { baselines, trees } = args;
  return blocks.map((given) => {
    const [block, state] = "bins" in given ? [given, undefined] : given;
    const [rowCount, bins, { width }] = [block.labels.length, shortsIn(block.bins), block];
    const scores = sharedDoubles(rowCount * baselines.length);
    if (state !== undefined) scores.set(state.scores);
    else for (const [k, baseline] of baselines.entries()) scores.fill(baseline, k * rowCount, (k + 1) * rowCount);
    for (const [index, tree] of trees.entries()) {
      const first = (index % baselines.length) * rowCount;
      for (let row = 0; row < rowCount; row += 1)
        scores[first + row] =
          (scores[first + row] as number) + (tree.values[nodeOf(tree, bins, row * width)] as number);
    }
    return { scores, slopes: slopesOf(block, scores, args.loss) };
  });
}

function slopesOf({ labels, weights }: BinnedBlock, scores: Float64Array, loss: Loss): Float64Array {
  const packed = sharedDoubles(scores.length);
  const slopes = floatsIn(packed);
  const rowCount = labels.length;
  const shares = new Float64Array(scores.length / rowCount);
  for (let row = 0; row < rowCount; row += 1) {
    const label = labels[row] as number;
    const weight = weights === undefined ? 1 : (weights[row] as number);
    if (loss !== "softmax") {
      const score = scores[row] as number;
      const predicted = loss === "squares" ? score : 1 / (1 + Math.exp(-score));
      slopes[2 * row] = weight * (predicted - label);
      slopes[2 * row + 1] = loss === "squares" ? weight : weight * predicted * (1 - predicted);
      continue;
    }
    for (let k = 0; k < shares.length; k += 1) shares[k] = scores[k * rowCount + row] as number;
    toShares(shares);
    for (let k = 0; k < shares.length; k += 1) {
      const share = shares[k] as number;
      slopes[2 * (k * rowCount + row)] = weight * (share - Number(k === label));
      slopes[2 * (k * rowCount + row) + 1] = weight * share * (1 - share);
    }
  }
  return packed;
}

export interface SlopeArgs {
  /** A tree for each score. */
  readonly trees: readonly GrowingTree[];
  readonly slotCount: number;
  /** Position of each feature's first bin in a histogram, and the number of all bins. */
  readonly firstBins: Int32Array;
}

/** Sums the rows of the growing nodes. Both derivatives and the number of rows of a bin are at `3 * (slot * binCount + bin)`. */
export function slopeSumsKernel(blocks: readonly Boosted[], { trees, slotCount, firstBins }: SlopeArgs): Float64Array {
  const size = 3 * (firstBins.at(-1) as number);
  const sums = new Float64Array(slotCount * size);
  const offsets = firstBins.map((bin) => 3 * bin);
  const rowsMax = Math.max(0, ...blocks.map(([{ labels }]) => labels.length));
  const [rows, slots] = [new Int32Array(rowsMax + 1), new Int32Array(rowsMax + 1)];
  for (const [block, state] of blocks) {
    const [rowCount, bins, { width }] = [block.labels.length, shortsIn(block.bins), block];
    for (const [score, tree] of trees.entries()) {
      if (!tree.slots.some((slot) => slot >= 0)) continue;
      let count = 0;
      for (let row = 0; row < rowCount; row += 1) {
        const slot = tree.slots[nodeOf(tree, bins, row * width)] as number;
        rows[count] = row;
        slots[count] = slot * size;
        count += Number(slot >= 0);
      }
      const slopes = floatsIn(state.slopes).subarray(2 * score * rowCount);
      addRows(sums, { rows: rows.subarray(0, count), slots, offsets }, { bins, width, slopes });
    }
  }
  return sums;
}

function addRows(
  sums: Float64Array,
  { rows, slots, offsets }: { readonly rows: Int32Array; readonly slots: Int32Array; readonly offsets: Int32Array },
  { bins, width, slopes }: { readonly bins: Uint16Array; readonly width: number; readonly slopes: Float32Array },
): void {
  for (let index = 0; index < rows.length; index += 1) {
    const row = rows[index] as number;
    const first = slots[index] as number;
    const slope = slopes[2 * row] as number;
    const curvature = slopes[2 * row + 1] as number;
    const start = row * width;
    for (let feature = 0; feature < width; feature += 1) {
      const at = (first + (offsets[feature] as number) + 3 * (bins[start + feature] as number)) | 0;
      sums[at] = (sums[at] as number) + slope;
      sums[at + 1] = (sums[at + 1] as number) + curvature;
      sums[at + 2] = (sums[at + 2] as number) + 1;
    }
  }
}
