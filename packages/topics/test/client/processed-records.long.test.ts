import { describe, expect, onTestFinished, test, vi } from "vitest";
import { brokerOf } from "../../src/client/open-topics.ts";
import { connectTopics, type Consumer, type TopicRecord, type Transaction } from "../../src/index.ts";
import { Cluster } from "../../src/remote/cluster.ts";
import { startTestServer } from "../../src/testing/index.ts";
import { abortWith } from "../idle-topics.ts";
import { valuesOf } from "../read-all.ts";

async function take(consumer: Consumer): Promise<TopicRecord> {
  return (await consumer.next()).value as TopicRecord;
}

describe.each(["in the process", "on a server"])("%s", (place) => {
  /** Opens a topic with the orders 1, 2 and so on, one for each entry of `partitions`. */
  async function prepare(partitions: readonly number[] = [0, 0, 0]) {
    const server = await startTestServer();
    const topics = place === "on a server" ? await connectTopics(server.address) : server.topics;
    onTestFinished(() => topics.close().then(() => server.close()));
    const orders = await topics.openTopic("orders", { partitions: Math.max(...partitions) + 1 });
    await orders.sendAll(partitions.map((partition, index) => ({ partition, value: `${index + 1}` })));
    const bills = await topics.openTopic("bills");
    const bill = async (transaction: Transaction, order: TopicRecord): Promise<void> => {
      await transaction.send(bills, { value: order.value });
      await transaction.commitRecord("g", order);
    };
    const committed = async (): Promise<number[]> =>
      (await orders.fetchLag("g")).map((row) => Number(row.committed ?? 0));
    return { server, topics, orders, bills, bill, committed, producer: await topics.openProducer("p") };
  }

  test("a group does not pass the records of a transaction that is open or aborted", async () => {
    const { orders, producer, committed } = await prepare();
    const consumer = orders.consume({ group: "g", producer });
    await abortWith(producer, async (transaction) => {
      for (let count = 0; count < 3; count += 1) await transaction.commitRecord("g", await take(consumer));
    });
    await consumer.close();
    expect(await committed()).toEqual([0]);
  });

  test("a loop gets all records of its failed transaction again, from all partitions", async () => {
    const { orders, bills, bill, producer } = await prepare([0, 1]);
    await using consumer = orders.consume({ group: "g", producer });
    await abortWith(producer, async (transaction) => {
      await bill(transaction, await take(consumer));
      await take(consumer);
    });
    await producer.transact(async (transaction) => {
      for (let count = 0; count < 2; count += 1) await bill(transaction, await take(consumer));
    });
    expect((await valuesOf(bills)).map(String).toSorted()).toEqual(["1", "2"]);
  });

  test("a program may repeat a failed transaction with the records that it still has", async () => {
    const { orders, bills, bill, producer } = await prepare();
    await using consumer = orders.consume({ group: "g", producer });
    const batch = [await take(consumer), await take(consumer)];
    const steps = async (transaction: Transaction): Promise<void> => {
      for (const order of batch) await bill(transaction, order);
    };
    await abortWith(producer, steps);
    await producer.transact(steps);
    expect([await valuesOf(bills), (await take(consumer)).value]).toEqual([["1", "2"], "3"]);
  });

  describe("after a failed transaction over a buffer", () => {
    /** Takes two of four orders, and aborts their transaction. */
    async function fail() {
      const parts = await prepare([0, 0, 0, 0]);
      const consumer = parts.orders.consume({ group: "g", producer: parts.producer });
      onTestFinished(() => consumer.close());
      const billAll = (batch: readonly TopicRecord[]) => async (transaction: Transaction) => {
        for (const order of batch) await parts.bill(transaction, order);
      };
      const takeTwo = async (): Promise<TopicRecord[]> => [await take(consumer), await take(consumer)];
      const batch = await takeTwo();
      await abortWith(parts.producer, billAll(batch));
      const write = (records: readonly TopicRecord[]): Promise<void> => parts.producer.transact(billAll(records));
      return { ...parts, consumer, batch, takeTwo, billAll, write };
    }

    test("the program may repeat it in parts", async () => {
      const { bills, batch, write, committed } = await fail();
      for (const order of batch) await write([order]);
      expect([await valuesOf(bills), await committed()]).toEqual([["1", "2"], [2]]);
    });

    test("the loop commits nothing", async () => {
      const { consumer, takeTwo, committed } = await fail();
      await takeTwo();
      await consumer.close();
      expect(await committed()).toEqual([0]);
    });

    test("the loop delivers its records again", async () => {
      const { bills, takeTwo, write, committed } = await fail();
      await write(await takeTwo());
      expect([await valuesOf(bills), await committed()]).toEqual([["1", "2"], [2]]);
    });
  });

  describe("after a failed transaction that has taken its records from the loop", () => {
    /** Aborts a transaction that bills one order, and takes the next one ahead. */
    async function fail() {
      const parts = await prepare();
      const consumer = parts.orders.consume({ group: "g", producer: parts.producer });
      onTestFinished(() => consumer.close());
      const write = (order: TopicRecord): Promise<void> =>
        parts.producer.transact((transaction) => parts.bill(transaction, order));
      const abortAhead = async (): Promise<TopicRecord> => {
        let ahead: TopicRecord | undefined;
        await abortWith(parts.producer, async (transaction) => {
          await parts.bill(transaction, await take(consumer));
          ahead = await take(consumer);
        });
        return ahead as TopicRecord;
      };
      return { ...parts, consumer, write, abortAhead, ahead: await abortAhead() };
    }

    test("a transaction that skips it fails, and both return", async () => {
      const { bills, consumer, ahead, write } = await fail();
      await expect(write(ahead)).rejects.toMatchObject({ code: "illegal-generation" });
      for (let count = 0; count < 3; count += 1) await write(await take(consumer));
      expect(await valuesOf(bills)).toEqual(["1", "2", "3"]);
    });

    test("the loop does not commit the records that have returned", async () => {
      const { consumer, ahead, write, committed } = await fail();
      await expect(write(ahead)).rejects.toThrow("would skip");
      await take(consumer);
      await take(consumer);
      await consumer.close();
      expect(await committed()).toEqual([0]);
    });

    test("a loop that returns to the same record twice warns", async () => {
      const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
      const { abortAhead } = await fail();
      await abortAhead();
      await abortAhead();
      expect(warn.mock.calls.map(([warning]) => String(warning)).join()).toMatch(
        /offset 0 of orders-0 keep failing.*another transaction/,
      );
    });
  });

  test("a loop gets its current record again if it continues after the abort", async () => {
    const { orders, bill, producer } = await prepare();
    await using consumer = orders.consume({ group: "g", producer });
    await abortWith(producer, async (transaction) => bill(transaction, await take(consumer)));
    expect((await take(consumer)).value).toBe("1");
  });

  test("the commit of the last record of a transaction also passes its marker", async () => {
    const { bills, producer } = await prepare();
    await producer.transact((transaction) => transaction.send(bills, { value: "1" }));
    await using consumer = bills.consume({ group: "g" });
    await take(consumer);
    await consumer.commit();
    expect(await bills.fetchLag("g")).toMatchObject([{ lag: 0 }]);
  });

  test("a commit from outside of a waiting loop returns at once, and covers no later record", async () => {
    const { orders, committed } = await prepare([0]);
    const consumer = orders.consume({ group: "g" });
    await take(consumer);
    const waiting = take(consumer);
    await consumer.commit();
    await orders.send({ value: "2" });
    await waiting;
    await consumer.close();
    expect(await committed()).toEqual([1]);
  });

  test("a loop finishes its record after its signal has made it leave the group", async () => {
    const { server, orders, committed } = await prepare();
    const stop = new AbortController();
    for await (const _ of orders.consume({ group: "g", signal: stop.signal })) {
      stop.abort();
      await expect.poll(() => brokerOf(server.topics).groups.find("g")?.isEmpty, { interval: 5 }).toBe(true);
    }
    expect(await committed()).toEqual([1]);
  });

  test("a loop that closes its consumer leaves its current record to the next one", async () => {
    const { server, orders, committed } = await prepare();
    const consumer = orders.consume({ group: "g" });
    for await (const { value } of consumer) if (value === "2") await consumer.close();
    expect([brokerOf(server.topics).groups.find("g")?.isEmpty, await committed()]).toEqual([true, [1]]);
  });

  test("a group from the end reads a partition that was added while it was stopped", async () => {
    const { topics, orders, producer, bill } = await prepare();
    const first = orders.consume({ group: "g", from: "end", producer });
    await first.ready;
    await orders.send({ value: "4" });
    await producer.transact(async (transaction) => bill(transaction, await take(first)));
    await first.close();
    await topics.alterTopic("orders", { partitions: 2 });
    await orders.send({ partition: 1, value: "new" });
    await using second = orders.consume({ group: "g", from: "end" });
    expect((await take(second)).value).toBe("new");
  });

  test("a group from the end reads no old records of a partition for which an older release stored no offset", async () => {
    const { server, orders } = await prepare([0, 1]);
    await brokerOf(server.topics).groups.commit("g", [{ topic: "orders", partition: 0, offset: 1, metadata: "" }]);
    await using consumer = orders.consume({ group: "g", from: "end" });
    await consumer.ready;
    await orders.send({ partition: 1, value: "new" });
    expect((await take(consumer)).value).toBe("new");
  });

  test("a recreated topic gets no offset from a late commitRecord", async () => {
    const { server, orders, bills, bill, producer, committed } = await prepare();
    await using consumer = orders.consume({ group: "g", producer });
    const order = await take(consumer);
    await server.topics.deleteTopic("orders");
    await server.topics.openTopic("orders");
    await producer.transact((transaction) => bill(transaction, order));
    expect([await valuesOf(bills), await committed()]).toEqual([["1"], [0]]);
  });
});

