import { expect, test } from "vitest";
import { connectTopics, json, openTopics } from "../../src/index.ts";
import { startKafkaServer } from "../../src/server/index.ts";
import { readAll, valuesOf } from "../read-all.ts";

test("bytes for a topic of strings are rejected unless they are a Buffer of UTF-8", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  await topic.send({ value: Buffer.from("ü") as never });
  for (const key of [Buffer.of(0, 255), Uint8Array.of(1)])
    await expect(topic.send({ key: key as never, value: "x" })).rejects.toThrow("the codec bytes");
  expect(await valuesOf(topic)).toEqual(["ü"]);
});

test("an unknown compression is rejected", async () => {
  await using topics = await openTopics();
  await expect(topics.openTopic("t", { compression: "brotli" as never })).rejects.toThrow('got "brotli"');
});

test("read stops at a Date, takes null for all partitions, and rejects bounds that it cannot use", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t", { partitions: 2 });
  await topic.sendAll([1, 2, 3].map((one) => ({ partition: 1, value: String(one), timestampMs: one * 1000 })));
  const read = async (options: object): Promise<readonly unknown[]> =>
    (await readAll(topic, options)).map(({ value }) => value);
  expect(await read({ from: new Date(2000), to: new Date(3000) })).toEqual(["2"]);
  expect(await read({ partition: null, to: new Date(9000) })).toEqual(["1", "2", "3"]);
  for (const options of [{ to: "end" }, { to: new Date(NaN) }, { from: new Date(NaN) }])
    await expect(read(options)).rejects.toMatchObject({ code: "invalid-options" });
});

test("a name that is no string is rejected before it reaches a server", async () => {
  await using server = await startKafkaServer();
  await using topics = await connectTopics(server.address, { timeoutMs: 100 });
  const topic = await topics.openTopic("t");
  const producer = await topics.openProducer("p");
  const record = { topic: "t", partition: 0, offset: 0n };
  for (const name of [undefined, { topic: "t" }] as never[]) {
    for (const [code, call] of [
      ["invalid-topic", () => topics.openTopic(name)],
      ["invalid-topic", () => topics.alterTopic(name, { partitions: 2 })],
      ["invalid-topic", () => topics.deleteTopic(name)],
      ["invalid-options", () => topics.openProducer(name)],
      ["invalid-group", () => topic.consume({ group: name }).next()],
      ["invalid-group", () => producer.transact((transaction) => transaction.commitRecord(name, record))],
    ] as const)
      await expect(async () => call()).rejects.toMatchObject({ code });
  }
});

test("a missing group, a codec that is not called and the arguments of kafkajs are named", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  expect(() => topic.consume({ group: null } as never)).toThrow("group must be a non-empty string, got null");
  await expect(topics.openTopic("t", { value: json as never })).rejects.toThrow("value must be a codec");
  await expect(async () => topic.sendAll({ messages: [] } as never)).rejects.toThrow("takes an array of records");
});
