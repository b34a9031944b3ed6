// Laws that compare a model on clean columns with one on the same information in untidy columns.
import assert from "node:assert/strict";
import { createPrng, type Prng } from "@tutti/stdx";
import type { Context, DataFrame } from "../../../src/index.ts";
import * as ml from "../../../src/ml/index.ts";
import type { Subject } from "./subjects.ts";

interface Point {
  readonly x: readonly number[];
  readonly y: number;
  readonly w?: number;
}

type Layout = "columns" | "dense" | "sparse";

export interface Trial {
  readonly tutti: Context;
  readonly subject: Subject;
  readonly prng: Prng;
  readonly train: readonly Point[];
  readonly test: readonly Point[];
  /** The results on the columns as they were drawn. */
  readonly clean: readonly number[];
}

const range = <T>(length: number, at: (index: number) => T): T[] => Array.from({ length }, (_, index) => at(index));
const pick = <T>(prng: Prng, values: readonly T[]): T => values[Math.floor(prng.nextUnit() * values.length)] as T;
const meanOf = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0) / values.length;
const units = [1e-9, 1e-5, 0.1, 3, 1e6, 1e9];

/** Draws two useful features. They are multiples of 1/1024, so that they stay exact beside a timestamp. */
export function drawTrial(tutti: Context, subject: Subject, seed: number): Omit<Trial, "clean"> {
  const prng = createPrng(seed);
  const draw = (): number => Math.ceil(prng.nextUnit() * 1024) / 1024;
  const points = range(500, (at): Point => {
    const [a, b, noise] = [draw(), draw(), draw() - 0.5];
    if (subject.task === "clusters") return { x: [(at % 3) + a / 16, b / 16], y: at % 3 };
    if (subject.task === "scaling") return { x: [a, a + b / 16], y: a };
    return { x: [a, b], y: subject.task === "class" ? Number(3 * a + b + noise > 2) : 3 * a + b + noise / 4 };
  });
  return { tutti, subject, prng, train: points.slice(0, 300), test: points.slice(300) };
}

function rowOf({ x, y, w }: Point, layout: Layout): Record<string, unknown> {
  const others = { y, ...(w !== undefined && { w }) };
  if (layout === "columns") return { ...Object.fromEntries(x.map((value, i) => [`x${i}`, value])), ...others };
  const indices = [...x.keys()].filter((i) => x[i] !== 0);
  return { v: layout === "dense" ? x : { size: x.length, indices, values: indices.map((i) => x[i]) }, ...others };
}

/** Fits the subject, and returns its result for each test row. */
export async function predict(
  { tutti, subject, train, test }: Omit<Trial, "clean">,
  layout: Layout = "columns",
): Promise<number[]> {
  const [first] = train as [Point];
  const features = layout === "columns" ? first.x.map((_, i) => `x${i}`) : ["v"];
  const estimator = subject.make({ features, label: "y", ...(first.w !== undefined && { weight: "w" }) });
  const frame = tutti.createDataFrame(train.map((point) => rowOf(point, layout)) as never);
  const model = await (estimator as ml.Estimator<unknown, ml.Model>).fit(frame as never);
  const results = test.map((point) => {
    const { probability, prediction, cluster } = model.predict(rowOf(point, layout)) as Record<string, unknown>;
    return Number(probability ?? prediction ?? cluster);
  });
  // The numbers of clusters are arbitrary.
  return subject.task === "clusters" ? results.map((own) => test[results.indexOf(own)]?.y as number) : results;
}

/** Returns the accuracy, or the share of the variance that the results explain. */
function qualityOf(results: readonly number[], { subject, test }: Trial): number {
  const labels = test.map(({ y }) => y);
  if (subject.task === "class" || subject.task === "clusters")
    return meanOf(labels.map((y, at) => Number(Math.round(results[at] as number) === y)));
  const varianceOf = (values: readonly number[]): number => {
    const mean = meanOf(values);
    return meanOf(values.map((value) => (value - mean) ** 2));
  };
  if (subject.task === "scaling")
    return 1 - varianceOf(results.map((v, at) => v / Math.SQRT2 - (labels[at] as number)));
  return 1 - meanOf(labels.map((y, at) => (y - (results[at] as number)) ** 2)) / varianceOf(labels);
}

function changed(trial: Trial, change: (point: Point, isTest: boolean) => Point): Trial {
  const train = trial.train.map((point) => change(point, false));
  return { ...trial, train, test: trial.test.map((point) => change(point, true)) };
}

function assertAlike(results: readonly number[], expected: readonly number[], { subject }: Trial, what: string): void {
  const distance = meanOf(results.map((value, at) => Math.abs(value - (expected[at] as number))));
  const distanceMax = subject.isStepwise === true ? 0.05 : 1e-3;
  assert.ok(distance <= distanceMax, `${what}: the results differ by ${distance}`);
}

