/**
 * Machine learning on frames.
 *
 * @module
 */
export { als, type AlsOptions } from "./models/als.ts";
export type { AlsModel, AlsModelData } from "./models/als-model.ts";
export type { ConfusionMatrix, ScoresOfClass } from "./evaluation/class-scores.ts";
export type { ConvergenceData } from "./create-model.ts";
export type { ClassColumns } from "./data/class-columns.ts";
export { crossValidate, type CrossValidation, type CrossValidationOptions } from "./evaluation/cross-validate.ts";
export {
  decisionTreeClassifier,
  decisionTreeRegressor,
  type TreeClassifier,
  type TreeRegressor,
} from "./trees/decision-tree.ts";
export { evaluateClasses, type ClassesOptions, type ClassesScores } from "./evaluation/evaluate-classes.ts";
export {
  evaluateClassification,
  evaluateRegression,
  type ClassificationScores,
  type RegressionScores,
} from "./evaluation/evaluate.ts";
export {
  gradientBoostingClassifier,
  gradientBoostingRegressor,
  type BoostingClassifier,
  type BoostingData,
  type BoostingOptions,
  type BoostingRegressor,
  type ClassBoostingData,
} from "./trees/gradient-boosting.ts";
export { hashingTf, type HashingOptions } from "./features/hashing-tf.ts";
export { imputer, type ImputerModel, type ImputerModelData, type ImputerOptions } from "./features/imputer.ts";
export { kMeans, type KMeansModel, type KMeansModelData, type KMeansOptions } from "./models/k-means.ts";
export {
  linearRegression,
  type LinearModel,
  type LinearModelData,
  type LinearRegressionOptions,
} from "./models/linear-regression.ts";
export {
  logisticRegression,
  type LogisticModel,
  type LogisticModelData,
  type LogisticRegressionOptions,
} from "./models/logistic-regression.ts";
export {
  naiveBayes,
  type BayesFeatures,
  type NaiveBayesModel,
  type NaiveBayesModelData,
  type NaiveBayesOptions,
} from "./models/naive-bayes.ts";
export { nGrams, type NGramOptions } from "./features/n-grams.ts";
export { oneHotEncoder, type OneHotModel, type OneHotModelData } from "./features/one-hot-encoder.ts";
export { pca, type PcaModel, type PcaModelData, type PcaOptions } from "./features/pca.ts";
export { createPipeline, type Pipeline, type PipelineModel, type PipelineModelData, type Stage } from "./pipeline.ts";
export { randomForestClassifier, randomForestRegressor, type ForestOptions } from "./trees/random-forest.ts";
export type { Unseen } from "./steps/label-steps.ts";
export type { SparseVector } from "./steps/vector.ts";
export type { SparseOptions } from "./data/vector-output.ts";
export type { ClassWeightOptions, WeightOptions } from "./data/weights.ts";
export { englishStopWords, stopWordsRemover, type StopWordsOptions, type WordOptions } from "./features/stop-words.ts";
export type { Estimator, FitOptions, Model, Transformer } from "./stage.ts";
export { standardScaler, type ScalerModel, type ScalerModelData } from "./features/standard-scaler.ts";
export {
  stringIndexer,
  type LabelOptions,
  type LabelText,
  type StringIndexerModel,
  type StringIndexerModelData,
} from "./features/string-indexer.ts";
export { tfIdf, type TfIdfModel, type TfIdfModelData, type TfIdfOptions } from "./features/tf-idf.ts";
export { tokenizer } from "./features/tokenizer.ts";
export { trainTestSplit, type SplitOptions } from "./evaluation/train-test-split.ts";
export type { ClassTreeData, RegressionTreeData, TreeOptions } from "./trees/tree-estimator.ts";
export type { TreeLeaf, TreeNode, TreeSplit } from "./trees/tree.ts";
export { vectorAssembler, type VectorAssemblerOptions } from "./features/vector-assembler.ts";
export {
  bisectingKMeans,
  type BisectingKMeansModel,
  type BisectingKMeansModelData,
  type BisectingKMeansOptions,
} from "./models/bisecting-k-means.ts";
export type { ClusterSplit } from "./steps/model-steps.ts";
export type { PenaltyOptions } from "./models/penalty.ts";
export { bucketizer, type BucketizerOptions } from "./features/bucketizer.ts";
export {
  countVectorizer,
  type CountVectorizerModel,
  type CountVectorizerModelData,
  type CountVectorizerOptions,
} from "./features/count-vectorizer.ts";
export { idf, type IdfModel, type IdfModelData, type IdfOptions } from "./features/idf.ts";
export {
  minMaxScaler,
  type MinMaxScalerModel,
  type MinMaxScalerModelData,
  type MinMaxScalerOptions,
} from "./features/min-max-scaler.ts";
export { normalizer, type NormalizerOptions } from "./features/normalizer.ts";
export {
  quantileDiscretizer,
  type QuantileModel,
  type QuantileModelData,
  type QuantileOptions,
} from "./features/quantile-discretizer.ts";
