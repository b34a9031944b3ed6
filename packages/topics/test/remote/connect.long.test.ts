import { inspect } from "node:util";
import { makeCertificate } from "@tutti/testkit";
import { expect, test } from "vitest";
import { connectTopics, type Topic, type Topics } from "../../src/index.ts";
import { loadClient } from "../../src/remote/client-wire.ts";
import { startTestServer } from "../../src/testing/index.ts";
import { contract } from "../contract/contract.ts";
import { valuesOf } from "../read-all.ts";

test.concurrent.each(contract)("on a server: $title", async ({ run }) => {
  await using server = await startTestServer();
  await using topics = await connectTopics(server.address);
  await run(topics);
});

test.concurrent("records and transactions are stored once although requests and responses are lost", async () => {
  await using server = await startTestServer();
  await using topics = await connectTopics(server.address);
  const topic = await topics.openTopic("t");
  for (const request of ["produce", "initProducer", "addPartitions", "endTransaction", "fetch", "metadata"] as const) {
    server.faults.loseAnswer(request);
    server.faults.loseRequest(request);
  }
  expect(await topic.send({ value: "1" })).toEqual({ partition: 0, offset: 0n });
  server.faults.loseAnswer("produce");
  await (await topics.openProducer("p")).transact((transaction) => transaction.send(topic, { value: "2" }));
  expect(await valuesOf(topic)).toEqual(["1", "2"]);
});

test.concurrent("close waits for records that are being sent, and later calls fail", async () => {
  await using server = await startTestServer();
  const topics = await connectTopics(server.address);
  const topic = await topics.openTopic("t");
  const waiting = (await topics.openTopic("empty")).consume({ group: "g" }).next();
  const refusal = waiting.catch((error: unknown) => error);
  void topic.send({ value: "1" });
  await topics.close();
  expect(await valuesOf(await server.topics.openTopic("t"))).toEqual(["1"]);
  await expect(topic.send({ value: "2" })).rejects.toMatchObject({ code: "closed" });
  await expect(topics.openTopic("u")).rejects.toMatchObject({ code: "closed" });
  expect(await refusal).toMatchObject({ code: "closed" });
});

test.concurrent("a lost server is named after the timeout, and a password is not", async () => {
  const server = await startTestServer();
  await using topics = await connectTopics(server.address, { timeoutMs: 20 });
  const topic = await topics.openTopic("t");
  await server.close();
  await expect(topic.send({ value: "1" })).rejects.toThrow(/\[connection-lost\].*ECONNREFUSED/);
  const sasl = { mechanism: "PLAIN", username: "ada", password: "secret-word" } as const;
  const error = await connectTopics(server.address, { sasl, connectTimeoutMs: 0 }).catch((thrown: unknown) => thrown);
  expect(String(error)).toContain(`[connection-lost] connecting to ${server.address} failed`);
  expect(inspect(error, { depth: 20 })).not.toContain("secret-word");
});

test.concurrent("the synchronous calls name their replacements", async () => {
  await using server = await startTestServer();
  await using topics = await connectTopics([server.address]);
  const topic = await topics.openTopic("t");
  expect(() => (topics as Topics).listTopics()).toThrow("use await topics.fetchTopics()");
  expect(() => (topic as Topic).offsets()).toThrow("use await topic.fetchOffsets()");
});

test.each<[unknown, object, string]>([
  [undefined, {}, "address must be host:port"],
  ["kafka://127.0.0.1:1", {}, "address must be host:port"],
  [{ brokers: ["127.0.0.1:1"] }, {}, "options are the second argument"],
  ["ada:secret@127.0.0.1:1", {}, "pass the username and password in the option sasl"],
  ["127.0.0.1:1", { ssl: true }, "ssl (use tls)"],
  ["127.0.0.1:1", { sasl: { mechanism: "plain", username: "ada" } }, "sasl.password must be a string"],
])("connectTopics(%j, %j) is rejected", async (address, options, message) => {
  await expect(connectTopics(address as string, options)).rejects.toThrow(message);
});

test("versions of Node.js that the client does not support are named", async () => {
  for (const version of ["22.21.0", "23.5.0", "24.5.1"])
    await expect(loadClient(version)).rejects.toThrow(`requires Node.js 22.22, 24.6 or newer, got ${version}`);
  for (const version of ["22.22.0", "24.6.0", "26.0.0"]) expect(await loadClient(version)).toHaveProperty("Connection");
});

test.concurrent("a transaction includes a record that is sent when an unawaited call ends", async () => {
  await using server = await startTestServer();
  await using topics = await connectTopics(server.address);
  const first = await topics.openTopic("first");
  const second = await topics.openTopic("second");
  await (
    await topics.openProducer("p")
  ).transact(async (transaction) => {
    transaction
      .send(first, { value: "1" })
      .then(() => transaction.send(second, { value: "2" }))
      .catch(() => undefined);
  });
  expect([await valuesOf(first), await valuesOf(second)]).toEqual([["1"], ["2"]]);
});

test.concurrent("a path in place of a certificate is named as the cause", async () => {
  await using server = await startTestServer({ tls: makeCertificate() });
  for (const tls of [{ ca: "ca.pem" }, { ca: ["ca.pem"] }, { cert: "cert.pem" }])
    await expect(connectTopics(server.address, { tls })).rejects.toThrow("if it is a path, read the file first");
});
