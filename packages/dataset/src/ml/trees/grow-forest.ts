import { createPrng, type Prng } from "@tutti/stdx";
import { bestSplit, isPure, rowCountOf, totalOf, type NodeHistogram } from "./best-split.ts";
import type { Blocks, FeatureBlocks } from "../data/feature-blocks.ts";
import { findBinLimits } from "./find-bin-limits.ts";
import { statisticCount, type GrowingTree } from "../kernels/grow-trees.ts";
import { readClasses } from "../data/read-classes.ts";
import { readMoments } from "../data/read-moments.ts";
import type { TreeNode } from "./tree.ts";

export interface ForestSettings {
  readonly isClassifier: boolean;
  readonly treeCount: number;
  readonly depthMax: number;
  readonly leafRowsMin: number;
  readonly binsMax: number;
  /** Number of random features that may split a node. Default: all. */
  readonly choicesOf?: (featureCount: number) => number;
  /** Chooses the features, and draws the rows of each tree. undefined: each tree has all rows. */
  readonly seed: number | undefined;
}

interface GrowingNode {
  readonly depth: number;
  /** undefined until the first histogram of a root. */
  statistics: Float64Array | undefined;
  split?: { readonly feature: number; readonly bin: number; readonly child: number };
}

interface ForestParts extends ForestSettings {
  readonly limits: readonly Float64Array[];
  readonly classCount: number;
  readonly mean: number;
}

/** Maximum size of the histograms of a round. */
const histogramBytesMax = 32 * 1024 * 1024;

/**
 * Grows trees level by level. In each round, the partitions count their rows by node, feature and bin, and the best splits are chosen from
 * the sums. Returns the classes, which are empty for a regression, and the trees.
 */
export async function growForest(
  blocks: FeatureBlocks,
  settings: ForestSettings,
): Promise<{ readonly classes: readonly number[]; readonly trees: readonly TreeNode[] }> {
  const classes = settings.isClassifier ? await readClasses(blocks) : [];
  const mean = settings.isClassifier ? 0 : ((await readMoments(blocks, true)).means.at(-1) as number);
  const limits = await findBinLimits(blocks, settings.binsMax);
  const binned = blocks.derive("bin", { limits, label: settings.isClassifier ? { classes } : { mean } });
  try {
    const parts: ForestParts = { ...settings, limits, mean, classCount: classes.length };
    const prng = createPrng(settings.seed ?? 0);
    const trees = Array.from({ length: settings.treeCount }, (): GrowingNode[] => [
      { depth: 0, statistics: undefined },
    ]);
    for (let open = openNodes(trees, parts); open.length > 0; open = openNodes(trees, parts)) {
      await growNodes(trees, open, { binned, parts, prng });
    }
    return { classes, trees: trees.map((nodes) => finishNode(nodes, 0, parts)) };
  } finally {
    binned.release();
  }
}

interface OpenNode {
  readonly tree: number;
  readonly index: number;
}

/** Returns the nodes that can still be split. */
function openNodes(trees: readonly GrowingNode[][], { depthMax, classCount, leafRowsMin }: ForestParts): OpenNode[] {
  return trees.flatMap((nodes, tree) =>
    nodes.flatMap(({ depth, statistics, split }, index) => {
      if (split !== undefined || depth >= depthMax) return [];
      if (statistics === undefined) return [{ tree, index }];
      const isSettled = rowCountOf(statistics, classCount) < 2 * leafRowsMin || isPure(statistics, classCount);
      return isSettled ? [] : [{ tree, index }];
    }),
  );
}

interface GrowParts {
  readonly binned: Blocks;
  readonly parts: ForestParts;
  readonly prng: Prng;
}

