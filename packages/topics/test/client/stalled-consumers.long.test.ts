import { expect, test } from "vitest";
import { brokerOf, openTopics } from "../../src/client/open-topics.ts";
import { connectTopics } from "../../src/remote/connect-topics.ts";
import { startTestServer } from "../../src/testing/start-test-server.ts";
import { eventually, recordsOf } from "../contract/contract-place.ts";
import { valuesOf } from "../read-all.ts";

// With a free slot, a stuck consumer leaves its group, and does not stop.
const quick = { group: "g", concurrency: 2, recordTimeoutMs: 30, sessionTimeoutMs: 300 };

test.concurrent("another consumer gets the partition of a stuck handler, whose signal is aborted", async () => {
  const warnings: string[] = [];
  await using topics = await openTopics({ onWarning: (message) => warnings.push(message) });
  const topic = await topics.openTopic("t");
  await topic.send({ value: "1" });
  const [started, gate] = [Promise.withResolvers<AbortSignal>(), Promise.withResolvers<void>()];
  topic.consume(quick, (_, { signal }) => {
    started.resolve(signal);
    return gate.promise;
  });
  const signal = await started.promise;
  await eventually(() => /t-0 is not done after twice recordTimeoutMs=30/.test(warnings.join()), true);
  topic.consume({ group: "g" }, () => undefined);
  await eventually(async () => [signal.aborted, (await topic.fetchLag("g"))[0]?.lag], [true, 0]);
  gate.resolve();
});

test.concurrent("a lone slow handler advances, and a slow failure reaches its last attempt", async () => {
  await using topics = await openTopics({ onWarning: () => undefined });
  const topic = await topics.openTopic("t");
  await topic.sendAll(recordsOf("bad", "good"));
  const seen: string[] = [];
  const consumer = topic.consume(
    { ...quick, retry: { attemptsMax: 2 }, deadLetterTopic: "dead" },
    async ({ value }, { attempt }) => {
      await eventually(() => consumer.partitions, []);
      seen.push(`${value} ${attempt}`);
      if (value === "bad") throw new Error("no");
    },
  );
  await eventually(async () => (await topic.fetchLag("g"))[0]?.lag, 0);
  expect(seen).toEqual(["bad 1", "bad 2", "good 1"]);
});

test.concurrent("a retry after a commit whose response was lost has no second effect", async () => {
  await using server = await startTestServer();
  await using topics = await connectTopics(server.address, { timeoutMs: 0 });
  const topic = await topics.openTopic("t");
  const bills = await topics.openTopic("bills");
  const producer = await topics.openProducer("p");
  await topic.sendAll(recordsOf("1", "2"));
  server.faults.loseAnswer("endTransaction");
  topic.consume({ group: "g" }, (record) =>
    producer.transact(async (transaction) => {
      await transaction.send(bills, { value: record.value });
      await transaction.commitRecord("g", record);
    }),
  );
  await eventually(async () => (await server.topics.fetchGroups())[0]?.offsets[0]?.offset, 2n);
  expect(await valuesOf(bills)).toEqual(["1", "2"]);
});

test("a lone consumer advances although a record blocks the event loop beyond its session", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  await topic.sendAll(recordsOf("1", "2"));
  await using consumer = topic.consume({ group: "g", sessionTimeoutMs: 100 });
  await consumer.next();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150);
  // A server in another process would have done this meanwhile.
  brokerOf(topics).groups.endSessions("g");
  expect((await consumer.next()).value).toMatchObject({ value: "2" });
});
