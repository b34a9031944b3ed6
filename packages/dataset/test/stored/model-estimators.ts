import * as ml from "../../src/ml/index.ts";
import { storedEstimators } from "../ml/stored-estimators.ts";

type AnyEstimator = ml.Estimator<unknown, ml.Model<unknown, Record<string, unknown>>>;

const options = { features: ["a", "b"], label: "y" } as const;

/** The estimators of the models in 0.1.3.json. They were fitted on `storedRows`. */
export const modelEstimators = {
  ...storedEstimators(ml),
  multinomial: ml.logisticRegression({ ...options, ridge: 1 }),
  boostedClasses: ml.gradientBoostingClassifier({ ...options, treeCount: 3, leafRowsMin: 2 }),
  boostedNumber: ml.gradientBoostingRegressor({ ...options, treeCount: 2, leafRowsMin: 2 }),
  prepared: ml.createPipeline(
    ml.imputer({ features: ["a"] }),
    ml.pca({ features: options.features, output: "p", componentCount: 2 }),
    ml.standardScaler({ features: ["p"] }),
    ml.kMeans({ features: ["p"], clusterCount: 2 }),
  ),
} as unknown as Readonly<Record<string, AnyEstimator>>;
