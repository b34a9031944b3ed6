// The estimators that read numbers, and what the mathematics promises for each.
import { scaled } from "@tutti/testkit";
import * as ml from "../../../src/ml/index.ts";

export interface Subject {
  readonly name: string;
  /** The label, or what a stage without one finds. */
  readonly task: "class" | "number" | "clusters" | "scaling";
  readonly make: (columns: { features: string[]; label: string; weight?: string }) => unknown;
  /** `each`: a unit and an offset for each feature change nothing. `offset`: only offsets change nothing. */
  readonly ignores: "each" | "offset";
  /** True if the unit of the weights changes nothing. */
  readonly ignoresWeightUnit?: boolean;
  /** True for trees, in which rounding can decide between two equal splits. */
  readonly isStepwise?: boolean;
  /** True if a huge label leaves the other rows alone. */
  readonly isolatesOutliers?: boolean;
  /** True if a constant or duplicated column is an error, because nothing makes its coefficient unique. */
  readonly needsRidge?: boolean;
  readonly widthMax?: number;
}

const tree = { ignores: "each", ignoresWeightUnit: true, isStepwise: true } as const;
const linear = { ignores: "each", ignoresWeightUnit: true } as const;
const boosting = { treeCount: 15, learningRate: 0.3, depthMax: 3, leafRowsMin: 10 };

export const subjects: readonly Subject[] = [
  { name: "linearRegression", task: "number", make: ml.linearRegression, ...linear, needsRidge: true, widthMax: 2 },
  {
    name: "linearRegression with a penalty",
    task: "number",
    make: (columns) => ml.linearRegression({ ...columns, penalty: 1e-3 }),
    ...linear,
  },
  {
    name: "linearRegression with a ridge",
    task: "number",
    make: (columns) => ml.linearRegression({ ...columns, ridge: 1 }),
    ignores: "offset",
  },
  { name: "logisticRegression", task: "class", make: ml.logisticRegression, ...linear, needsRidge: true, widthMax: 2 },
  {
    name: "logisticRegression with an elastic net",
    task: "class",
    make: (columns) => ml.logisticRegression({ ...columns, penalty: 0.01, lassoShare: 0.5 }),
    ...linear,
  },
  {
    name: "logisticRegression by L-BFGS",
    task: "class",
    make: (columns) => ml.logisticRegression({ ...columns, penalty: 0.01, isMultinomial: true }),
    ...linear,
  },
  {
    name: "naiveBayes",
    task: "class",
    make: (columns) => ml.naiveBayes({ ...columns, distribution: "normal" }),
    ...linear,
  },
  { name: "decisionTreeClassifier", task: "class", make: ml.decisionTreeClassifier, ...tree },
  { name: "decisionTreeRegressor", task: "number", make: ml.decisionTreeRegressor, ...tree, isolatesOutliers: true },
  { name: "randomForestClassifier", task: "class", make: ml.randomForestClassifier, ...tree },
  { name: "randomForestRegressor", task: "number", make: ml.randomForestRegressor, ...tree, isolatesOutliers: true },
  {
    name: "gradientBoostingClassifier",
    task: "class",
    make: (columns) => ml.gradientBoostingClassifier({ ...columns, ...boosting }),
    ...tree,
  },
  {
    name: "gradientBoostingRegressor",
    task: "number",
    make: (columns) => ml.gradientBoostingRegressor({ ...columns, ...boosting }),
    ...tree,
  },
  {
    name: "kMeans",
    task: "clusters",
    make: ({ features }) => ml.kMeans({ features, clusterCount: 3 }),
    ignores: "offset",
  },
  {
    name: "bisectingKMeans",
    task: "clusters",
    make: ({ features }) => ml.bisectingKMeans({ features, clusterCount: 3 }),
    ignores: "offset",
  },
  ...([ml.standardScaler, ml.minMaxScaler] as unknown as (typeof ml.standardScaler)[]).map((scaler): Subject => ({
    name: scaler.name,
    task: "number",
    make: (columns) =>
      ml.createPipeline(scaler({ features: columns.features }), ml.linearRegression({ ...columns, ridge: 0.1 })),
    ignores: "each",
    // Scaled vectors are dense, so the time of the regression grows with the square of their width.
    widthMax: scaled(512),
  })),
  {
    name: "pca",
    task: "scaling",
    make: ({ features }) => ml.pca({ features, output: "prediction", componentCount: 1 }),
    ignores: "offset",
    widthMax: 129,
  },
];
