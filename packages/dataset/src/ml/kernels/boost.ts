import type { BinnedBlock } from "./bins.ts";
import { toShares, type Loss } from "./gradient.ts";
import { blockRowsMax } from "./feature-block.ts";
import { nodeFinder, type GrowingTree } from "./grow-trees.ts";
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
  const finders = trees.map(nodeFinder);
  const nodes = new Int32Array(blockRowsMax);
  return blocks.map((given) => {
    const [block, state] = "bins" in given ? [given, undefined] : given;
    const rowCount = block.labels.length;
    const scores = sharedDoubles(rowCount * baselines.length);
    if (state !== undefined) scores.set(state.scores);
    else for (const [k, baseline] of baselines.entries()) scores.fill(baseline, k * rowCount, (k + 1) * rowCount);
    for (const [index, tree] of trees.entries()) {
      finders[index]?.(block, nodes);
      const first = (index % baselines.length) * rowCount;
      addLeaves(scores.subarray(first, first + rowCount), nodes, tree.values);
    }
    return { scores, slopes: slopesOf(block, scores, args.loss) };
  });
}

function addLeaves(scores: Float64Array, nodes: Int32Array, values: Float64Array): void {
  for (let row = 0; row < scores.length; row += 1)
    scores[row] = (scores[row] as number) + (values[nodes[row] as number] as number);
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
  const [nodes, rows] = [new Int32Array(blockRowsMax), new Int32Array(blockRowsMax)];
  for (const [score, tree] of trees.entries()) {
    if (!tree.slots.some((slot) => slot >= 0)) continue;
    const findNodes = nodeFinder(tree);
    const firsts = tree.slots.map((slot) => slot * size);
    for (const [block, state] of blocks) {
      const rowCount = block.labels.length;
      findNodes(block, nodes);
      const count = chooseRows(nodes.subarray(0, rowCount), firsts, rows);
      const slopes = floatsIn(state.slopes).subarray(2 * score * rowCount);
      addRows(
        sums,
        { rows: rows.subarray(0, count), firsts: nodes, offsets },
        { bins: shortsIn(block.bins), width: block.width, slopes },
      );
    }
  }
  return sums;
}

/** Lists the rows of growing nodes, and replaces `nodes` by the positions of their histograms. Returns the number of these rows. */
function chooseRows(nodes: Int32Array, firsts: Int32Array, rows: Int32Array): number {
  let count = 0;
  for (let row = 0; row < nodes.length; row += 1) {
    const first = firsts[nodes[row] as number] as number;
    rows[count] = row;
    nodes[count] = first;
    count += 1 + (first >> 31);
  }
  return count;
}

/** Adds two rows at a time, because the additions of one row wait for its bins. Integer operations spare the checks for overflow. */
function addRows(
  sums: Float64Array,
  { rows, firsts, offsets }: { readonly rows: Int32Array; readonly firsts: Int32Array; readonly offsets: Int32Array },
  { bins, width, slopes }: { readonly bins: Uint16Array; readonly width: number; readonly slopes: Float32Array },
): void {
  for (let index = 0; index < rows.length; index += 2) {
    // A last single row is paired with itself, with the factor 0.
    const other = Math.min(index + 1, rows.length - 1);
    const factor = other - index;
    const rowA = rows[index] as number;
    const rowB = rows[other] as number;
    const firstA = firsts[index] as number;
    const firstB = firsts[other] as number;
    const slopeA = slopes[2 * rowA] as number;
    const slopeB = factor * (slopes[2 * rowB] as number);
    const curvatureA = slopes[2 * rowA + 1] as number;
    const curvatureB = factor * (slopes[2 * rowB + 1] as number);
    const startA = Math.imul(rowA, width);
    const startB = Math.imul(rowB, width);
    for (let feature = 0; feature < width; feature += 1) {
      const offset = offsets[feature] as number;
      const a = (firstA + offset + Math.imul(3, bins[(startA + feature) | 0] as number)) | 0;
      const b = (firstB + offset + Math.imul(3, bins[(startB + feature) | 0] as number)) | 0;
      sums[a] = (sums[a] as number) + slopeA;
      sums[(a + 1) | 0] = (sums[(a + 1) | 0] as number) + curvatureA;
      sums[(a + 2) | 0] = (sums[(a + 2) | 0] as number) + 1;
      sums[b] = (sums[b] as number) + slopeB;
      sums[(b + 1) | 0] = (sums[(b + 1) | 0] as number) + curvatureB;
      sums[(b + 2) | 0] = (sums[(b + 2) | 0] as number) + factor;
    }
  }
}
