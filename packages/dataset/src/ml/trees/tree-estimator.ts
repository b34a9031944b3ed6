import type { ForeignOption, OptionNames } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import type { Column } from "../../frame/column.ts";
import type { DataFrame } from "../../frame/data-frame.ts";
import { when } from "../../frame/functions/core-functions.ts";
import { shorten } from "../../base/shorten.ts";
import { addClasses } from "../data/class-columns.ts";
import { addColumns, createModelFrom, featuresOf, numbersOf, type FeatureData } from "../create-model.ts";
import {
  allPresent,
  checkFeatures,
  doubleOf,
  featureColumns,
  featureNames,
  sumOfColumns,
  type FeatureList,
} from "../data/feature-columns.ts";
import { withBlocks } from "../data/feature-blocks.ts";
import { growForest, type ForestSettings } from "./grow-forest.ts";
import type { FitOptions } from "../stage.ts";
import { treeColumn, treesOf, type TreeNode } from "./tree.ts";
import { checkFitOptions } from "../ml-options.ts";

/** Options of all trees. */
export interface TreeOptions<F extends string, L extends string> {
  /** Columns to predict from. Spark: `featuresCol`. */
  readonly features: readonly F[];
  /** Column to predict: a number, or a class as a boolean or a number. Spark: `labelCol`. */
  readonly label: L;
  /** Maximum number of splits from the root to a leaf. Default: 5. Spark: `maxDepth`. */
  readonly depthMax?: number;
  /** Minimum number of rows in a leaf. Default: 1. Spark: `minInstancesPerNode`. */
  readonly leafRowsMin?: number;
  /** Maximum number of thresholds that a feature has, plus one. Default: 32. Spark: `maxBins`. */
  readonly binsMax?: number;
}

/** Plain data of trees that predict a number. */
export interface RegressionTreeData extends FeatureData {
  /** The prediction is the mean of the trees. */
  readonly trees: readonly TreeNode[];
}

/** Plain data of trees that predict a class. */
export interface ClassTreeData extends RegressionTreeData {
  /** Values of the label, in ascending order. */
  readonly classes: readonly number[];
}

interface TreeEstimatorParts {
  /** The function that users call, for errors. */
  readonly operation: string;
  readonly kind: string;
  readonly options: TreeOptions<string, string>;
  readonly forest: Pick<ForestSettings, "isClassifier" | "treeCount" | "choicesOf" | "seed">;
}

const defaultDepthMax = 5;

export const treeNames: OptionNames<TreeOptions<string, string>> = {
  features: true,
  label: true,
  depthMax: true,
  leafRowsMin: true,
  binsMax: true,
};

/** Spark's name. To ignore it would grow trees of another depth. */
export const maxDepth: ForeignOption<TreeOptions<string, string>> = {
  use: "depthMax",
  isHarmful: (value) => Number(value) !== defaultDepthMax,
};

/** Creates the estimator of a tree or a forest. The caller has the types. */
export function createTreeEstimator<E>({ operation, kind, options, forest }: TreeEstimatorParts): E {
  const { label, depthMax = defaultDepthMax, leafRowsMin = 1, binsMax = 32 } = options;
  const features = checkFeatures(operation, options.features);
  const { isClassifier, treeCount } = forest;
  for (const [name, value, limit] of [
    ["depthMax", depthMax, 30],
    ["leafRowsMin", leafRowsMin, Infinity],
    ["binsMax", binsMax - 1, 65_535],
    ["treeCount", treeCount, Infinity],
  ] as const) {
    if (Number.isSafeInteger(value) && value >= 1 && value <= limit) continue;
    const from = name === "binsMax" ? 2 : 1;
    const range = limit === Infinity ? `of at least ${from}` : `from ${from} to ${limit + from - 1}`;
    throw new DatasetError(
      "invalid-argument",
      `${operation}: ${name} must be an integer ${range}, got ${shorten(name === "binsMax" ? binsMax : value)}`,
    );
  }
  const modelOf = (list: FeatureList, fitted: Pick<ClassTreeData, "trees"> & Partial<ClassTreeData>): unknown =>
    createModelFrom({ kind, ...list, ...fitted }, (frame) => addTreeColumns(frame, list, fitted));
  const estimator = {
    async fit(frame: unknown, given?: FitOptions): Promise<unknown> {
      const fitOptions = checkFitOptions("fit", given);
      return await withBlocks({ frame, features, numbers: [label], isKept: true }, fitOptions, async (blocks) => {
        const { classes, trees } = await growForest(blocks, { ...forest, depthMax, leafRowsMin, binsMax });
        return modelOf(blocks.list, isClassifier ? { classes, trees } : { trees });
      });
    },
    load(data: unknown): unknown {
      const list = featuresOf(data, { kind, features });
      const { classes } = data as ClassTreeData;
      const featureCount = featureNames(list).length;
      const given = data as Readonly<Record<string, unknown>>;
      if (!isClassifier) return modelOf(list, { trees: treesOf(given, { featureCount, valueCount: 1 }) });
      const known = numbersOf(data, "classes", Array.isArray(classes) ? classes.length : 2);
      return modelOf(list, { classes: known, trees: treesOf(given, { featureCount, valueCount: known.length }) });
    },
  };
  return estimator as unknown as E;
}

function addTreeColumns(
  frame: DataFrame,
  list: FeatureList,
  { classes, trees }: Pick<ClassTreeData, "trees"> & Partial<ClassTreeData>,
): DataFrame {
  const columns = featureColumns(list);
  const isPresent = allPresent(columns);
  const meanOf = (value: number): Column<number> => {
    const sum = sumOfColumns(trees.map((tree) => treeColumn(tree, columns, value)));
    return when(isPresent, trees.length === 1 ? sum : sum.div(doubleOf(trees.length))) as Column<number>;
  };
  if (classes === undefined) return addColumns(frame, { prediction: meanOf(0) });
  // The shares of a leaf add up to 1.
  const others = classes.slice(1).map((_, index) => meanOf(index + 1));
  return addClasses(frame, [doubleOf(1).minus(sumOfColumns(others)) as Column<number>, ...others], classes);
}
