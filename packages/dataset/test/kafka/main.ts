// Runs streams on real brokers of Apache Kafka, and kills them: `npm run test:interop -- kafka-streams [--rounds N] [--only TEXT]`.
import { parseArgs } from "node:util";
import { createTally } from "@tutti/testkit";
import { startKafka } from "@tutti/testkit/kafka";
import { runWithoutBrokers } from "./kills/broker-kills.ts";
import { runKillMatrix } from "./kills/matrix.ts";
import { streamChecks } from "./stream-checks.ts";
import { openTopics } from "./topics.ts";

const { values } = parseArgs({
  options: { rounds: { type: "string", default: "1" }, only: { type: "string", default: "" } },
});
const kafka = await startKafka(3);
const topics = openTopics(kafka.servers);
const place = { kafka, topics };
const tally = createTally();
const checks = {
  ...streamChecks,
  "a killed broker stops no query": runWithoutBrokers,
};
try {
  for (const [name, check] of Object.entries(checks)) {
    if (name.includes(values.only)) await tally.check(name, () => check(place));
  }
  if ("killed queries".includes(values.only)) {
    for (const [name, problem] of await runKillMatrix(place, Number(values.rounds)))
      tally.record(`killed: ${name}`, problem);
  }
} finally {
  await topics.close();
  await kafka.stop();
}
process.exitCode = tally.finish();
