import { scaled } from "@tutti/testkit";
import { afterAll, describe, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";
import {
  als,
  evaluateClassification,
  evaluateRegression,
  kMeans,
  randomForestClassifier,
  randomForestRegressor,
} from "../../src/ml/index.ts";
import classes from "./classes-answers.json" with { type: "json" };
import ratings from "./ratings-answers.json" with { type: "json" };
import others from "./scikit-learn-answers.json" with { type: "json" };

const tutti = createContext();
afterAll(() => tutti.close());

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

/** Runs one seed after the other, and returns the mean. */
async function meanOf(scoreOf: (seed: number) => Promise<number>, seedCount = 10): Promise<number> {
  const scores: number[] = [];
  for (let seed = 0; seed < seedCount; seed += 1) scores.push(await scoreOf(seed));
  return mean(scores);
}

describe("where chance decides, results are at most 1 % worse than the reference", () => {
  test("random forests, on rows that they have not seen", async () => {
    const features = ["a", "b", "c"] as const;
    const frame = tutti.createDataFrame(classes.rows.map((row, index) => ({ ...row, isThird: row.k === 2, index })));
    const train = frame.filter((c) => c.index.mod(3).gt(0));
    const unseen = frame.filter((c) => c.index.mod(3).eq(0));
    const auc = await meanOf(async (seed) => {
      const model = await randomForestClassifier({ features, label: "isThird", seed }).fit(train);
      return (await evaluateClassification(model.transform(unseen), { label: "isThird" })).auc;
    });
    expect(auc).toBeGreaterThan(0.99 * mean(classes.forestAucs));
    const error = await meanOf(async (seed) => {
      const model = await randomForestRegressor({ features, label: "y", seed }).fit(train);
      return (await evaluateRegression(model.transform(unseen), { label: "y" })).rmse;
    });
    expect(error).toBeLessThan(1.01 * mean(classes.forestErrors));
  });

  test("k-means", async () => {
    const frame = tutti.createDataFrame(others.crowd.rows.map(([x = 0, y = 0, z = 0]) => ({ x, y, z })));
    const cost = await meanOf(async (seed) => {
      const { costs } = await kMeans({ features: ["x", "y", "z"], clusterCount: 8, seed }).fit(frame);
      return costs.at(-1) as number;
    });
    expect(cost).toBeLessThan(1.01 * mean(others.crowd.costs));
  });

  test.each([
    ["ratings", {}, ratings.costs],
    ["counts", { alpha: 0.5 }, ratings.countCosts],
  ])("alternating least squares for %s", async (_, options, expected) => {
    const frame = tutti.createDataFrame(
      ratings.ratings.map(([user = 0, item = 0, rating = 0]) => ({ user, item, rating })),
    );
    const columns = { user: "user", item: "item", rating: "rating", rank: 4 } as const;
    const costOf = async (seed: number) => (await als({ ...columns, ...options, seed }).fit(frame)).costs.at(-1)!;
    const cost = await meanOf(costOf, scaled(2, 10));
    expect(cost).toBeLessThan(1.01 * mean(expected));
  });
});
