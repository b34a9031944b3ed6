import { expect, test } from "vitest";
import type { PortableTopic, PortableTopics } from "../../src/client/topics.ts";
import { connectTopics } from "../../src/remote/connect-topics.ts";
import { startTestServer, type TestServer } from "../../src/testing/start-test-server.ts";
import { eventually } from "../contract/contract-place.ts";
import { readAll } from "../read-all.ts";
import { dial, fetchFrame } from "../server/raw-requests.ts";
import { type SlowLink, startSlowLink } from "../slow-link.ts";

/** Runs a test with a client that reaches its server through a link. */
function linked(
  title: string,
  timeoutMs: number,
  run: (parts: { link: SlowLink; server: TestServer; topics: PortableTopics; topic: PortableTopic }) => Promise<void>,
): void {
  test.concurrent(title, { timeout: 45_000 }, async () => {
    await using link = await startSlowLink();
    await using server = await startTestServer({ advertisedAddress: link.address });
    link.targetPort = server.port;
    await using topics = await connectTopics(link.address, { timeoutMs });
    await run({ link, server, topics, topic: await topics.openTopic("t") });
  });
}

linked(
  "a record is sent and read although each transfer lasts longer than timeoutMs",
  2000,
  async ({ link, topic }) => {
    link.bytesPerSecond = 100_000;
    await topic.send({ value: "x".repeat(700_000) });
    await using consumer = topic.consume({ group: "g" });
    expect(await Promise.all([consumer.next(), readAll(topic)])).toMatchObject([
      { value: { offset: 0n } },
      [{ offset: 0n }],
    ]);
  },
);

linked("each call ends at a silent server, and works again afterwards", 2000, async ({ link, topics, topic }) => {
  const producer = await topics.openProducer("p");
  const calls = (): readonly Promise<unknown>[] => [
    topic.send({ value: "x".repeat(900_000) }),
    producer.transact((transaction) => transaction.send(topic, { value: "x" })),
    topic.consume({ group: crypto.randomUUID() }).next(),
    topics.openTopic("u"),
    topics.fetchGroups(),
    readAll(topic),
  ];
  await Promise.all(calls());
  link.bytesPerSecond = 0;
  await Promise.all(calls().map((call) => expect(call).rejects.toThrow(/connection-lost.*tried for/)));
  link.repair();
  await Promise.all(calls());
});

linked("a transaction does not fail with the abort of the one before it", 2000, async ({ link, topics, topic }) => {
  const producer = await topics.openProducer("p");
  const send = () => producer.transact((transaction) => transaction.send(topic, { value: "x" }));
  link.bytesPerSecond = 0;
  await expect(send()).rejects.toMatchObject({ code: "connection-lost" });
  const next = Promise.allSettled([send()]);
  // This call ends with the time of the abort.
  await expect(topics.openTopic("u")).rejects.toMatchObject({ code: "connection-lost" });
  link.repair();
  expect(await next).toMatchObject([{ status: "fulfilled" }]);
  expect(await readAll(topic)).toHaveLength(1);
});

linked("a rebalance may last longer than timeoutMs", 2000, async ({ topic }) => {
  await topic.send({ value: "x" });
  await using stalled = topic.consume({ group: "g", recordTimeoutMs: 7000 });
  await stalled.next();
  await using next = topic.consume({ group: "g" });
  expect((await next.next()).value).toMatchObject({ value: "x" });
});

linked("a signal and close end calls without a time limit", Infinity, async ({ link, topics, topic }) => {
  link.bytesPerSecond = 0;
  await expect(readAll(topic, { signal: AbortSignal.timeout(10) })).rejects.toMatchObject({ code: "aborted" });
  expect(await topic.consume({ group: "g", signal: AbortSignal.timeout(10) }).next()).toMatchObject({ done: true });
  await Promise.all([
    expect(topic.send({ value: "x" })).rejects.toMatchObject({ code: "connection-lost" }),
    topics.close(),
  ]);
});

linked("a queued send outlasts the time limit of the one before it", 8000, async ({ link, topic }) => {
  await using other = await connectTopics(link.address, { timeoutMs: 4000 });
  link.bytesPerSecond = 0;
  const first = expect(topic.send({ value: "first" })).rejects.toMatchObject({ code: "connection-lost" });
  await expect(other.openTopic("u")).rejects.toMatchObject({ code: "connection-lost" });
  const startMs = performance.now();
  // A pause of the machine can use up its own limit.
  const second = topic.send({ value: "second" }).then(
    () => Infinity,
    () => performance.now() - startMs,
  );
  await first;
  link.repair();
  expect(await second).toBeGreaterThan(7500);
});

linked("an aborted send is dropped unless it is on its way", 60_000, async ({ link, topic }) => {
  await topic.send({ value: "a" });
  link.bytesPerSecond = 0;
  const send = (value: string) => topic.send({ value }, { signal: AbortSignal.timeout(10) });
  await expect(send("b")).rejects.toMatchObject({ code: "aborted", maybeApplied: true });
  await expect(send("c")).rejects.toMatchObject({ code: "aborted", maybeApplied: false });
  link.repair();
  await topic.send({ value: "d" });
  expect((await readAll(topic)).map(({ value }) => value)).toEqual(["a", "b", "d"]);
});

linked("a repeated deletion spares a new topic with the same name", 60_000, async ({ server, topics }) => {
  server.faults.loseAnswer("deleteTopics");
  server.faults.delay("deleteTopics", 1000);
  const deleted = topics.deleteTopic("t");
  await eventually(() => server.topics.listTopics(), []);
  await server.topics.openTopic("t");
  await deleted;
  expect(await topics.fetchTopics()).toHaveLength(1);
});

// It runs alone, because its large record can keep the process busy for longer than the limits of the other tests.
test(
  "readers that stall lose their connections when the memory for fetches is used up",
  { timeout: 45_000 },
  async () => {
    await using server = await startTestServer({ fetchMemoryBytes: 2 ** 24, onWarning: () => undefined });
    const topic = await server.topics.openTopic("t", { settings: { "max.message.bytes": 13e6 } });
    await topic.send({ value: "x".repeat(12e6) });
    const usedBytes = (): number => Number(/^tutti_topics_fetch_memory_bytes (\d+)/m.exec(server.readMetrics())?.[1]);
    const sockets = await Promise.all(Array.from({ length: 20 }, () => dial(server)));
    for (const socket of sockets) socket.on("error", () => undefined).write(fetchFrame(1, "t"));
    await eventually(() => Math.round(usedBytes() / 12e6), 2);
    await using topics = await connectTopics(server.address);
    expect(await readAll(await topics.openTopic("t"))).toHaveLength(1);
    for (const socket of sockets) socket.destroy();
    await eventually(usedBytes, 0);
  },
);
