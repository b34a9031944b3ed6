import { freePorts } from "@tutti/testkit";
import { connectTopics } from "@tutti/topics";
import { startKafkaServer, type KafkaServer } from "@tutti/topics/server";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createContext, struct, t, type Context } from "../../src/index.ts";
import { kafkaLog } from "../../src/kafka/topics/kafka-log.ts";
import { kafkaSink, readKafka, writeKafka } from "../../src/kafka/index.ts";
import type { NewRecord } from "../../src/kafka/topic-log.ts";

let tutti: Context;
let server: KafkaServer;
beforeAll(async () => {
  tutti = createContext();
  server = await startKafkaServer({ partitionsOfNewTopics: 0 });
});
afterAll(async () => {
  await tutti.close();
  await server.close();
});

const recordFor = (topic: string, value: string): NewRecord => ({ topic, key: null, value: Buffer.from(value) });

test.concurrent("a transactional writer can start again, and then stops the earlier one", async () => {
  await server.topics.openTopic("restarts");
  const log = kafkaLog({ servers: server.address });
  const first = await log.openWriter("writer");
  await first.transact((add) => add([recordFor("restarts", "1")]));
  const second = await log.openWriter("writer");
  await second.transact((add) => add([recordFor("restarts", "2")]));
  await expect(first.transact((add) => add([recordFor("restarts", "3")]))).rejects.toThrow("[output-exists]");
  await expect(first.reset()).rejects.toThrow("another process uses the transactional id writer");
  await first.close();
  await second.close();
  const values = await readKafka(tutti, { servers: server.address, topic: "restarts" }).select("value").collect();
  expect(values).toEqual([{ value: "1" }, { value: "2" }]);
});

test.concurrent("writing to a topic that does not exist is an error", async () => {
  const rows = tutti.createDataFrame([{ id: 1 }], struct({ id: t.int }));
  await expect(writeKafka(rows, { servers: server.address, topic: "nowhere" })).rejects.toThrow(
    `[not-found] writing to nowhere at ${server.address} failed: topic nowhere does not exist`,
  );
});

test.concurrent("an address without a broker is named soon, and secrets are not", async () => {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const sasl = { mechanism: "PLAIN", username: "ada", password: "secret-word" } as const;
  const options = { servers: address, topic: "a", sasl };
  const error = await readKafka(tutti, options)
    .collect()
    .catch((thrown: unknown) => thrown);
  expect(String(error)).toContain(`[connection-lost] connecting to ${address} failed`);
  const { inspect } = await import("node:util");
  expect(inspect(error, { depth: 20 })).not.toContain("secret-word");
  expect(inspect(kafkaSink(options), { depth: 20 })).not.toContain("secret-word");
});

test.concurrent("the result of connectTopics can be read and written, and stays open", async () => {
  await using topics = await connectTopics(server.address);
  const topic = await topics.openTopic("connected", { partitions: 2 });
  const rows = tutti.createDataFrame([{ value: "a" }], struct({ value: t.string }));
  await writeKafka(rows, { servers: topics, topic: "connected", compression: "zstd" });
  await topic.send({ value: "b" });
  const values = readKafka(tutti, { servers: topics, topic: "connected" }).select("value").orderBy("value");
  expect(await values.collect()).toEqual([{ value: "a" }, { value: "b" }]);
});
