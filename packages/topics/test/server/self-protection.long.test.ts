import { readdir, readFile, writeFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { backUpTopics } from "../../src/backup/backup-api.ts";
import { openTopics } from "../../src/client/open-topics.ts";
import { segmentName } from "../../src/log/segment.ts";
import { connectTopics } from "../../src/remote/connect-topics.ts";
import { startKafkaServer } from "../../src/server/start-kafka-server.ts";
import { eventually } from "../contract/contract-place.ts";
import { rawBatch, recordsOf } from "../raw-batch.ts";
import { valuesOf } from "../read-all.ts";
import { scratchDirectory } from "../scratch-directory.ts";
import { call } from "./raw-requests.ts";

test("below the reserve, records are rejected while reads, commits and deletions work", async () => {
  await using scratch = await scratchDirectory();
  const directory = scratch.at("data");
  await using first = await openTopics({ directory });
  await (await first.openTopic("t")).send({ value: "1" });
  await first.close();
  await using server = await startKafkaServer({ directory, diskReserveBytes: 2 ** 52, onWarning: () => undefined });
  const topic = await server.topics.openTopic("t");
  await expect(topic.send({ value: "2" })).rejects.toThrow("[storage-failed] the disk is full");
  expect([await valuesOf(topic), server.checkHealth().isHealthy]).toEqual([["1"], false]);
  await topic.resetOffsets("g", { to: "end" });
  await server.topics.deleteTopic("t");
});

test("a full disk is logged once, even if no record is rejected", async () => {
  await using scratch = await scratchDirectory();
  const warnings: string[] = [];
  await using server = await startKafkaServer({
    directory: scratch.at("data"),
    diskReserveBytes: 2 ** 52,
    onWarning: (message) => warnings.push(message),
  });
  expect([server.checkHealth().isHealthy, server.checkHealth().isHealthy]).toEqual([false, false]);
  expect(warnings).toEqual([expect.stringContaining("the disk is full")]);
});

test("a damaged record is logged once, and fails the health check and a backup", async () => {
  await using scratch = await scratchDirectory();
  const warnings: string[] = [];
  await using server = await startKafkaServer({
    directory: scratch.at("data"),
    onWarning: (message) => warnings.push(message),
  });
  await using topics = await connectTopics(server.address);
  const topic = await topics.openTopic("t");
  await topic.send({ value: "tea" });
  const file = scratch.at(`data/t~0/0/${segmentName(0, "log")}`);
  await writeFile(file, (await readFile(file, "latin1")).replace("tea", "sea"), "latin1");
  await expect(valuesOf(topic)).rejects.toMatchObject({ code: "storage-damaged" });
  await expect(backUpTopics(server.address, { directory: scratch.at("backup") })).rejects.toMatchObject({
    code: "storage-damaged",
  });
  expect(warnings).toEqual([expect.stringMatching(/t-0.*checksum mismatch in the batch at offset 0/)]);
  expect([server.checkHealth().problem, await readdir(scratch.at("backup"))]).toEqual([warnings[0], []]);
});

test("a batch of a producer needs a sequence, and metrics have latencies and the lag of a new group", async () => {
  await using server = await startKafkaServer();
  const topic = await server.topics.openTopic("t");
  const partitions = [{ partition: 0, records: rawBatch(recordsOf(["v"]), 1, { producerId: 1, producerEpoch: 0 }) }];
  const request = {
    transactionalId: null,
    acks: 1,
    timeoutMs: 0,
    topics: [{ topic: server.topics.listTopics()[0]!.id, partitions }],
  };
  expect((await call(server, "produce", request)).topics).toMatchObject([{ partitions: [{ error: 87 }] }]);
  await topic.send({ value: "1" });
  await using consumer = topic.consume({ group: "g" });
  await consumer.next();
  expect(server.readMetrics()).toContain('group_lag{group="g",topic="t",partition="0"} 1');
  expect(server.readMetrics()).toContain('request_duration_seconds_bucket{request="produce",le="+Inf"} 1');
});

test("damage is also found where a fast reader has stopped", async () => {
  await using scratch = await scratchDirectory();
  await using server = await startKafkaServer({ directory: scratch.at("data"), onWarning: () => undefined });
  const topic = await server.topics.openTopic("t");
  for (const value of ["a", "b", "tea"]) await topic.send({ value: value.padEnd(900_000) });
  const file = scratch.at(`data/t~0/0/${segmentName(0, "log")}`);
  await writeFile(file, (await readFile(file, "latin1")).replace("tea ", "sea "), "latin1");
  await expect(valuesOf(topic)).rejects.toMatchObject({ code: "storage-damaged" });
  await eventually(() => server.checkHealth().problem?.includes("at offset 2"), true);
});
