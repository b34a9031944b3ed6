import { Readable } from "node:stream";
import { collectWarnings, uncheckedArguments, uncheckedOptions, scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";
import * as client from "../src/index.ts";
import * as serving from "../src/server/index.ts";
import { connectTopics, openTopics, type Topic, type Topics } from "../src/index.ts";
import { backUpTopics, restoreTopics, startKafkaMember, startKafkaServer } from "../src/server/index.ts";
import { startTestServer } from "../src/testing/index.ts";

function temporaryDirectory(): string {
  const directory = scratchFolder();
  return directory;
}

test("every function that takes options rejects an unknown one", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  const producer = await topics.openProducer("p");
  const servers = new Map([[1, { host: "127.0.0.1", port: 0, clientPort: 0 }]]);
  const problems = await uncheckedOptions("topics", {
    openTopics: async (unknown) => (await openTopics(unknown)).close(),
    connectTopics: (unknown) => connectTopics("127.0.0.1:1", unknown),
    "PortableTopic.fetchOffsets": (unknown) => topic.fetchOffsets(unknown),
    "PortableTopics.openTopic": (unknown) => topics.openTopic("t", unknown),
    "Topics.openTopic": (unknown) => topics.openTopic("t", unknown),
    "PortableTopics.alterTopic": (unknown) => topics.alterTopic("t", unknown),
    "PortableTopics.openProducer": (unknown) => topics.openProducer("q", unknown),
    "PortableTopic.read": (unknown) => topic.read(unknown).next(),
    "PortableTopic.consume": (unknown) => topic.consume({ group: "g", ...unknown }).close(),
    "Topics.alterTopic": (unknown) => topics.alterTopic("t", unknown),
    "Topics.openProducer": (unknown) => topics.openProducer("q", unknown),
    "Topic.fetchOffsets": (unknown) => topic.fetchOffsets(unknown),
    "Topic.resetOffsets": (unknown) => topic.resetOffsets("g", { to: "end", ...unknown }),
    "PortableTopic.resetOffsets": (unknown) => topic.resetOffsets("g", { to: "end", ...unknown }),
    backUpTopics: (unknown) => backUpTopics("127.0.0.1:1", { directory: temporaryDirectory(), ...unknown }),
    restoreTopics: (unknown) => restoreTopics(temporaryDirectory(), { directory: temporaryDirectory(), ...unknown }),
    "Topic.read": (unknown) => topic.read(unknown).next(),
    "Topic.consume": (unknown) => topic.consume({ group: "g", ...unknown }, () => undefined).close(),
    "PortableTopic.send": (unknown) => topic.send({ value: "1", ...unknown }),
    "Topic.send": (unknown) => topic.send({ value: "1", ...unknown }),
    "Topic.sendAll": (unknown) => topic.sendAll([{ value: "1", ...unknown }]),
    "PortableTopic.sendAll": (unknown) =>
      topic.sendAll([
        { value: "1", ...unknown },
        { value: "2", ...unknown },
      ]),
    "Transaction.send": (unknown) => producer.transact((one) => one.send(topic, { value: "1", ...unknown })),
    "Transaction.sendAll": (unknown) => producer.transact((one) => one.sendAll(topic, [{ value: "1", ...unknown }])),
    startKafkaServer: async (unknown) => (await startKafkaServer({ port: 0, ...unknown })).close(),
    startTestServer: async (unknown) => (await startTestServer({ port: 0, ...unknown })).close(),
    startKafkaMember: async (unknown) =>
      (await startKafkaMember({ id: 1, servers, directory: temporaryDirectory(), ...unknown })).close(),
  });
  expect(problems).toEqual([]);
});

test.each<[unknown, string]>([
  ["127.0.0.1:9092", "use connectTopics"],
  ["localhost", "use connectTopics"],
  [new URL("kafka://127.0.0.1:9092"), "use connectTopics"],
  [["127.0.0.1:9092"], "use connectTopics"],
  [{ address: "127.0.0.1:9092" }, "no option address (to reach a server, use connectTopics"],
  [{ brokers: ["127.0.0.1:9092"] }, "no option brokers (to reach a server, use connectTopics"],
  [{ dataDir: "data" }, "no option dataDir (use directory)"],
  ["data", "use { directory }"],
  ["./data", "use { directory }"],
  ["C:\\data", "use { directory }"],
  [new URL("file:///data"), "use { directory }"],
])("openTopics(%j) is rejected, because records would stay in memory", async (given, remedy) => {
  await expect(openTopics(given as object)).rejects.toMatchObject({
    code: "invalid-options",
    message: expect.stringContaining(remedy) as string,
  });
});

