import { readFileSync } from "node:fs";
import { detailOf } from "@tutti/stdx";
import { expect, onTestFinished, test } from "vitest";
import { connectCluster } from "../../src/cluster/index.ts";
import { startLocalCluster } from "../cluster/local-cluster.ts";
import { writeFolder } from "../shipping/project/write-folder.ts";

/**
 * The nodes of a master of release 0.3.0. The job `j1` has failed, and `j2` has not started. Its function uses a
 * setting of the package `money`, a constant that cannot be copied, a lazy variable and a value of `perThread`.
 */
const nodes = JSON.parse(readFileSync(new URL("detached-recipes.json", import.meta.url), "utf8")) as Record<
  string,
  string
>;

test("a stored job with recipes runs, and a stored failure has its details", async () => {
  const secret = Buffer.from("the secret of the stored sample of recipes");
  const directory = writeFolder({
    "node_modules/money/index.js": "exports.money = { digits: 1, set(digits) { this.digits = digits; } };",
  });
  const master = { resultRetentionMs: 100 * 365 * 24 * 3_600_000, secret };
  const cluster = await startLocalCluster({ workerCount: 1, nodes, master, worker: { secret, directory } });
  onTestFinished(cluster.close);
  await using driver = await connectCluster(cluster.coord, { secret, sessionTimeoutMs: 30_000, masterWaitMs: 600_000 });
  const failure = await driver.attach("j1").catch((error: unknown) => error);
  expect(failure).toMatchObject({ code: "task-failed", cause: { name: "RangeError", message: "no price" } });
  expect(detailOf(failure, "failed-stage")).toEqual({ kind: "failed-stage", stage: 0 });
  expect((await driver.attach("j2")).partitions).toEqual([[[5, 3, "1,000", "model"]]]);
});
