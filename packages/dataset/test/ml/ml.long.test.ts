import { afterAll, describe, expect, test } from "vitest";
import { createPrng } from "@tutti/stdx";
import { createContext, struct, t } from "../../src/index.ts";
import {
  createPipeline,
  evaluateClassification,
  evaluateRegression,
  kMeans,
  linearRegression,
  logisticRegression,
  standardScaler,
  trainTestSplit,
} from "../../src/ml/index.ts";
import { expectClose } from "./expect-close.ts";
import answers from "./scikit-learn-answers.json" with { type: "json" };

const features = ["a", "b", "c"] as const;

/** Copies of each row, so that they fill several blocks. The answers are the same, with as many times the penalty. */
const copyCount = 600;

test.each([{}, { threads: 2 }])("with %o, many rows have the answers of scikit-learn", async (options) => {
  const tutti = createContext(options);
  const frame = tutti.createDataFrame(answers.rows).crossJoin(tutti.rangeFrame(copyCount));
  const linear = await linearRegression({ features, label: "y", ridge: 25 * copyCount }).fit(frame);
  expectClose([...linear.coefficients, linear.intercept], [...answers.ridge.coefficients, answers.ridge.intercept]);
  const classes = await logisticRegression({ features, label: "label", ridge: 4 * copyCount }).fit(frame);
  const { coefficients, intercept } = answers.logisticRidge;
  expectClose([...classes.coefficients, classes.intercept], [...coefficients, intercept]);
  const clusters = await kMeans({ features: ["u", "v"], clusterCount: 3, seed: 1 }).fit(frame);
  expectClose([clusters.costs.at(-1) as number], [answers.clusters.cost * copyCount]);
  await tutti.close();
});

