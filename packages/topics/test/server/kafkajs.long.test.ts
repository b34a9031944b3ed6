import { type EachMessagePayload, type Kafka as KafkaClient, Kafka, logLevel } from "kafkajs";
import { expect, test } from "vitest";
import type { TopicRecord } from "../../src/index.ts";
import { startKafkaServer } from "../../src/server/index.ts";
import { valuesOf } from "../read-all.ts";

function connect(address: string): KafkaClient {
  return new Kafka({
    clientId: "test",
    brokers: [address],
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 10 },
  });
}

/** Resolves when a program has called `note` as often as expected. */
function collect(count: number): { readonly all: Promise<readonly string[]>; readonly note: (value: string) => void } {
  const values: string[] = [];
  const { promise, resolve } = Promise.withResolvers<readonly string[]>();
  return {
    all: promise,
    note: (value) => {
      values.push(value);
      if (values.length === count) resolve(values);
    },
  };
}

test("kafkajs creates a topic, produces, and consumes in a group", async () => {
  const server = await startKafkaServer();
  const kafka = connect(server.address);
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: "orders", numPartitions: 3 }] });
  const producer = kafka.producer();
  await producer.connect();
  const sent = ["a", "b", "c", "d"].map((key) => ({ key, value: `of ${key}`, headers: { kind: "test" } }));
  await producer.send({ topic: "orders", messages: sent });

  const consumer = kafka.consumer({ groupId: "billing" });
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  const { all, note } = collect(4);
  await consumer.run({
    eachMessage: async ({ message: { key, value, headers } }: EachMessagePayload) =>
      note(`${key?.toString()} ${value?.toString()} ${headers?.["kind"]?.toString()}`),
  });
  expect([...(await all)].sort()).toEqual(["a of a test", "b of b test", "c of c test", "d of d test"]);
  await consumer.disconnect();

  const [committed] = await admin.fetchOffsets({ groupId: "billing", topics: ["orders"] });
  expect(committed?.partitions.reduce((sum, { offset }) => sum + Math.max(0, Number(offset)), 0)).toBe(4);
  await producer.disconnect();
  await admin.disconnect();
  await server.close();
});

test("a consumer of kafkajs and one in the process share a group", async () => {
  const server = await startKafkaServer();
  const orders = await server.topics.openTopic("orders", { partitions: 2 });
  const consumer = connect(server.address).consumer({ groupId: "billing", heartbeatInterval: 20, maxWaitTimeInMs: 20 });
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  const readers = new Map<string, number>();
  const { promise: both, resolve } = Promise.withResolvers<void>();
  const note = (reader: string, partition: number): void => {
    readers.set(reader, partition);
    if (readers.size === 2) resolve();
  };
  await consumer.run({ eachMessage: async ({ partition }) => note("kafkajs", partition) });

  const local = orders.consume({ group: "billing" });
  const first = local.next();
  await expect.poll(() => local.partitions.length).toBe(1);
  await orders.sendAll([0, 1].map((partition) => ({ partition, value: "x" })));
  note("local", ((await first).value as TopicRecord).partition);
  await both;
  expect([...readers.keys()].sort()).toEqual(["kafkajs", "local"]);
  expect(new Set(readers.values())).toEqual(new Set([0, 1]));
  await local.close();
  await consumer.disconnect();
  await server.close();
});

test("readers of kafkajs see a transaction when it is committed, and nothing of an aborted one", async () => {
  const server = await startKafkaServer();
  const out = await server.topics.openTopic("out");
  const producer = connect(server.address).producer({
    transactionalId: "copy",
    idempotent: true,
    maxInFlightRequests: 1,
  });
  await producer.connect();
  for (const end of ["abort", "commit"] as const) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: "out", messages: [{ value: end }] });
    await transaction.sendOffsets({
      consumerGroupId: "copy",
      topics: [{ topic: "out", partitions: [{ partition: 0, offset: end === "commit" ? "7" : "3" }] }],
    });
    await transaction[end]();
  }
  await producer.disconnect();
  expect(await valuesOf(out)).toEqual(["commit"]);
  const admin = connect(server.address).admin();
  await admin.connect();
  const [committed] = await admin.fetchOffsets({ groupId: "copy", topics: ["out"] });
  expect(committed?.partitions).toMatchObject([{ partition: 0, offset: "7" }]);
  await admin.disconnect();
  await server.close();
});

test("large records of a server in memory keep their content when later requests arrive", async () => {
  await using server = await startKafkaServer();
  const topic = await server.topics.openTopic("large");
  const producer = connect(server.address).producer();
  await producer.connect();
  for (const letter of "abc") await producer.send({ topic: "large", messages: [{ value: letter.repeat(100_000) }] });
  await producer.disconnect();
  expect((await valuesOf(topic)).map((value) => [...new Set(value)].join(""))).toEqual(["a", "b", "c"]);
});
