// Copies the records of a topic that are not empty to another one, exactly once: `topic-relay.ts SERVERS FROM TO CHECKPOINT`.
import { createContext } from "../src/index.ts";
import { kafkaSink, kafkaSource } from "../src/kafka/index.ts";
import { stream } from "../src/streaming/index.ts";

const [servers = "", from = "", to = "", checkpoint = ""] = process.argv.slice(2);
const query = await stream(createContext())
  .from(kafkaSource({ servers, topic: from, start: "earliest" }))
  .filter((c) => c.value.ne(""))
  .select("key", "value")
  .writeTo(kafkaSink({ servers, topic: to }), { checkpoint });
await query.finished;
