// Reads and writes files of a real HDFS cluster: `npm run test:interop -- hdfs`.
import { startTestCluster } from "../../../../runtime/test/cluster/worker-processes.ts";
import { runChecks } from "../store-checks.ts";
import { hdfsChecks } from "./hdfs-checks.ts";
import { startHdfs } from "./start-hdfs.ts";
import { writeConfiguration } from "./write-configuration.ts";

const hdfs = await startHdfs();
const configuration = await writeConfiguration(hdfs.address);
process.env["HADOOP_CONF_DIR"] = configuration.directory;
const cluster = await startTestCluster({ workerCount: 2 });
const onWorkers = { executor: cluster.executor, partitionedPlans: "always" } as const;
const tally = await runChecks(
  [
    { where: "in process", options: {}, root: `webhdfs://${hdfs.address}/in-process` },
    { where: "on threads, by a nameservice", options: { threads: 2 }, root: "hdfs://tutti/on-threads" },
    { where: "on workers", options: onWorkers, root: "hdfs://tutti/on-workers" },
  ],
  hdfsChecks,
);
await cluster.close();
await configuration.close();
await hdfs.stop();
process.exit(tally.finish());