test("a transaction fetches the id of an input topic once, however many records it commits", async () => {
  await using server = await startTestServer();
  await using topics = await connectTopics(server.address);
  const [orders, producer] = [await topics.openTopic("orders"), await topics.openProducer("p")];
  await orders.sendAll(Array.from({ length: 6 }, () => ({ value: "1" })));
  await using consumer = orders.consume({ group: "g", producer });
  const refresh = vi.spyOn(Cluster.prototype, "refresh");
  for (let round = 0; round < 2; round += 1) {
    const batch = [await take(consumer), await take(consumer), await take(consumer)];
    refresh.mockClear();
    await producer.transact((transaction) => Promise.all(batch.map((order) => transaction.commitRecord("g", order))));
    expect(refresh.mock.calls).toEqual([[["orders"]]]);
  }
});

test("a new topic gets no offsets that a crash has left of an earlier one with its name", async () => {
  await using server = await startTestServer();
  await brokerOf(server.topics).groups.commit("g", [{ topic: "t", partition: 0, offset: 5, metadata: "" }]);
  expect(await (await server.topics.openTopic("t")).fetchLag("g")).toMatchObject([{ committed: undefined }]);
});

test.each(["endTransaction", "addPartitions"] as const)(
  "a lost request %s that arrives late does not act on the next transaction",
  async (request) => {
    await using server = await startTestServer();
    await using topics = await connectTopics(server.address);
    const { transactions } = brokerOf(server.topics);
    const [topic, producer] = [await topics.openTopic("t"), await topics.openProducer("p")];
    const { producerId = -1, producerEpoch = -1 } = transactions.states.get("p") ?? {};
    server.faults.loseRequest(request);
    await producer.transact((transaction) => transaction.send(topic, { value: "first" }));
    await abortWith(producer, async (transaction) => {
      await transaction.send(topic, { value: "half" });
      await expect(transactions.end("p", { producerId, producerEpoch }, true)).rejects.toMatchObject({
        code: "producer-fenced",
      });
    });
    expect(await valuesOf(topic)).toEqual(["first"]);
  },
);
