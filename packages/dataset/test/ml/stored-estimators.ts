import type * as library from "../../src/ml/index.ts";

/** The rows on which release 0.1.1 fitted the models of stored-models.json. That file has its results for the first eight. */
export const storedRows = Array.from({ length: 40 }, (_, a) => ({
  a,
  b: (a * 7) % 11,
  city: `c${a % 4}`,
  text: ["नमस्ते दुनिया", "rain and wind", "Late train, rain"][a % 3] as string,
  y: (a * a + (a >> 2)) % 3,
  isLate: a % 5 < 2,
}));

export function storedEstimators(ml: typeof library): Readonly<Record<string, unknown>> {
  const options = { features: ["a", "b"], label: "y" } as const;
  return {
    texts: ml.createPipeline(
      ml.tokenizer({ column: "text", output: "words" }),
      ml.tfIdf({ column: "words", output: "v" }),
      ml.naiveBayes({ features: ["v"], label: "y", distribution: "counts" }),
    ),
    categories: ml.createPipeline(
      ml.oneHotEncoder({ column: "city", output: "v" }),
      ml.standardScaler({ features: ["a"] }),
      ml.logisticRegression({ features: ["a", "v"], label: "isLate", ridge: 1 }),
    ),
    linear: ml.linearRegression(options),
    normal: ml.naiveBayes({ ...options, distribution: "normal" }),
    forest: ml.randomForestClassifier({ ...options, treeCount: 6, depthMax: 3 }),
    clusters: ml.kMeans({ features: options.features, clusterCount: 3 }),
    ratings: ml.als({ user: "b", item: "city", rating: "y", rank: 2, rounds: 3 }),
  };
}