async function growNodes(
  trees: readonly GrowingNode[][],
  open: readonly OpenNode[],
  { binned, parts, prng }: GrowParts,
): Promise<void> {
  const { limits, classCount, seed, choicesOf = (count) => count } = parts;
  const binCount = Math.max(...limits.map(({ length }) => length)) + 1;
  const choiceCount = choicesOf(limits.length);
  const nodeSize = choiceCount * binCount * statisticCount(classCount);
  const nodesMax = Math.max(1, Math.floor(histogramBytesMax / 8 / nodeSize));
  for (let from = 0; from < open.length; from += nodesMax) {
    const own = open.slice(from, from + nodesMax);
    const choices = Int32Array.from(own.flatMap(() => chooseFeatures(limits.length, choiceCount, prng)));
    const growing = trees.map((nodes, tree) => packTree(nodes, own, tree));
    const args = { trees: growing, slotCount: own.length, choices, binCount, classCount, seed };
    const histograms = addAll(await binned.run("grow", args));
    for (const [slot, { tree, index }] of own.entries()) {
      const values = histograms.subarray(slot * nodeSize, (slot + 1) * nodeSize);
      const ownChoices = choices.subarray(slot * choiceCount, (slot + 1) * choiceCount);
      splitNode(trees[tree] as GrowingNode[], index, {
        ...{ histogram: { values, choiceCount, binCount, classCount }, ownChoices },
        leafRowsMin: parts.leafRowsMin,
      });
    }
  }
}

function splitNode(
  nodes: GrowingNode[],
  index: number,
  {
    histogram,
    ownChoices,
    leafRowsMin,
  }: { readonly histogram: NodeHistogram; readonly ownChoices: Int32Array; readonly leafRowsMin: number },
): void {
  const node = nodes[index] as GrowingNode;
  node.statistics ??= totalOf(histogram);
  const best = bestSplit(histogram, leafRowsMin);
  if (best === undefined || isPure(node.statistics, histogram.classCount)) {
    // A node at the maximum depth stays a leaf.
    nodes[index] = { ...node, depth: Infinity };
    return;
  }
  const child = nodes.length;
  node.split = { feature: ownChoices[best.choice] as number, bin: best.bin, child };
  for (const statistics of [best.below, best.above]) nodes.push({ depth: node.depth + 1, statistics });
}

function packTree(nodes: readonly GrowingNode[], open: readonly OpenNode[], tree: number): GrowingTree {
  const slots = new Int32Array(nodes.length).fill(-1);
  for (const [slot, one] of open.entries()) if (one.tree === tree) slots[one.index] = slot;
  return {
    features: Int32Array.from(nodes, ({ split }) => split?.feature ?? -1),
    bins: Int32Array.from(nodes, ({ split }) => split?.bin ?? 0),
    children: Int32Array.from(nodes, ({ split }) => split?.child ?? 0),
    slots,
  };
}

/** Chooses `count` different features. */
function chooseFeatures(featureCount: number, count: number, prng: Prng): number[] {
  const all = Array.from({ length: featureCount }, (_, feature) => feature);
  if (count >= featureCount) return all;
  for (let place = 0; place < count; place += 1) {
    const other = place + Math.floor(prng.nextUnit() * (featureCount - place));
    [all[place], all[other]] = [all[other] as number, all[place] as number];
  }
  return all.slice(0, count);
}

function addAll(parts: readonly Float64Array[]): Float64Array {
  const total = new Float64Array(parts[0]?.length ?? 0);
  for (const part of parts)
    for (let i = 0; i < part.length; i += 1) total[i] = (total[i] as number) + (part[i] as number);
  return total;
}

function finishNode(nodes: readonly GrowingNode[], index: number, parts: ForestParts): TreeNode {
  const { split, statistics = new Float64Array(1) } = nodes[index] as GrowingNode;
  if (split === undefined) {
    const rowCount = rowCountOf(statistics, parts.classCount);
    // A tree may have drawn none of a few rows.
    if (rowCount === 0) {
      const { classCount, mean } = parts;
      return { values: classCount === 0 ? [mean] : new Array<number>(classCount).fill(1 / classCount) };
    }
    if (parts.classCount === 0) return { values: [parts.mean + (statistics[1] as number) / rowCount] };
    return { values: Array.from(statistics, (count) => count / rowCount) };
  }
  return {
    feature: split.feature,
    threshold: parts.limits[split.feature]?.[split.bin] as number,
    below: finishNode(nodes, split.child, parts),
    above: finishNode(nodes, split.child + 1, parts),
  };
}
