import { scaledSeeds } from "@tutti/testkit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { stubS3 } from "../../../dataset/test/files/s3/stub-s3.ts";
import { startLocalCluster } from "../../../runtime/test/cluster/local-cluster.ts";
import { checkRestarts } from "./check-restarts.ts";
import { installSwitches } from "./kill-switch.ts";

const cluster = await startLocalCluster({ workerCount: 1 });
afterAll(cluster.close);
const bucket = await stubS3(cluster.directory);

// The last two read and rewrite one Delta table of the catalog.
test.for([...scaledSeeds(2), 120, 121])(
  "a killed program ends with the outputs of an unbroken run: seed %i",
  async (seed) => {
    onTestFinished(installSwitches());
    await expect(checkRestarts({ cluster, bucket }, seed)).resolves.toHaveProperty("killCount");
  },
);
