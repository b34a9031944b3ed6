import { Kafka, logLevel } from "kafkajs";
import { expect, test } from "vitest";
import { startTestServer } from "../src/testing/index.ts";
import { readAll } from "./read-all.ts";

test("an idempotent producer stores a record once, although the answer is lost", async () => {
  const server = await startTestServer();
  const out = await server.topics.openTopic("out");
  const kafka = new Kafka({ brokers: [server.address], logLevel: logLevel.NOTHING, retry: { initialRetryTime: 10 } });
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  server.faults.loseAnswer("produce");
  await producer.send({ topic: "out", messages: [{ value: "1" }] });
  server.faults.loseRequest("produce");
  await producer.send({ topic: "out", messages: [{ value: "2" }] });
  const records = await readAll(out);
  expect(records.map(({ value }) => value)).toEqual(["1", "2"]);
  await producer.disconnect();
  await server.close();
});

test("a full disk refuses records, and keeps those before and after", async () => {
  const warnings: string[] = [];
  const server = await startTestServer({ onWarning: (message) => warnings.push(message) });
  const out = await server.topics.openTopic("out");
  await out.send({ value: "before" });
  server.faults.setDiskFull(true);
  const refused = [out.send({ value: "lost" }), out.send({ value: "lost" })];
  for (const call of refused) await expect(call).rejects.toMatchObject({ code: "storage-failed" });
  server.faults.setDiskFull(false);
  await out.send({ value: "after" });
  const records = await readAll(out);
  expect(records.map(({ value, offset }) => [value, offset])).toEqual([
    ["before", 0n],
    ["after", 1n],
  ]);
  server.faults.setDiskFull(true);
  await server.close();
  expect(warnings).toContainEqual(expect.stringContaining("failed to close out-0"));
});

test("a consumer whose session ends joins again", async () => {
  const server = await startTestServer();
  const jobs = await server.topics.openTopic("jobs");
  const consumer = jobs.consume({ group: "workers" });
  const first = consumer.next();
  await expect.poll(() => consumer.partitions).toEqual([0]);
  server.faults.endSessions("workers");
  await jobs.send({ value: "1" });
  expect((await first).value).toMatchObject({ value: "1" });
  await consumer.close();
  await server.close();
});

test("a consumer of kafkajs disconnects without waiting for the time that its fetch has asked for", async () => {
  await using server = await startTestServer();
  await (await server.topics.openTopic("jobs")).send({ value: "1" });
  const kafka = new Kafka({ brokers: [server.address], logLevel: logLevel.NOTHING });
  // The test ends long before a fetch of an hour would.
  const consumer = kafka.consumer({ groupId: "g", maxWaitTimeInMs: 3_600_000 });
  const batchCounts: number[] = [];
  consumer.on(consumer.events.FETCH, ({ payload }) => batchCounts.push(payload.numberOfBatches));
  await consumer.subscribe({ topic: "jobs", fromBeginning: true });
  await consumer.run({ eachMessage: async () => undefined });
  await expect.poll(() => batchCounts.length).toBeGreaterThan(1);
  await consumer.disconnect();
});
