import { afterEach, expect, test } from "vitest";
import { createContext, type Context } from "../../src/index.ts";
import {
  als,
  createPipeline,
  gradientBoostingClassifier,
  kMeans,
  logisticRegression,
  oneHotEncoder,
} from "../../src/ml/index.ts";
import { startTestCluster, type TestCluster } from "../../../runtime/test/cluster/worker-processes.ts";

let cluster: TestCluster | undefined;
afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
});

/** Returns the numbers of some models, rounded, because the sums depend on the partitions. */
async function fitModels(tutti: Context): Promise<string[]> {
  const frame = tutti.rangeFrame(60_000).withColumns((c) => ({
    x: c.id.mod(101),
    y: c.id.mod(2).times(1000).plus(c.id.mod(13)),
    label: c.id.mod(101).plus(c.id.mod(37)).gt(60),
  }));
  const { coefficients, intercept } = await logisticRegression({ features: ["x", "y"], label: "label" }).fit(frame);
  const { centers } = await kMeans({ features: ["y"], clusterCount: 2, seed: 5 }).fit(frame);
  const boosted = await createPipeline(
    oneHotEncoder({ column: "x", output: "v" }),
    gradientBoostingClassifier({ features: ["v", "y"], label: "label", treeCount: 2, depthMax: 2 }),
  ).fit(frame.filter((c) => c.id.lt(5000)));
  const predicted = await boosted
    .transform(frame)
    .filter((c) => c.probability.gt(0.55))
    .count();
  const ratings = frame.filter((c) => c.id.lt(500));
  const factors = await als({ user: "x", item: "y", rating: "label", rank: 2, rounds: 3 }).fit(ratings);
  const recommended = await factors.recommendForAll(ratings, 2).count();
  const means = centers.flat().toSorted((a, b) => a - b);
  return [...coefficients, intercept, ...means, predicted, ...factors.costs, recommended].map((value) =>
    value.toPrecision(8),
  );
}

test("models on a cluster are the same, also if a worker is lost with the rows that it keeps", async () => {
  const local = createContext();
  const expected = await fitModels(local);
  await local.close();
  cluster = await startTestCluster({ workerCount: 3 });
  const { executor, processes } = cluster;
  const lost: string[] = [];
  executor.events.on("workerLost", ({ worker }) => void lost.push(worker));
  let jobCount = 0;
  executor.events.on("jobStarted", () => {
    jobCount += 1;
    if (jobCount === 5) processes[0]?.kill("SIGKILL");
  });
  expect(await fitModels(createContext({ executor, ownsExecutor: false }))).toEqual(expected);
  expect(lost).toHaveLength(1);
});
