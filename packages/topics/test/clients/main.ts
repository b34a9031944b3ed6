/**
 * Runs programs with five Kafka clients on our server and on Apache Kafka, and compares what they print:
 *
 *     npm run test:kafka -- [--only kafkajs,java] [--spark] [--failover]
 *
 * `--spark` adds Apache Spark with its own Kafka connector, which Maven fetches first. `--failover` commits transactions
 * with two of the clients on three servers instead, and kills the leader meanwhile.
 * Exits with 77 if Java, Maven, Python or one of the clients is missing.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { startKafka } from "../../../dataset/test/kafka/start-kafka.ts";
import { startKafkaServer } from "../../src/server/index.ts";
import { killUnderClients } from "../failover/kill-under-clients.ts";
import { findClients, findSpark, type ForeignClient } from "./find-clients.ts";

const skippedExitCode = 77;
const clientMsMax = 120_000;
/** Groups start without Kafka's delay of three seconds, and clients may create topics by using them. */
const settings = {
  "group.initial.rebalance.delay.ms": "0",
  "group.min.session.timeout.ms": "1000",
  "auto.create.topics.enable": "true",
};

interface Outcome {
  readonly lines: readonly string[];
  readonly errors: string;
}

async function run({ name, command, args }: ForeignClient, server: string): Promise<Outcome> {
  const given = [...args, server, `${name}-${Date.now()}`];
  const client = spawn(command, given, {
    timeout: clientMsMax,
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, SPARK_LOCAL_IP: "127.0.0.1" },
  });
  const exited = once(client, "exit");
  const [output, errors] = await Promise.all([text(client.stdout), text(client.stderr)]);
  await exited;
  const end = client.exitCode === 0 ? "ended well" : `ended with ${client.exitCode ?? client.signalCode}`;
  return { lines: [...output.split("\n").filter((line) => /^[\w ]+: /.test(line)), end], errors };
}

/** Compares line by line. The lines of Apache Kafka are right. */
function compare(name: string, ours: Outcome, apache: Outcome): { readonly passed: number; readonly failed: number } {
  let failed = 0;
  const count = Math.max(ours.lines.length, apache.lines.length);
  for (let index = 0; index < count; index += 1) {
    const [found = "nothing", expected = "nothing"] = [ours.lines[index], apache.lines[index]];
    if (found === expected && found !== "nothing") continue;
    failed += 1;
    console.log(`FAILED ${name}\n  our server:   ${found}\n  Apache Kafka: ${expected}`);
  }
  if (failed > 0)
    console.log(
      `${name} with our server said:\n${ours.errors.slice(-3000)}\nwith Apache Kafka:\n${apache.errors.slice(-3000)}`,
    );
  console.log(`${name}: ${count - failed} of ${count} answers are equal`);
  return { passed: count - failed, failed };
}

const { values } = parseArgs({
  options: { only: { type: "string" }, spark: { type: "boolean" }, failover: { type: "boolean" } },
});
const folder = fileURLToPath(new URL(".", import.meta.url));
const spark = values.spark === true ? findSpark(folder) : undefined;
const clients = spark !== undefined && "missing" in spark ? spark : findClients(folder);
if (values.failover === true && !("missing" in clients)) {
  await killUnderClients(clients.found);
  process.exit();
}
const kafka = "missing" in clients ? clients : await startKafka(1, { settings });
if ("missing" in clients || "missing" in kafka) {
  console.log(`SKIPPED: ${"missing" in kafka ? kafka.missing : ""}`);
  process.exit(skippedExitCode);
}
const server = await startKafkaServer();
const total = { passed: 0, failed: 0 };
try {
  for (const client of [...clients.found, ...(spark !== undefined && "command" in spark ? [spark] : [])]) {
    if (values.only !== undefined && !values.only.split(",").includes(client.name)) continue;
    const [ours, apache] = [await run(client, server.address), await run(client, kafka.servers)];
    const { passed, failed } = compare(client.name, ours, apache);
    total.passed += passed;
    total.failed += failed;
  }
} finally {
  await server.close();
  await kafka.stop();
}
console.log(`${total.passed} passed, ${total.failed} failed`);
process.exitCode = total.failed === 0 && total.passed > 0 ? 0 : 1;
