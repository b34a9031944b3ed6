// Runs frames on a real Spark server: `npm run test:interop -- spark`. It starts one unless SPARK_REMOTE names one; TPC-H and files then need an
// empty SPARK_DIRECTORY that the server sees, too. `--sample` runs every third check and a few conformance cases, without Spark SQL and streams.
// `--only TEXT` runs the checks whose names contain the text. `--record` renews `test/plan/sql/expected.json` and `spark-functions.txt`.
// `--seeds N` sets the number of random files for each round trip between the engines.
// The checks "JavaScript on …" start clusters of their own. `--test PATTERN` chooses among their tests.
import { parseArgs } from "node:util";
import { env } from "node:process";
import { createTally, scaledSample } from "@tutti/testkit";
import { bothEngineChecks } from "./files/file-checks.ts";
import { jobChecks } from "./job-checks.ts";
import { javaScriptChecks } from "./javascript/javascript-checks.ts";
import { connectSpark, type SparkOptions } from "../../src/spark/index.ts";
import { casesOf, runCases } from "./conformance-checks.ts";
import { clusterChecks } from "./cluster-checks.ts";
import { answerChecks } from "./answer-checks.ts";
import { sqlChecks } from "./sql-checks.ts";
import { streamChecks } from "./stream-checks.ts";
import { modelChecks } from "./model-checks.ts";
import { splitChecks } from "./split-checks.ts";
import { textChecks } from "./text-checks.ts";
import { zoneChecks } from "./zone-checks.ts";
import { startSpark } from "./start-spark.ts";

const { values } = parseArgs({
  options: {
    sample: { type: "boolean", default: false },
    only: { type: "string" },
    seeds: { type: "string" },
    test: { type: "string" },
    record: { type: "boolean", default: false },
  },
});

const token = "a-token";
const given = env["SPARK_REMOTE"];
const settings = {
  "spark.connect.authenticate.token": token,
  // Servers end each stream after two minutes or a GiB. Here they do it so early that many results are taken up again.
  "spark.connect.execute.reattachable.senderMaxStreamDuration": "2s",
  "spark.connect.execute.reattachable.senderMaxStreamSize": "1m",
};
const server = given === undefined ? await startSpark(settings) : undefined;
const tally = createTally();

const target = { address: given ?? server?.address ?? "", directory: server?.directory ?? env["SPARK_DIRECTORY"] };
const options: SparkOptions = given === undefined ? { token } : {};
const spark = await connectSpark(target.address, options);
console.log(`Spark ${spark.version} at ${given ?? "a server of this test"}`);

/** Runs checks in turn, because some of them end queries, or the server. */
const run = async (checks: Readonly<Record<string, () => Promise<void>>>): Promise<void> => {
  const all = Object.entries(checks);
  for (const [name, check] of values.sample ? scaledSample(all, { stride: 3, offset: 2 }) : all) {
    if (name.includes(values.only ?? "")) await tally.check(name, check);
  }
};

await run(await answerChecks(spark, { ...target, isSample: values.sample }));
if (target.directory !== undefined) {
  const seedCount = Number(values.seeds ?? (values.sample ? 1 : 20));
  await run(bothEngineChecks(spark, { directory: target.directory, isSample: values.sample, seedCount }));
}
await run(textChecks(spark));
await run(zoneChecks(target.address, options));
if (!values.sample) await run(modelChecks(spark));
if (!values.sample) await run(splitChecks(spark));
if (values.only === undefined) {
  const berlin = await connectSpark(target.address, { ...options, timeZone: "Europe/Berlin" });
  await runCases(berlin, casesOf("berlin", values.sample ? 4 : 1), tally.record);
  await berlin.close();
  await runCases(spark, casesOf(".", values.sample ? 72 : 1), tally.record);
}
const withToken = given ?? `${target.address}/;token=${token}`;
if (!values.sample) await run(sqlChecks(spark, { address: withToken, records: values.record }));
if (target.directory !== undefined && !values.sample) await run(streamChecks(spark, target.directory));
if (target.directory !== undefined && !values.sample) await run(jobChecks(withToken, target.directory));
await run(clusterChecks(spark, { ...target, options, stop: server?.stop }));
await spark.close().catch(() => undefined);
await server?.stop();
if (!values.sample) await run(javaScriptChecks(values.test));
process.exit(tally.finish());
