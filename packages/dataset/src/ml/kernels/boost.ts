import { assert } from "@tutti/stdx";
import type { BinnedBlock } from "./bins.ts";
import { toShares, type Loss } from "./gradient.ts";
import { blockRowsMax } from "./feature-block.ts";
import { nodeFinder, stepDown, stepTable, type GrowingTree } from "./grow-trees.ts";
import { floatsIn, intsIn, sharedDoubles, shortsIn } from "./shared-arrays.ts";
import { openSlopeHistograms } from "./slope-histograms.ts";

/** The state of boosting for the rows of a block. The value for a score and a row is at `score * rowCount + row`. */
export interface BoostedBlock {
  readonly scores: Float64Array;
  /** Packed pairs of floats: the first and second derivative of the loss, times the weight of the row. */
  readonly slopes: Float64Array;
  /** Packed integers, for a state that changes in place: the node of the growing tree that each row has reached. */
  readonly nodes: Float64Array;
  /** One number: the round that the state belongs to. -1 while it changes. */
  readonly round: Float64Array;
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
  /** The round that begins. */
  readonly round: number;
  /** True if tasks change the state instead of copying it. */
  readonly isInPlace: boolean;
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
    const made: BoostedBlock = {
      scores,
      slopes: sharedDoubles(scores.length),
      nodes: sharedDoubles(args.isInPlace ? Math.ceil(scores.length / 2) : 0),
      round: sharedDoubles(1).fill(args.round),
    };
    writeSlopes([block, made], args.loss);
    return made;
  });
}

/**
 * Does the work of `boostKernel` in the memory of the state, because new memory for each round costs as much as the round. Returns
 * false if the state must be computed again: it is a copy from a file, or an earlier attempt has changed it.
 */
export function boostInPlaceKernel(blocks: readonly Boosted[], { loss, trees, round }: BoostArgs): boolean {
  if (!blocks.every(([, state]) => isShared(state) && state.round[0] === round - 1)) return false;
  const tables = trees.map(stepTable);
  for (const [block, state] of blocks) {
    const rowCount = block.labels.length;
    state.round[0] = -1;
    for (const [score, { values }] of trees.entries()) {
      const nodes = nodesOf([block, state], score);
      stepDown(tables[score] as Int32Array, block, nodes);
      addLeaves(state.scores.subarray(score * rowCount, (score + 1) * rowCount), nodes, values);
      nodes.fill(0);
    }
    writeSlopes([block, state], loss);
    state.round[0] = round;
  }
  return true;
}

function isShared({ round }: BoostedBlock): boolean {
  return round.buffer instanceof SharedArrayBuffer;
}

function nodesOf([{ labels }, { nodes }]: Boosted, score: number): Int32Array {
  return intsIn(nodes).subarray(score * labels.length, (score + 1) * labels.length);
}

function addLeaves(scores: Float64Array, nodes: Int32Array, values: Float64Array): void {
  for (let row = 0; row < scores.length; row += 1)
    scores[row] = (scores[row] as number) + (values[nodes[row] as number] as number);
}

function writeSlopes([{ labels, weights }, { scores, slopes: packed }]: Boosted, loss: Loss): void {
  const slopes = floatsIn(packed);
  const rowCount = labels.length;
  const shares = new Float64Array(scores.length / rowCount);
  for (let row = 0; row < rowCount; row += 1) {
    const label = labels[row] as number;
    const weight = weights === undefined ? 1 : (weights[row] as number);
    if (loss !== "softmax") {
      const score = scores[row] as number;
      const predicted = loss === "squares" ? score : 1 / (1 + roughExp(-score));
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
}

/** Powers of e from -16 to 16, in steps of 1/64. */
const powers = Float64Array.from({ length: 2049 }, (_, step) => Math.exp(step / 64 - 16));

/** Approximates `Math.exp` from a table. The result has nine digits, which is enough for a float. */
function roughExp(x: number): number {
  if (!(x > -16 && x < 16)) return Math.exp(x);
  const step = (x * 64 + 1024.5) | 0;
  const rest = x - (step - 1024) * 0.015625;
  return (powers[step] as number) * (1 + rest * (1 + rest * (0.5 + rest * (1 / 6))));
}

export interface SlopeArgs extends Pick<BoostArgs, "round" | "isInPlace"> {
  /** A tree for each score. */
  readonly trees: readonly GrowingTree[];
  readonly slotCount: number;
  /** Position of each feature's first bin in a histogram, and the number of all bins. */
  readonly firstBins: Int32Array;
}

/** Sums the rows of the growing nodes. Both derivatives and the number of rows of a bin are at `3 * (slot * binCount + bin)`. */
export function slopeSumsKernel(blocks: readonly Boosted[], args: SlopeArgs): Float64Array {
  const { trees, slotCount, firstBins } = args;
  assert(
    blocks.every(([, { round }]) => round[0] === args.round),
    "the state belongs to the round",
  );
  const nodesMax = trees.reduce((most, { slots }) => Math.max(most, slots.length), 0);
  const histograms = openSlopeHistograms(firstBins, { slotCount, nodesMax });
  const found = new Int32Array(blockRowsMax);
  for (const [score, tree] of trees.entries()) {
    if (!tree.slots.some((slot) => slot >= 0)) continue;
    const [findNodes, add] = [nodeFinder(tree), histograms.adderFor(tree)];
    for (const [block, state] of blocks) {
      const rowCount = block.labels.length;
      const isInPlace = args.isInPlace && isShared(state);
      const nodes = isInPlace ? nodesOf([block, state], score) : found.subarray(0, rowCount);
      // A tree gains at most one level between the jobs that read it. A repeated step changes nothing.
      if (!isInPlace) findNodes(block, nodes);
      const slopes = floatsIn(state.slopes).subarray(2 * score * rowCount, 2 * (score + 1) * rowCount);
      add({ bins: shortsIn(block.bins), slopes, nodes });
    }
  }
  return histograms.sums();
}
