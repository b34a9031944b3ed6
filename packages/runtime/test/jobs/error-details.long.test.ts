import { detailsOf } from "@tutti/stdx";
import { expect, onTestFinished, test } from "vitest";
import { createExecutor, type JobGraph } from "../../src/index.ts";
import { startLocalCluster } from "../cluster/local-cluster.ts";

const module = { specifier: "tasks", url: new URL("detailed-tasks.ts", import.meta.url).href };
const inputs = [{ kind: "rows", partitions: [[1]] }] as const;
const job: JobGraph = {
  name: "denied",
  stages: [{ id: 0, name: "list", partitionCount: 1, inputs, exportName: "denied", module, args: 0, closures: [] }],
};
const details = [
  { kind: "failed-stage", stage: 0 },
  { kind: "no-topic", topic: "orders" },
  { kind: "denied", by: "bucket" },
];

test("the details of an error and of its causes cross a thread", async () => {
  await using executor = createExecutor({ threads: 1 });
  expect(await executor.run(job).catch(detailsOf)).toEqual(details);
});

test("the details of an error and of its causes cross a worker and a master", async () => {
  const cluster = await startLocalCluster({ workerCount: 1 });
  onTestFinished(() => cluster.close());
  const driver = await cluster.comeBack();
  expect(await driver.run(job).catch(detailsOf)).toEqual(details);
});
