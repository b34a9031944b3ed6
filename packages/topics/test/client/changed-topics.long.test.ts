import { collectWarnings } from "@tutti/testkit";
import { expect, test } from "vitest";
import { connectTopics, openTopics, type PortableTopics } from "../../src/index.ts";
import { startKafkaServer } from "../../src/server/index.ts";
import { eventually, recordsOf } from "../contract/contract-place.ts";

async function recreate(topics: PortableTopics, ...values: readonly string[]): Promise<void> {
  await topics.deleteTopic("t");
  await (await topics.openTopic("t")).sendAll(recordsOf(...values));
}

test.each(["in this process", "on a server"])("a consumer %s reads a recreated topic from its start", async (place) => {
  await using server = await startKafkaServer();
  await using remote = await connectTopics(server.address);
  const topics: PortableTopics = place === "on a server" ? remote : server.topics;
  const topic = await topics.openTopic("t");
  await topic.sendAll(recordsOf("old"));
  await using consumer = topic.consume({ group: "g" });
  await consumer.next();
  await recreate(server.topics, "1", "2");
  await consumer.commit();
  await topics.fetchTopics(["t"]);
  expect((await consumer.next()).value).toMatchObject({ value: "1" });
  expect((await topic.fetchLag("g"))[0]?.lag).toBe(2);
});

test("a consumer whose topic is deleted warns, and continues with a new one", async () => {
  await using topics = await openTopics();
  const consumer = (await topics.openTopic("t")).consume({ group: "g", from: "end" });
  const next = consumer.next();
  await eventually(() => consumer.partitions, [0]);
  const warnings = await collectWarnings(async () => {
    await topics.deleteTopic("t");
    await eventually(() => consumer.partitions, []);
  });
  expect(warnings).toEqual([expect.stringContaining("topic t does not exist")]);
  await (await topics.openTopic("t")).send({ value: "new" });
  expect((await next).value).toMatchObject({ value: "new" });
});

test("a new partition is read although the leader of the group consumes another topic", async () => {
  await using topics = await openTopics();
  const quiet = await topics.openTopic("quiet");
  const growing = await topics.openTopic("growing");
  const leader = quiet.consume({ group: "g" }, () => undefined);
  await eventually(() => leader.partitions, [0]);
  const follower = growing.consume({ group: "g" }, () => undefined);
  await eventually(() => follower.partitions, [0]);
  await topics.alterTopic("growing", { partitions: 2 });
  await eventually(() => follower.partitions, [0, 1]);
});

test("a consumer that closes before it has seen a recreated topic commits nothing for it", async () => {
  await using server = await startKafkaServer();
  await using topics = await connectTopics(server.address);
  const topic = await topics.openTopic("t");
  await topic.sendAll(recordsOf("old", "old"));
  const consumer = topic.consume({ group: "g" });
  await consumer.next();
  await recreate(server.topics, "1", "2");
  await consumer.commit();
  await consumer.close();
  expect(await topic.fetchLag("g")).toMatchObject([{ committed: undefined, lag: 2 }]);
});

test("a leader that did not find a topic assigns its partitions when it appears", async () => {
  await using server = await startKafkaServer();
  await using topics = await connectTopics(server.address);
  await topics.openTopic("t");
  const leader = (await topics.openTopic("quiet")).consume({ group: "mixed" }, () => undefined);
  await eventually(() => leader.partitions, [0]);
  const topic = await server.topics.openTopic("t");
  await server.topics.deleteTopic("t");
  const joined = Promise.withResolvers<unknown>();
  process.once("warning", joined.resolve);
  const follower = topic.consume({ group: "mixed" }, () => undefined);
  expect(String(await joined.promise)).toContain("topic t does not exist");
  await server.topics.openTopic("t");
  await topics.fetchTopics(["t"]);
  await eventually(() => follower.partitions, [0]);
});
