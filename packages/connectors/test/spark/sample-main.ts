// Runs a few checks each of Delta, PostgreSQL, SQL jobs, streams and models on one Spark server: `npm run test:interop -- spark-sample`.
// The suites `spark`, `spark-cluster` and `spark-values` have all of them.
import assert from "node:assert/strict";
import { createContext } from "@tutti/dataset";
import { connectSpark } from "@tutti/dataset/spark";
import { createTally, quickJavaOptions } from "@tutti/testkit";
import path from "node:path";
import { startS3 } from "../../../dataset/test/files/s3/start-s3.ts";
import { jobChecks } from "../../../dataset/test/spark/job-checks.ts";
import { modelChecks } from "../../../dataset/test/spark/model-checks.ts";
import { sparkClassPath, startSpark } from "../../../dataset/test/spark/start-spark.ts";
import { streamChecks } from "../../../dataset/test/spark/stream-checks.ts";
import { startPostgres } from "../postgres/start-postgres.ts";
import { checkBuiltPackages } from "./check-built-packages.ts";
import { checkDeltaChanges, checkDeltaWrites } from "./check-delta.ts";
import { checkDeltaValues } from "./check-delta-values.ts";
import { checkPostgresWrites } from "./check-postgres.ts";
import type { SparkTrial } from "./cluster-trial.ts";
import { jvmZone, lakeClassPath, lakeSettings } from "./lake-settings.ts";

const wanted = new Set([
  "Delta: saveAsTable appends in the format of the table",
  "Delta: merge, update and delete give the same rows and counts",
  "Delta in UTC: Spark changes partitions of timestamps that this process has written",
  "PostgreSQL: appends, upserts and overwrites are whole, and keep the table",
  "SQL jobs: a script with the variables, views and functions of the program runs on both",
  "streams: tumbling windows",
  "models on Spark: multinomial",
  "models on Spark: boosting",
]);

// The servers end with the event `exit`.
for (const name of ["SIGINT", "SIGTERM"]) process.once(name, () => process.exit(1));
const s3 = await startS3("lake");
const postgres = await startPostgres();
Object.assign(process.env, s3.environment);
const settings = Object.entries(lakeSettings(s3)).map(([name, value]) => [`spark.${name}`, String(value)] as const);
const server = await startSpark(Object.fromEntries(settings), [...quickJavaOptions, `-Duser.timezone=${jvmZone}`], {
  classPath: [sparkClassPath(), lakeClassPath()].join(path.delimiter),
  variables: { AWS_EC2_METADATA_DISABLED: "true" },
});
const tally = createTally();
try {
  await using tutti = createContext();
  await using spark = await connectSpark(server.address, { sqlWritesFiles: true });
  const check: SparkTrial["check"] = async (name, run) => {
    if (wanted.delete(name)) await tally.check(name, run);
  };
  for (const part of [checkPostgresWrites, checkDeltaWrites, checkDeltaChanges])
    await part({ check, tutti, spark, postgres });
  await checkDeltaValues({ check, server });
  const others = {
    ...jobChecks(server.address, server.directory),
    ...streamChecks(spark, server.directory),
    ...modelChecks(spark),
  };
  for (const [name, run] of Object.entries(others)) await check(name, run);
  await tally.check("the built packages run functions on Spark", () => checkBuiltPackages(server.address));
  await tally.check("each check of the sample exists", () => assert.deepEqual([...wanted], []));
} finally {
  await Promise.all([server.stop(), s3.stop(), postgres.close()]);
}
process.exit(tally.finish());
