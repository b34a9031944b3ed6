/**
 * Runs programs with five Kafka clients on our server and on Apache Kafka, and compares what they print:
 *
 *     npm run test:interop -- kafka [--only kafkajs,java] [--spark]
 *
 * `--spark` adds Apache Spark with its own Kafka connector, which Maven fetches first.
 */
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { startKafka } from "@tutti/testkit/kafka";
import { startKafkaServer } from "../../src/server/index.ts";
import { compareClient } from "./compare-client.ts";
import { clientNames, findClient } from "./find-clients.ts";

/** Groups start without Kafka's delay of three seconds, and clients may create topics by using them. */
const settings = {
  "group.initial.rebalance.delay.ms": "0",
  "group.min.session.timeout.ms": "1000",
  "auto.create.topics.enable": "true",
};

const { values } = parseArgs({ options: { only: { type: "string" }, spark: { type: "boolean", default: false } } });
const offered = clientNames.filter((name) => values.spark || name !== "spark");
const clients = chooseNames(offered, values.only).map(findClient);
const kafka = await startKafka(1, { settings });
const tally = createTally();
try {
  const server = await startKafkaServer();
  try {
    for (const client of clients) {
      console.log(client.name);
      await compareClient(client, { ours: server.address, apache: kafka.servers, tally });
    }
  } finally {
    await server.close();
  }
} finally {
  await kafka.stop();
}
process.exitCode = tally.finish();
