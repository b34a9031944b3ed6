import { afterAll, describe, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";
import {
  createPipeline,
  crossValidate,
  decisionTreeClassifier,
  decisionTreeRegressor,
  evaluateClasses,
  evaluateRegression,
  naiveBayes,
  randomForestClassifier,
  randomForestRegressor,
  tfIdf,
  tokenizer,
} from "../../src/ml/index.ts";
import answers from "./classes-answers.json" with { type: "json" };
import { expectClose } from "./expect-close.ts";

const tutti = createContext();
afterAll(() => tutti.close());
const frame = tutti.createDataFrame(answers.rows);
const features = ["a", "b", "c"] as const;

describe("the answers are those of scikit-learn", () => {
  test("vectors of texts", async () => {
    const texts = tutti.createDataFrame(answers.texts.map((text) => ({ text })));
    const pipeline = createPipeline(
      tokenizer({ column: "text", output: "words" }),
      tfIdf({ column: "words", output: "vector" }),
    );
    const model = await pipeline.fit(texts);
    expect(model.stages[1].words).toEqual(answers.words);
    const rows = await model.transform(texts).collect();
    for (const [index, { vector }] of rows.entries()) expectClose(vector, answers.vectors[index] ?? []);
  });

  test.each([
    ["normal", features, answers.normal],
    ["counts", ["u", "v", "w"], answers.counts],
  ] as const)("naive Bayes with the distribution %s", async (distribution, own, expected) => {
    const model = await naiveBayes({ features: own, label: "k", distribution }).fit(frame);
    const rows = await model.transform(frame).collect();
    expectClose(
      rows.flatMap(({ probabilities }) => probabilities),
      expected.flat(),
    );
    expect(rows.map(({ prediction }) => prediction)).toEqual(expected.map((one) => one.indexOf(Math.max(...one))));
  });

  test("decision trees", async () => {
    const tree = await decisionTreeClassifier({ features, label: "k", depthMax: 4 }).fit(frame);
    const classes = await tree.transform(frame).collect();
    expectClose(
      classes.flatMap(({ probabilities }) => probabilities),
      answers.tree.flat(),
    );
    const { accuracy, f1 } = await evaluateClasses(tree.transform(frame), { label: "k" });
    expectClose([accuracy, f1], [answers.treeScores.accuracy, answers.treeScores.f1]);
    const regression = await decisionTreeRegressor({ features, label: "y", depthMax: 4 }).fit(frame);
    const numbers = await regression.transform(frame).collect();
    expectClose(
      numbers.map(({ prediction }) => prediction),
      answers.regressionTree,
    );
  });
});

test("saved models of each kind add the same columns", async () => {
  const estimators = [
    naiveBayes({ features, label: "k", distribution: "normal" }),
    naiveBayes({ features, label: "k", distribution: "counts" }),
    decisionTreeClassifier({ features, label: "k" }),
    randomForestClassifier({ features, label: "k", treeCount: 3, depthMax: 3 }),
  ];
  for (const estimator of estimators) {
    const model = await estimator.fit(frame);
    const loaded = estimator.load(JSON.parse(JSON.stringify(model)));
    expect(await loaded.transform(frame).collect()).toEqual(await model.transform(frame).collect());
  }
});

test("a forest of two rows predicts numbers between them, also if some of its trees draw no row", async () => {
  const pair = tutti.createDataFrame([
    { x: 1, y: 10 },
    { x: 2, y: 20 },
  ]);
  const model = await randomForestRegressor({ features: ["x"], label: "y", treeCount: 50 }).fit(pair);
  const [low, high] = (await model.transform(pair).collect()).map(({ prediction }) => prediction);
  expect(low).toBeGreaterThanOrEqual(10);
  expect(high).toBeGreaterThan(low as number);
  expect(high).toBeLessThanOrEqual(20);
});

test("cross-validation chooses the tree that predicts unseen rows best, and fits it on all rows", async () => {
  const candidates = [1, 4].map((depthMax) => decisionTreeRegressor({ features, label: "y", depthMax }));
  const { best, scores, model } = await crossValidate(frame, {
    candidates,
    evaluate: async (predicted) => (await evaluateRegression(predicted, { label: "y" })).rmse,
    prefer: "lowest",
  });
  expect(best).toBe(1);
  expect(scores[1]).toBeLessThan(scores[0] as number);
  expect(JSON.stringify(model)).toBe(JSON.stringify(await candidates[1]?.fit(frame)));
});