async function assertQuality(untidy: Trial, trial: Trial, what: string, layout?: Layout): Promise<void> {
  const before = qualityOf(trial.clean, trial);
  const after = qualityOf(await predict(untidy, layout), trial);
  assert.ok(before > 0.7 && after > before - 0.1, `${what}: the quality is ${after} instead of ${before}`);
}

/** Adds columns. A model without a penalty may reject those that have no unique coefficient. */
async function assertHarmless(trial: Trial, what: string, add: (point: Point, isTest: boolean) => number[]) {
  const isFirst = trial.prng.nextUnit() < 0.5;
  const untidy = changed(trial, (point, isTest) => {
    const added = add(point, isTest);
    return { ...point, x: isFirst ? [...added, ...point.x] : [...point.x, ...added] };
  });
  await assertQuality(untidy, trial, what, pick(trial.prng, ["columns", "dense"])).catch((thrown: unknown) => {
    if (trial.subject.needsRidge !== true || !/is constant.*set ridge/.test(String(thrown))) throw thrown;
  });
}

/** Distances and variances depend on units, so a useless column must be small for the methods that use them. */
const usesDistances = ({ subject }: Trial): boolean => subject.task === "clusters" || subject.task === "scaling";

export const laws: Readonly<Record<string, (trial: Trial) => Promise<void>>> = {
  async "constant columns cost little"(trial) {
    const [value, count] = [pick(trial.prng, [0, ...units]), pick(trial.prng, [1, 30, 100])];
    await assertHarmless(trial, `${count} times ${value}`, () => range(count, () => value));
  },

  async "a column that varies by rounding costs little, also when new rows have another value"(trial) {
    const value = pick(trial.prng, usesDistances(trial) ? units.slice(0, 4) : units) / 7;
    await assertHarmless(trial, `about ${value}`, ({ x: [a = 1] }, isTest) => [
      isTest ? 1.1 * value : (a * value) / a + (trial.prng.nextUnit() < 0.3 ? value * Number.EPSILON : 0),
    ]);
  },

  async "a duplicated column costs little"(trial) {
    const unit = usesDistances(trial) ? 1e-5 : pick(trial.prng, units);
    await assertHarmless(trial, `a copy times ${unit}`, ({ x: [a = 0] }) => [a * unit]);
  },

  async "a useless column of any scale costs little"(trial) {
    const [unit, offset] = [usesDistances(trial) ? 1e-5 : pick(trial.prng, units), pick(trial.prng, [0, 1e3])];
    await assertHarmless(trial, `noise times ${unit}`, () => [(offset + trial.prng.nextUnit()) * unit]);
  },

  async "other units and offsets of the features give the same result"(trial) {
    const { prng, subject } = trial;
    const drawUnit = (): number => (subject.ignores === "each" ? pick(prng, units) : 1);
    const rules = range(2, () => ({ unit: drawUnit(), offset: pick(prng, [0, -1e3, 1e8]) }));
    const other = changed(trial, (point) => ({
      ...point,
      x: rules.map(({ unit, offset }, i) => ((point.x[i] as number) + offset) * unit),
    }));
    assertAlike(await predict(other), trial.clean, trial, JSON.stringify(rules));
  },

  async "other units of the label and the weights give the corresponding result"(trial) {
    const { prng, subject } = trial;
    const isNumber = subject.task === "number";
    // The penalty of Spark is divided by the deviation of the label, and not by its variance.
    const unit = isNumber && !subject.name.includes("penalty") ? pick(prng, units) : 1;
    const offset = isNumber ? pick(prng, [0, 1e3, 1e9]) : 0;
    const weightUnit = subject.ignoresWeightUnit === true ? pick(prng, [1e-20, ...units]) : 1;
    const weighed = changed(trial, (point) => ({ ...point, w: 0.5 + prng.nextUnit() }));
    const other = changed(weighed, ({ x, y, w = 1 }) => ({ x, y: (y + offset) * unit, w: w * weightUnit }));
    const results = (await predict(other)).map((value) => value / unit - offset);
    assertAlike(results, await predict(weighed), trial, JSON.stringify({ unit, offset, weightUnit }));
  },

  async "sparse and dense vectors of any length give the result of plain columns, also beside a timestamp"(trial) {
    const { prng, subject } = trial;
    const widths = [2, 33, 64, 65, 128, 129, 2047, 2048, 4097];
    const width = Math.min(subject.widthMax ?? Infinity, pick(prng, widths));
    const [offset, layout] = [pick(prng, [0, 1e8]), width > 129 ? "sparse" : pick<Layout>(prng, ["dense", "sparse"])];
    const long = changed(trial, ({ x: [a = 0, b = 0], y }) => ({
      y,
      x: [a + offset, ...range(width - 2, () => 0), b],
    }));
    assertAlike(await predict(long, layout), trial.clean, trial, JSON.stringify({ width, offset, layout }));
  },

  async "one huge label does not change how trees fit the other rows"(trial) {
    if (trial.subject.isolatesOutliers !== true) return;
    const y = pick(trial.prng, [1e9, -1e9, 1e15]);
    // The outlier has a mark, because otherwise the rows of its bin could not be told from it.
    const mark = pick(trial.prng, [-1, 1]);
    const marked = changed(trial, (point) => ({ ...point, x: [...point.x, 0] }));
    await assertQuality({ ...marked, train: [...marked.train, { x: [0.5, 0.5, mark], y }] }, trial, `the label ${y}`);
  },
};