test("functions and the methods of topics reject a surplus argument", async () => {
  await using topics = await openTopics();
  const owners = { "": { ...client, ...serving }, Topics: topics, Topic: await topics.openTopic("t") };
  // A handler of a signal gets arguments, and must still close the topics.
  expect(await uncheckedArguments("topics", owners, /^Topics.close$/)).toEqual([]);
});

test.each<[string, (topic: Topic, topics: Topics) => unknown]>([
  ["startKafkaServer has no option dataDir (use directory)", () => startKafkaServer({ dataDir: "data" } as object)],
  ['durability "disk" requires the option directory', () => openTopics({ durability: "disk" })],
  ["numPartitions (use partitions)", (_, topics) => topics.openTopic("other", { numPartitions: 2 } as object)],
  ["timestamp (use timestampMs)", (topic) => topic.send({ value: "1", ...({ timestamp: "5" } as object) })],
  ["partition (set it in the record)", (topic) => topic.send({ value: "1" }, { partition: 5 } as object)],
  ["groupId (use group)", (topic) => topic.consume({ groupId: "g" } as never)],
  ['from must be "start" or "end", got "latest"', (topic) => topic.consume({ group: "g", from: "latest" as never })],
  ["a bigint offset or a Date, got 5", (topic) => topic.read({ from: 5 as never }).next()],
])("a mistake is an error, and changes nothing: %s", async (message, action) => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  await expect((async () => action(topic, topics))()).rejects.toMatchObject({
    code: "invalid-options",
    message: expect.stringContaining(message) as string,
  });
  expect(await topics.fetchTopics()).toHaveLength(1);
  expect(await topic.read().next()).toMatchObject({ done: true });
});

test("a record that was read can be sent, also by a callback of map", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  await topic.send({ value: "1" });
  const records = await Readable.from(topic.read()).toArray();
  await Promise.all(records.map(topic.send.bind(topic) as (record: object) => Promise<unknown>));
  expect(await Readable.from(topic.read()).toArray()).toMatchObject([{ value: "1" }, { value: "1" }]);
});

test("a replicationFactor above the number of servers causes a warning", async () => {
  await using server = await startTestServer();
  await using remote = await connectTopics(server.address);
  expect(await collectWarnings(() => remote.openTopic("one", { replicationFactor: 1 }))).toEqual([]);
  for (const [name, topics] of Object.entries({ remote, local: server.topics }))
    expect(await collectWarnings(() => topics.openTopic(name, { replicationFactor: 3 }))).toEqual([
      expect.stringContaining("1, not 3"),
    ]);
});

test("null counts as no options, and is an error of ours where a field is required", async () => {
  const none = null as never;
  await using topics = await openTopics(none);
  const topic = await topics.openTopic("t", none);
  await topics.openProducer("p", none);
  expect(await topic.read(none).next()).toMatchObject({ done: true });
  for (const start of [startKafkaServer, startTestServer]) await (await start(none)).close();
  const calls = [
    () => topic.consume(none),
    () => topic.send(none),
    () => topic.sendAll(none),
    () => topics.alterTopic("t", none),
    () => startKafkaMember(none),
  ];
  for (const call of calls) await expect((async () => call())()).rejects.toMatchObject({ code: "invalid-options" });
});

test("an array or a Date for a topic of strings is rejected", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  await expect(topic.send({ value: [1, 2] as never })).rejects.toThrow("got an array");
  await expect(topic.send({ value: new Date(0) as never })).rejects.toThrow("toISOString");
});

test("a server checks cleanEveryMs only if it opens the topics, and takes any whole number of partitions", async () => {
  await expect(startKafkaServer({ port: 0, cleanEveryMs: 0 })).rejects.toMatchObject({ code: "invalid-options" });
  await using topics = await openTopics();
  await using server = await startKafkaServer({ port: 0, topics, cleanEveryMs: 0, partitionsOfNewTopics: 1e20 });
  expect(server.port).toBeGreaterThan(0);
});
