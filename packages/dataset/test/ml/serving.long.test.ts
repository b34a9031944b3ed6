import { execFileSync } from "node:child_process";
import { afterAll, expect, expectTypeOf, test } from "vitest";
import { createContext, type DataFrame } from "../../src/index.ts";
import { stepsOf } from "../../src/ml/create-model.ts";
import * as ml from "../../src/ml/index.ts";
import type { Step } from "../../src/ml/steps/step.ts";
import { storedEstimators, storedRows } from "./stored-estimators.ts";
import stored from "./stored-models.json" with { type: "json" };

const tutti = createContext();
afterAll(() => tutti.close());
const frame = tutti.createDataFrame(storedRows) as unknown as DataFrame;

type AnyModel = ml.Model<unknown, Record<string, unknown>> & { readonly stages?: readonly object[] };
type AnyEstimator = ml.Estimator<unknown, AnyModel>;

/** Matches the same value, apart from rounding. */
function near(value: unknown): unknown {
  if (typeof value === "number") return expect.closeTo(value, 9);
  if (typeof value !== "object" || value === null) return value;
  return Array.isArray(value)
    ? value.map(near)
    : Object.fromEntries(Object.entries(value).map(([key, one]) => [key, near(one)]));
}

test.each(Object.entries(stored))(
  "the %s model of a release predicts the same, also after it is saved again",
  async (name, saved) => {
    const estimator = storedEstimators(ml)[name] as AnyEstimator;
    const model = estimator.load(JSON.parse(JSON.stringify(estimator.load(saved.model))));
    expect(model.toJSON()).toEqual(saved.model);
    expect(await model.transform(frame.limit(8)).orderBy("a").collect()).toMatchObject(near(saved.rows) as object);
    expect(saved.rows).toMatchObject(near(storedRows.slice(0, 8).map((row) => model.predict(row))) as object);
  },
);

const options = { features: ["a", "b"], label: "y" } as const;
const estimators = {
  ...storedEstimators(ml),
  multinomial: ml.logisticRegression({ ...options, ridge: 1 }),
  boostedClasses: ml.gradientBoostingClassifier({ ...options, treeCount: 6, leafRowsMin: 2 }),
  boostedPair: ml.gradientBoostingClassifier({ ...options, label: "isLate", treeCount: 2, leafRowsMin: 2 }),
  boostedNumber: ml.gradientBoostingRegressor({ ...options, treeCount: 2, leafRowsMin: 2 }),
  prepared: ml.createPipeline(
    ml.imputer({ features: ["a"] }),
    ml.pca({ features: options.features, output: "p", componentCount: 2 }),
    ml.standardScaler({ features: ["p"] }),
    ml.kMeans({ features: ["p"], clusterCount: 2 }),
  ),
  words: ml.createPipeline(
    ml.tokenizer({ column: "text", output: "w" }),
    ml.stopWordsRemover({ column: "w", output: "w" }),
  ),
} as unknown as Readonly<Record<string, AnyEstimator>>;

/** Computes the columns by the expressions that Spark gets. undefined: the model has none. */
function byExpressions(model: AnyModel, rows: DataFrame): DataFrame | undefined {
  let current = rows;
  for (const step of (model.stages ?? [model]).flatMap(
    (stage): readonly (Step | undefined)[] => stepsOf(stage) ?? [undefined],
  )) {
    if (step?.expressions === undefined) return undefined;
    for (const column of step.expressions()) current = current.withColumn(step.output, column) as unknown as DataFrame;
  }
  return current;
}

test.each(Object.entries(estimators))(
  "%s: predict, transform and the expressions agree, also for NULL and NaN",
  async (name, estimator) => {
    const fitted = await estimator.fit(frame);
    const model = estimator.load(JSON.parse(JSON.stringify(fitted)));
    expect(JSON.stringify(model)).toBe(JSON.stringify(fitted));
    const rows = [...storedRows.slice(0, 6), ...[null, Number.NaN].map((a) => ({ ...storedRows[0], a }))];
    const probe = tutti.createDataFrame(rows as never) as unknown as DataFrame;
    const predicted = rows.map((row) => model.predict(row));
    const expressed = byExpressions(model, probe);
    expect(expressed === undefined).toBe(name === "texts" || name === "ratings");
    for (const result of [model.transform(probe), expressed ?? []].flat())
      expect(await result.collect()).toEqual(
        expect.arrayContaining(predicted.map((row) => expect.objectContaining(near(row)) as unknown)),
      );
    const readsHoles = !["texts", "ratings", "prepared", "words"].includes(name);
    for (const row of predicted.slice(-2)) expect(Object.values(row).every((value) => value === null)).toBe(readsHoles);
  },
);

test("predict names a field that is missing or has another type, and takes the values of rows", () => {
  const regression = ml.linearRegression(options);
  const model = regression.load({
    kind: "linear-regression",
    features: ["a", "b"],
    coefficients: [1, 10],
    intercept: 0,
  });
  expect(model.predict({ a: 2n, b: true })).toEqual({ prediction: 12 });
  expectTypeOf(model.predict({ a: 1, b: 1 }).prediction).toEqualTypeOf<number>();
  expectTypeOf(model.predict({ a: 1, b: null }).prediction).toEqualTypeOf<number | null>();
  expect(() => model.predict({ a: 1 } as never)).toThrow(/\[unknown-column\].*must have the field "b"/);
  expect(() => model.predict({ a: "1", b: 1 } as never)).toThrow(/\[type-mismatch\].*"a" must be a number/);
  expect(() => model.predict([1, 2] as never)).toThrow(/the row must be an object/);
});

test("a saved pipeline predicts without loading DuckDB", () => {
  const program = `
    import * as ml from ${JSON.stringify(new URL("../../src/ml/index.ts", import.meta.url).href)};
    const model = ml.createPipeline(
      ml.tokenizer({ column: "text", output: "words" }),
      ml.tfIdf({ column: "words", output: "v" }),
      ml.naiveBayes({ features: ["v"], label: "y", distribution: "counts" }),
    ).load(${JSON.stringify(stored.texts.model)});
    console.log(model.predict({ text: "rain and wind" }).prediction, process.report.getReport().sharedObjects.some((file) => /duckdb/.test(file)));`;
  const printed = execFileSync(process.execPath, ["--conditions=@tutti/source", "--input-type=module", "-e", program]);
  expect(String(printed).replace(/\p{Cc}\[\d+m/gu, "")).toBe(`${stored.texts.rows[1]?.prediction} false\n`);
});
