import assert from "node:assert/strict";
import { createContext, type DataFrame } from "../../src/index.ts";
import * as ml from "../../src/ml/index.ts";
import type { Spark } from "../../src/spark/index.ts";
import { storedEstimators, storedRows } from "../ml/stored-estimators.ts";

type AnyEstimator = ml.Estimator<unknown, ml.Model<unknown, Record<string, unknown>>>;

/** Models that are fitted in this process add the same columns on Spark, where they are expressions. */
export function modelChecks(spark: Spark): Record<string, () => Promise<void>> {
  const options = { features: ["a", "b"], label: "y" } as const;
  const estimators = {
    ...storedEstimators(ml),
    texts: ml.createPipeline(
      ml.tokenizer({ column: "text", output: "w" }),
      ml.stopWordsRemover({ column: "w", output: "w" }),
    ),
    assembled: ml.createPipeline(
      ml.quantileDiscretizer({ column: "a", output: "bucket", bucketCount: 3, invalid: "null" }),
      ml.oneHotEncoder({ column: "bucket", output: "v", unseen: "null" }),
      ml.vectorAssembler({ features: ["v", "b"], output: "all" }),
      ml.imputer({ features: ["all"] }),
      ml.minMaxScaler({ features: ["all"], output: "scaled" }),
    ),
    bisected: ml.bisectingKMeans({ features: options.features, clusterCount: 5 }),
    boosting: ml.gradientBoostingClassifier({ ...options, treeCount: 2, depthMax: 2, leafRowsMin: 2 }),
    multinomial: ml.createPipeline(
      ml.imputer({ features: ["a"] }),
      ml.pca({ features: options.features, output: "p", componentCount: 2 }),
      ml.logisticRegression({ features: ["p"], label: "y", ridge: 1 }),
    ),
  } as unknown as Readonly<Record<string, AnyEstimator>>;
  const rows = storedRows.slice(0, 4).map((row, id) => ({ ...row, id, a: id === 3 ? Number.NaN : row.a }));
  const rounded = (value: unknown): string =>
    JSON.stringify(value, (_, one: unknown) => (typeof one === "number" ? Math.round(one * 1e8) : one));
  const check = async (estimator: AnyEstimator): Promise<void> => {
    const tutti = createContext();
    const model = await estimator.fit(tutti.createDataFrame(storedRows) as unknown as DataFrame);
    await tutti.close();
    const found = await model
      .transform(spark.createDataFrame(rows) as unknown as DataFrame)
      .orderBy("id")
      .collect();
    for (const [id, row] of rows.entries())
      for (const [name, value] of Object.entries(model.predict(row)))
        assert.equal(rounded(found[id]?.[name]), rounded(value));
  };
  return Object.fromEntries(
    Object.entries(estimators).map(([name, one]) => [`models on Spark: ${name}`, () => check(one)]),
  );
}
