import { kinds } from "@tutti/stdx";
import { checkArguments } from "../../base/call-checks.ts";
import { checkSeed } from "../../base/check-argument.ts";
import type { OptionChecker } from "../../base/option-checker.ts";
import type { TreeClassifier, TreeRegressor } from "./decision-tree.ts";
import type { Estimator, FeaturesAndLabel } from "../stage.ts";
import { createTreeEstimator, maxDepth, treeNames, type TreeOptions } from "./tree-estimator.ts";
import type { ClassWeightOptions } from "../data/weights.ts";
import { mlOptionChecker } from "../ml-options.ts";

/** Options of {@link randomForestClassifier} and {@link randomForestRegressor}. */
export interface ForestOptions<F extends string, L extends string> extends TreeOptions<F, L> {
  /** Default: 20. Spark: `numTrees`. scikit-learn: `n_estimators`. */
  readonly treeCount?: number;
  /** The same seed, rows and partitions give the same trees. Default: 0. */
  readonly seed?: number;
}

const checkNames: OptionChecker<ForestOptions<string, string>> = mlOptionChecker<ForestOptions<string, string>>(
  { ...treeNames, treeCount: kinds.count(1), seed: true },
  { foreign: { maxDepth } },
);

type ClassifierOptions = ForestOptions<string, string> & ClassWeightOptions;

const checkClassifier: OptionChecker<ClassifierOptions> = mlOptionChecker<ClassifierOptions>(
  { ...treeNames, treeCount: kinds.count(1), seed: true, classWeights: true },
  { foreign: { maxDepth } },
);

/**
 * Predicts a class by the mean of many trees. Each has its own sample of the rows, and each split a sample of the
 * features.
 */
export function randomForestClassifier<const F extends string, const L extends string>(
  options: ForestOptions<F, L> & ClassWeightOptions,
): Estimator<FeaturesAndLabel<F, L>, TreeClassifier<F>> {
  checkArguments("randomForestClassifier", arguments, 1);
  const operation = "randomForestClassifier";
  const { treeCount = 20, seed = 0 } = checkClassifier(operation, options);
  checkSeed(operation, seed);
  const choicesOf = (featureCount: number): number => Math.ceil(Math.sqrt(featureCount));
  const forest = { isClassifier: true, treeCount, choicesOf, seed };
  return createTreeEstimator({ operation, kind: "random-forest-classifier", options, forest });
}

/** Predicts a number by the mean of many trees. Each has its own sample of the rows. */
export function randomForestRegressor<const F extends string, const L extends string>(
  options: ForestOptions<F, L>,
): Estimator<FeaturesAndLabel<F, L>, TreeRegressor<F>> {
  checkArguments("randomForestRegressor", arguments, 1);
  const operation = "randomForestRegressor";
  const known = checkNames(operation, options);
  const { treeCount = 20, seed = 0 } = known;
  checkSeed(operation, seed);
  const forest = { isClassifier: false, treeCount, seed };
  return createTreeEstimator({ operation, kind: "random-forest-regressor", options: known, forest });
}
