import { expect, test } from "vitest";
import { Kafka, logLevel } from "kafkajs";
import { noUuid } from "../../src/protocol/codec.ts";
import { startKafkaServer } from "../../src/server/index.ts";
import { call } from "./raw-requests.ts";

test("DeleteRecords deletes nothing before a negative offset other than -1, nor in a compacted topic", async () => {
  await using server = await startKafkaServer();
  const plain = await server.topics.openTopic("plain");
  const compacted = await server.topics.openTopic("compacted", { settings: { "cleanup.policy": "compact" } });
  for (const topic of [plain, compacted]) await topic.send({ key: "k", value: "v" });
  const deleteBefore = async (topic: string, offset: number) =>
    (
      await call(server, "deleteRecords", {
        timeoutMs: 1000,
        topics: [{ topic, partitions: [{ partition: 0, offset }] }],
      })
    ).topics[0]?.partitions[0]?.error;
  expect([
    await deleteBefore("plain", -2),
    await deleteBefore("plain", -1001),
    await deleteBefore("compacted", 1),
  ]).toEqual([1, 1, 44]);
  expect([plain, compacted].map((topic) => topic.offsets()[0]?.start)).toEqual([0n, 0n]);
  expect([await deleteBefore("plain", -1), plain.offsets()[0]?.start]).toEqual([0, 1n]);
});

test("OffsetDelete keeps the offsets of a topic while the group reads it", async () => {
  await using server = await startKafkaServer();
  const topic = await server.topics.openTopic("t");
  await topic.send({ value: "v" });
  const consumer = topic.consume({ group: "g" });
  await consumer.next();
  await consumer.commit();
  const deleteOffset = async () =>
    (await call(server, "offsetDelete", { group: "g", topics: [{ topic: "t", partitions: [{ partition: 0 }] }] }))
      .topics[0]?.partitions[0]?.error;
  expect(await deleteOffset()).toBe(86);
  await consumer.close();
  expect(await deleteOffset()).toBe(0);
});

test("AlterConfigs replaces all settings, and IncrementalAlterConfigs can append to a list", async () => {
  await using server = await startKafkaServer();
  await server.topics.openTopic("t", { settings: { "retention.ms": 5 } });
  const requestOf = (name: string, operation: number, value: string) => ({
    isDryRun: false,
    resources: [{ kind: 2, name: "t", settings: [{ name, operation, value }] }],
  });
  await call(server, "replaceConfigs", requestOf("segment.ms", 0, "7"));
  await call(server, "alterConfigs", requestOf("cleanup.policy", 2, "compact"));
  expect(server.topics.listTopics()[0]?.settings).toEqual({ "segment.ms": "7", "cleanup.policy": "delete,compact" });
});

test.each([
  [{ name: "no name!" }, 17],
  [{ name: "a_b" }, 17],
  [{ partitionCount: 0 }, 37],
  [{ replicaCount: 0 }, 38],
  [{ assignments: [{ partition: 0, nodes: [77] }] }, 39],
  [{ settings: [{ name: "retention.ms", value: "1e3" }] }, 40],
  [{ settings: [{ name: "min.cleanable.dirty.ratio", value: "1.5" }] }, 40],
  [{ settings: ["min", "max"].map((side, at) => ({ name: `${side}.compaction.lag.ms`, value: `${9 - at}` })) }, 40],
  [{}, 0],
])("a dry run of CreateTopics with %j has the error %i", async (fields, error) => {
  await using server = await startKafkaServer();
  await server.topics.openTopic("a.b");
  const topic = { name: "t", partitionCount: -1, replicaCount: -1, assignments: [], settings: [], ...fields };
  const { topics } = await call(server, "createTopics", { topics: [topic], timeoutMs: 1000, isDryRun: true });
  expect([topics[0]?.error, server.topics.listTopics().length]).toEqual([error, 1]);
});

test("DescribeLogDirs has the size of each partition, and the requests for ACLs say that there are none", async () => {
  await using server = await startKafkaServer();
  await (await server.topics.openTopic("t", { partitions: 2 })).send({ value: "a", partition: 1 });
  const { directories } = await call(server, "describeLogDirs", { topics: null });
  expect(directories[0]?.topics).toMatchObject([{ topic: "t", partitions: [{ byteCount: 0 }, { byteCount: 69 }] }]);
  const admin = new Kafka({ brokers: [server.address], logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  const acl = {
    resourceType: 2,
    resourceName: "t",
    resourcePatternType: 3,
    principal: "User:a",
    host: "*",
    operation: 3,
    permissionType: 3,
  };
  for (const request of [
    admin.describeAcls(acl),
    admin.createAcls({ acl: [acl] }),
    admin.deleteAcls({ filters: [acl] }),
  ].map((one) => one.catch(String)))
    expect(await request).toContain("Security features are disabled");
  await admin.disconnect();
});

test("the requests of kafka-transactions show an open transaction and its first offset", async () => {
  await using server = await startKafkaServer();
  const topic = await server.topics.openTopic("t");
  await topic.send({ value: "plain" });
  const list = (states: string[]) =>
    call(server, "listTransactions", { states, producerIds: [], durationMs: -1, pattern: null });
  await (
    await server.topics.openProducer("p")
  ).transact(async (transaction) => {
    await transaction.send(topic, { value: "v" });
    expect(await list(["Ongoing", "Odd"])).toMatchObject({ unknownStates: ["Odd"], transactions: [{ name: "p" }] });
    expect((await call(server, "describeTransactions", { names: ["p", "q"] })).transactions).toMatchObject([
      { state: "Ongoing", topics: [{ topic: "t", partitions: [0] }] },
      { error: 105 },
    ]);
    const { topics } = await call(server, "describeProducers", { topics: [{ topic: "t", partitions: [0] }] });
    expect(topics[0]?.partitions[0]?.producers).toMatchObject([{ transactionOffset: 1 }]);
  });
  expect((await list([])).transactions).toMatchObject([{ state: "CompleteCommit" }]);
});

test("a topic is found and deleted by its id, which changes when the topic is created again", async () => {
  await using server = await startKafkaServer();
  const describe = async (topic: { name: string | null; id: string }) =>
    (
      await call(server, "metadata", {
        topics: [topic],
        createsTopics: false,
        includesClusterOperations: false,
        includesTopicOperations: false,
      })
    ).topics[0];
  await server.topics.openTopic("t");
  const { id } = (await describe({ name: "t", id: noUuid }))!;
  expect(await describe({ name: null, id })).toMatchObject({ error: 0, name: "t" });
  await call(server, "deleteTopics", { topics: [{ name: null, id }], timeoutMs: 1000 });
  expect(server.topics.listTopics()).toEqual([]);
  await server.topics.openTopic("t");
  expect(await describe({ name: null, id })).toMatchObject({ error: 100, name: null });
});
