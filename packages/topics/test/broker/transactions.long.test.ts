import { expect, test } from "vitest";
import { brokerOf, openTopicsIn } from "../../src/client/open-topics.ts";
import { createMemoryStore } from "../../src/log/memory-store.ts";
import { createManualClock } from "../manual-clock.ts";
import { valuesOf } from "../read-all.ts";

const hourMs = 3_600_000;

test("a transaction that is open for too long is aborted, so that readers go on", async () => {
  const clock = createManualClock();
  const topics = await openTopicsIn(createMemoryStore(), {}, clock);
  const out = await topics.openTopic("out");
  const producer = await topics.openProducer("slow", { timeoutMs: 5000 });
  const late = producer.transact(async (transaction) => {
    await transaction.send(out, { value: "late" });
    await out.send({ value: "of another" });
    expect(await valuesOf(out)).toEqual([]);
    clock.advance(7000);
    await expect.poll(() => valuesOf(out)).toEqual(["of another"]);
  });
  await expect(late).rejects.toMatchObject({ code: "producer-fenced" });
  expect(await valuesOf(out)).toEqual(["of another"]);
  await topics.close();
});

test("a transactional id is forgotten after a week without use", async () => {
  const clock = createManualClock();
  const topics = await openTopicsIn(createMemoryStore(), {}, clock);
  const { transactions } = brokerOf(topics);
  const old = await transactions.begin("job-1", 1000);
  clock.advance(24 * hourMs);
  expect((await transactions.begin("job-1", 1000)).producerId).toBe(old.producerId);
  clock.advance(8 * 24 * hourMs);
  await expect.poll(async () => (await transactions.begin("job-1", 1000)).producerId).not.toBe(old.producerId);
  await topics.close();
});

async function openTransaction(timeoutMs = 60_000) {
  const clock = createManualClock();
  const topics = await openTopicsIn(createMemoryStore(), {}, clock);
  await topics.openTopic("t");
  const { transactions } = brokerOf(topics);
  const producer = await transactions.begin("p", timeoutMs);
  await transactions.extend("p", producer, { partitions: [{ topic: "t", partition: 0 }] });
  return { clock, topics, transactions, producer, [Symbol.asyncDispose]: () => topics.close() };
}

test.each([true, false])(
  "the end of a transaction can be repeated, but not reversed (commit: %s)",
  async (isCommit) => {
    await using open = await openTransaction();
    const { transactions, producer } = open;
    for (const _ of [1, 2]) await transactions.end("p", producer, isCommit);
    await expect(transactions.end("p", producer, !isCommit)).rejects.toMatchObject({
      code: "invalid-transaction-state",
    });
  },
);

test("a repeated request for the next epoch gets the same one, until another producer begins", async () => {
  await using open = await openTransaction();
  const { transactions, producer } = open;
  const { producerEpoch } = await transactions.begin("p", 1000, producer);
  expect(await transactions.begin("p", 1000, producer)).toMatchObject({ producerEpoch });
  await transactions.begin("p", 1000);
  await expect(transactions.begin("p", 1000, producer)).rejects.toMatchObject({ code: "producer-fenced" });
});

test("a producer whose transaction timed out cannot commit it, and goes on with the next one", async () => {
  const clock = createManualClock();
  await using topics = await openTopicsIn(createMemoryStore(), {}, clock);
  const topic = await topics.openTopic("t");
  const producer = await topics.openProducer("p", { timeoutMs: 1000 });
  const late = producer.transact(async (transaction) => {
    await transaction.send(topic, { value: "late" });
    clock.advance(3000);
  });
  await expect(late).rejects.toThrow("timed out");
  await producer.transact(async () => undefined);
  await producer.transact((transaction) => transaction.send(topic, { value: "next" }));
  expect(await valuesOf(topic)).toEqual(["next"]);
});
