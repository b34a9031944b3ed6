import { checkArguments } from "../../base/call-checks.ts";
import type { OptionChecker } from "../../base/option-checker.ts";
import type { ClassColumns } from "../data/class-columns.ts";
import type { Estimator, FeaturesAndLabel, Model } from "../stage.ts";
import {
  createTreeEstimator,
  maxDepth,
  treeNames,
  type ClassTreeData,
  type RegressionTreeData,
  type TreeOptions,
} from "./tree-estimator.ts";
import type { ClassWeightOptions } from "../data/weights.ts";
import { mlOptionChecker } from "../ml-options.ts";

/** A tree or a forest that predicts classes. Adds their probabilities, and the most probable class. */
export interface TreeClassifier<F extends string = string>
  extends ClassTreeData, Model<FeaturesAndLabel<F>, ClassColumns, ClassTreeData> {}

/** A tree or a forest that predicts a number. Adds the column `prediction`. */
export interface TreeRegressor<F extends string = string>
  extends RegressionTreeData, Model<FeaturesAndLabel<F>, { readonly prediction: number }, RegressionTreeData> {}

const checkNames: OptionChecker<TreeOptions<string, string>> = mlOptionChecker<TreeOptions<string, string>>(treeNames, {
  foreign: { maxDepth },
});

type ClassifierOptions = TreeOptions<string, string> & ClassWeightOptions;

const checkClassifier: OptionChecker<ClassifierOptions> = mlOptionChecker<ClassifierOptions>(
  { ...treeNames, classWeights: true },
  { foreign: { maxDepth } },
);

/** Predicts a class by questions such as “is the distance at most 500?”. */
export function decisionTreeClassifier<const F extends string, const L extends string>(
  options: TreeOptions<F, L> & ClassWeightOptions,
): Estimator<FeaturesAndLabel<F, L>, TreeClassifier<F>> {
  checkArguments("decisionTreeClassifier", arguments, 1);
  return createTreeEstimator({
    operation: "decisionTreeClassifier",
    kind: "decision-tree-classifier",
    options: checkClassifier("decisionTreeClassifier", options),
    forest: { isClassifier: true, treeCount: 1, seed: undefined },
  });
}

/** Predicts a number by the mean of the rows that give the same answers to questions about the features. */
export function decisionTreeRegressor<const F extends string, const L extends string>(
  options: TreeOptions<F, L>,
): Estimator<FeaturesAndLabel<F, L>, TreeRegressor<F>> {
  checkArguments("decisionTreeRegressor", arguments, 1);
  return createTreeEstimator({
    operation: "decisionTreeRegressor",
    kind: "decision-tree-regressor",
    options: checkNames("decisionTreeRegressor", options),
    forest: { isClassifier: false, treeCount: 1, seed: undefined },
  });
}
