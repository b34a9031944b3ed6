import { kinds, type OptionNames } from "@tutti/stdx";
import { optionChecker, type CheckerRules, type OptionChecker } from "../base/option-checker.ts";
import type { FitOptions } from "./stage.ts";

/** The names of Spark and scikit-learn for each of our options. */
const peerNames: Readonly<Record<string, readonly string[]>> = {
  features: ["featuresCol", "inputCols", "inputCol"],
  label: ["labelCol"],
  column: ["inputCol"],
  output: ["outputCol"],
  prediction: ["predictionCol"],
  probability: ["probabilityCol", "rawPredictionCol"],
  user: ["userCol"],
  item: ["itemCol"],
  rating: ["ratingCol"],
  rounds: ["maxIter", "max_iter"],
  tolerance: ["tol"],
  seed: ["random_state"],
  ridge: ["alpha", "lambda"],
  alpha: ["implicitPrefs"],
  clusterCount: ["k", "n_clusters"],
  treeCount: ["numTrees", "n_estimators"],
  depthMax: ["max_depth"],
  leafRowsMin: ["minInstancesPerNode", "min_samples_leaf"],
  binsMax: ["maxBins"],
  distribution: ["modelType"],
  smoothing: ["alpha", "var_smoothing"],
  unseen: ["handleInvalid", "handle_unknown"],
  wordsMax: ["numFeatures", "vocabSize", "max_features"],
  candidates: ["estimator", "estimatorParamMaps"],
  evaluate: ["evaluator", "scoring"],
  foldCount: ["numFolds", "cv"],
  weight: ["weightCol", "sample_weight"],
  classWeights: ["class_weight"],
  learningRate: ["stepSize", "learning_rate"],
  componentCount: ["k", "n_components"],
  size: ["n", "numFeatures", "n_features", "ngram_range"],
  words: ["stopWords", "stop_words"],
  isMultinomial: ["family", "multi_class"],
  isSparse: ["sparse", "sparse_output"],
  rowsMin: ["minDF", "minDocFreq", "min_df"],
  rowsMax: ["maxDF", "max_df"],
  countMin: ["minTF"],
  isBinary: ["binary"],
  invalid: ["handleInvalid", "unseen"],
  bucketCount: ["numBuckets", "n_bins"],
  p: ["norm"],
  min: ["feature_range"],
  splitRowsMin: ["minDivisibleClusterSize"],
  isStandardized: ["standardization"],
  testShare: ["test_size"],
};

/** Creates a check of options whose hints know the names of Spark and scikit-learn. */
export function mlOptionChecker<Options extends object>(
  names: OptionNames<Options>,
  rules: CheckerRules<Options> = {},
): OptionChecker<Options> {
  const ours = Object.keys(names) as (keyof Options & string)[];
  const aliases = ours.flatMap((use) => (peerNames[use] ?? []).map((name) => [name, use] as const));
  return optionChecker(names, { ...rules, aliases: Object.fromEntries(aliases) });
}

export const checkFitOptions: OptionChecker<FitOptions> = optionChecker<FitOptions>({ signal: kinds.signal });