describe("in any context", () => {
  const tutti = createContext();
  afterAll(() => tutti.close());
  const frame = tutti.createDataFrame(answers.rows);

  test.each([
    [0, answers.linear],
    [25, answers.ridge],
  ])("linear regression with ridge %d has the coefficients of scikit-learn", async (ridge, expected) => {
    const model = await linearRegression({ features, label: "y", ridge }).fit(frame);
    expectClose([...model.coefficients, model.intercept], [...expected.coefficients, expected.intercept]);
  });

  test("the scaler has the means and deviations of scikit-learn", async () => {
    const model = await standardScaler({ features }).fit(frame);
    expectClose(model.means, answers.scaler.means);
    expectClose(model.deviations, answers.scaler.deviations);
  });

  test("a pipeline of a scaler and a regression predicts as the regression alone, also after it was saved", async () => {
    const regression = linearRegression({ features, label: "y" });
    const pipeline = createPipeline(standardScaler({ features }), regression);
    const model = await pipeline.fit(frame);
    const loaded = pipeline.load(JSON.parse(JSON.stringify(model)));
    const expected = await (await regression.fit(frame)).transform(frame).select("prediction").collect();
    for (const one of [model, loaded]) {
      const predicted = await one.transform(frame).select("prediction").collect();
      expectClose(
        predicted.map(({ prediction }) => prediction),
        expected.map(({ prediction }) => prediction),
      );
    }
  });

  test.each([
    [0, answers.logistic],
    [4, answers.logisticRidge],
  ])("logistic regression with ridge %d has the coefficients and scores of scikit-learn", async (ridge, expected) => {
    const model = await logisticRegression({ features, label: "label", ridge }).fit(frame);
    expectClose([...model.coefficients, model.intercept], [...expected.coefficients, expected.intercept]);
    const { auc, accuracy } = await evaluateClassification(model.transform(frame), { label: "label" });
    expectClose([auc, accuracy], [expected.auc, expected.accuracy]);
  });

  test("the errors of a regression are those of scikit-learn", async () => {
    const model = await linearRegression({ features, label: "y" }).fit(frame);
    const { rmse, r2 } = await evaluateRegression(model.transform(frame), { label: "y" });
    expectClose([rmse, r2], [answers.rmse, answers.r2]);
  });

  test("k-means finds the clusters of scikit-learn, and rows get the nearest", async () => {
    const model = await kMeans({ features: ["u", "v"], clusterCount: 3, seed: 1 }).fit(frame);
    expectClose([model.costs.at(-1) as number], [answers.clusters.cost]);
    const centers = model.centers.toSorted(([a = 0], [b = 0]) => a - b);
    expectClose(centers.flat(), answers.clusters.centers.flat());
    const rows = await model.transform(frame).collect();
    const cost = rows.reduce((sum, { u, v, cluster }) => {
      const [x = 0, y = 0] = model.centers[cluster] as readonly number[];
      return sum + (u - x) ** 2 + (v - y) ** 2;
    }, 0);
    expectClose([cost], [answers.clusters.cost]);
  });

  test("saved models of each kind add the same columns", async () => {
    const frame = tutti.createDataFrame(answers.rows).withColumn("isHigh", (c) => c.label.eq(1));
    const estimators = [
      standardScaler({ features }),
      logisticRegression({ features, label: "isHigh" }),
      kMeans({ features: ["u", "v"], clusterCount: 3 }),
      kMeans({ features: ["u"], clusterCount: 1 }),
    ];
    for (const estimator of estimators) {
      const model = await estimator.fit(frame);
      const loaded = estimator.load(JSON.parse(JSON.stringify(model)));
      expect(await loaded.transform(frame).collect()).toEqual(await model.transform(frame).collect());
    }
  });

  test("models add NULL to rows with a NULL, and probabilities from 0 to 1 to rows of any size", async () => {
    const Row = struct({ a: t.double.nullable() });
    const frame = tutti.createDataFrame([{ a: null }, { a: -1e6 }, { a: 0 }, { a: 1e6 }], Row);
    const data = { features: ["a"], coefficients: [1], intercept: 0 };
    const logistic = logisticRegression({ features: ["a"], label: "y" }).load({ ...data, kind: "logistic-regression" });
    const clusters = kMeans({ features: ["a"], clusterCount: 2 });
    const nearest = clusters.load({ kind: "k-means", features: ["a"], centers: [[-10], [5]], costs: [0] });
    const rows = await nearest.transform(logistic.transform(frame)).collect();
    expect(rows.map(({ probability, prediction, cluster }) => [probability, prediction, cluster])).toEqual([
      [null, null, null],
      [0, 0, 0],
      [0.5, 1, 1],
      [1, 1, 1],
    ]);
  });

  test("a model can have a thousand features", async () => {
    const names = Array.from({ length: 1000 }, (_, index) => `f${index}`);
    const data = { kind: "linear-regression", features: names, coefficients: names.map(() => 1), intercept: 5 };
    const frame = tutti.createDataFrame([Object.fromEntries(names.map((name) => [name, 2]))]);
    const model = linearRegression({ features: names, label: "y" }).load(data);
    expect(await model.transform(frame).select("prediction").collect()).toEqual([{ prediction: 2005 }]);
  });

  test("the cost of k-means never rises, and a seed gives the same clusters again", async () => {
    for (const seed of [1, 2, 3]) {
      const prng = createPrng(seed);
      const rows = Array.from({ length: 300 }, () => ({ x: prng.nextUnit(), y: prng.nextUnit() ** 3 }));
      const estimator = kMeans({ features: ["x", "y"], clusterCount: 2 + seed, seed, tolerance: 0 });
      const model = await estimator.fit(tutti.createDataFrame(rows));
      expect(model.costs.length).toBeGreaterThan(2);
      expect(model.costs).toEqual(model.costs.toSorted((a, b) => b - a));
      expect((await estimator.fit(tutti.createDataFrame(rows))).toJSON()).toEqual(model.toJSON());
    }
  });

  test("a split puts each row in one part, the same one for the same seed", async () => {
    const frame = tutti.createDataFrame(Array.from({ length: 1000 }, (_, x) => ({ x })));
    const parts = async (seed: number): Promise<number[][]> => {
      const { train, test: rest } = trainTestSplit(frame, { testShare: 0.2, seed });
      return await Promise.all([train, rest].map(async (part) => (await part.collect()).map(({ x }) => x)));
    };
    const [train = [], rest = []] = await parts(3);
    expect([...train, ...rest].toSorted((a, b) => a - b)).toEqual(Array.from({ length: 1000 }, (_, x) => x));
    expect(rest.length).toBeGreaterThan(150);
    expect(rest.length).toBeLessThan(250);
    expect(await parts(3)).toEqual([train, rest]);
    expect(await parts(4)).not.toEqual([train, rest]);
  });
});