/** The laws of the estimators and scores that the table of subjects cannot describe. */
export const otherLaws: Readonly<Record<string, (tutti: Context, prng: Prng) => Promise<void>>> = {
  async "als predicts ratings in any unit, or names the ridge that does"(tutti, prng) {
    const unit = pick(prng, [1e-3, 0.01, 0.04, 1, 100]);
    const rows = range(144, (at) => ({
      u: at % 12,
      i: Math.floor(at / 12),
      r: unit * ((at + Math.floor(at / 12)) % 2 ? 1 : 5),
    }));
    const fit = (options: object) =>
      ml.als({ user: "u", item: "i", rating: "r", rank: 3, rounds: 12, ...options }).fit(tutti.createDataFrame(rows));
    const model = await fit({}).catch((thrown: unknown) =>
      fit({ ridge: Number(/lower ridge to about (\S+)/.exec(String(thrown))?.[1]) }),
    );
    const errors = rows.map((row) => Math.abs((model.predict(row).prediction as number) - row.r) / unit);
    assert.ok(meanOf(errors) < 0.3, `ratings times ${unit}: the mean error is ${meanOf(errors)}`);
  },

  async "imputer and quantileDiscretizer follow units, and their medians ignore an outlier"(tutti, prng) {
    const [unit, offset] = [pick(prng, units), pick(prng, [0, 1e8])];
    const values = range(101, () => prng.nextUnit()).toSorted((a, b) => a - b);
    const frameOf = (list: readonly number[]) => tutti.createDataFrame(list.map((x) => ({ x: (x + offset) * unit })));
    const wild = frameOf(values.with(-1, 1e18));
    const found = [
      (await ml.imputer({ features: ["x"] }).fit(frameOf(values))).values[0],
      (await ml.imputer({ features: ["x"], strategy: "median" }).fit(wild)).values[0],
      (await ml.quantileDiscretizer({ column: "x", output: "bucket" }).fit(wild)).splits[1],
    ].map((value) => (value as number) / unit - offset);
    for (const [at, expected] of [meanOf(values), values[50], values[50]].entries())
      assert.ok(Math.abs((found[at] as number) - (expected as number)) < 1e-6, `${at}: ${found[at]}, not ${expected}`);
  },

  async "idf and naiveBayes on counts give the same result for sparse and dense vectors"(tutti, prng) {
    const width = pick(prng, [4, 64, 65, 129]);
    const points = range(60, (at) => ({
      x: range(width, (i) => (i === at % 2 ? 3 : Number(prng.nextUnit() < 0.1))),
      y: at % 2,
    }));
    const bayes = ml.naiveBayes({ features: ["scaled"], label: "y", distribution: "counts" });
    const results = [];
    for (const layout of ["dense", "sparse"] as const) {
      const rows = points.map((point) => rowOf(point, layout));
      const pipeline = ml.createPipeline(ml.idf({ column: "v", output: "scaled" }), bayes);
      const model = await pipeline.fit(tutti.createDataFrame(rows as never) as unknown as DataFrame);
      results.push(rows.map((row) => (model.predict(row as never).probability as number).toFixed(9)));
    }
    assert.deepEqual(results[1], results[0]);
  },

  async "scores follow the units of the label, and the AUC only the order of the probabilities"(tutti, prng) {
    const [unit, offset] = [pick(prng, units), pick(prng, [0, 1e8])];
    const rows = range(100, () => ({ y: prng.nextUnit(), prediction: prng.nextUnit() }));
    const scoresOf = async (change: (value: number) => number) => {
      const frame = tutti.createDataFrame(
        rows.map(({ y, prediction }) => ({
          y: change(y),
          prediction: change(prediction),
          isHigh: y > 0.5,
          tenth: change(Math.round(10 * y)),
          guess: change(Math.round(10 * prediction)),
        })),
      );
      const { rmse, mae, r2 } = await ml.evaluateRegression(frame, { label: "y" });
      const { auc } = await ml.evaluateClassification(frame, { label: "isHigh", probability: "prediction" });
      const { f1 } = await ml.evaluateClasses(frame, { label: "tenth", prediction: "guess" });
      const step = change(1) - change(0);
      return [rmse / step, mae / step, r2, auc, f1];
    };
    const expected = await scoresOf((value) => value);
    for (const [at, score] of (await scoresOf((value) => (value + offset) * unit)).entries())
      assert.ok(Math.abs(score - (expected[at] as number)) < 1e-3, `score ${at}: ${score}, not ${expected[at]}`);
  },
};
