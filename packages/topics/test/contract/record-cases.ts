import assert from "node:assert/strict";
import { bytes, json } from "../../src/index.ts";
import { readAll, valuesOf } from "../read-all.ts";
import { type ContractCases, recordsOf } from "./contract-place.ts";

export const recordCases: ContractCases = {
  async "records keep their order, keys, headers and times"({ topics, name, disturb }) {
    const topic = await topics.openTopic(name, { value: json<{ readonly amount: number }>() });
    const timestampMs = Date.now() - 5;
    const headerList = [
      { key: "step", value: Uint8Array.of(1) },
      { key: "step", value: Uint8Array.of(2) },
      { key: "étape", value: null },
    ];
    await topic.send({ key: "", value: { amount: 12 }, headers: headerList, timestampMs });
    await disturb();
    assert.deepEqual(await topic.send({ value: null }), { partition: 0, offset: 1n });
    const [first, second] = await readAll(topic);
    assert.deepEqual(first, {
      topic: name,
      partition: 0,
      offset: 0n,
      key: "",
      value: { amount: 12 },
      timestampMs,
      headerList,
      headers: { step: Uint8Array.of(2) },
    });
    assert.deepEqual([second?.key, second?.value], [null, null]);
  },

  async "a key goes to the partition that Kafka's clients choose"({ topics, name }) {
    const topic = await topics.openTopic(name, { partitions: 10 });
    // Computed by the Java client: Utils.toPositive(Utils.murmur2(key)) % 10.
    const sent = await topic.sendAll(["21", "foobar", "a-little-bit-long-string"].map((key) => ({ key, value: "" })));
    assert.deepEqual(
      sent,
      [0, 6, 2].map((partition) => ({ partition, offset: 0n })),
    );
  },

  async "sends that are not awaited are stored once, in the order of the calls"({ topics, name, disturb }) {
    const topic = await topics.openTopic(name, { settings: { "max.message.bytes": 2000 } });
    const values = Array.from({ length: 600 }, (_, index) => String(index));
    const sent = values.map((value) => topic.send({ value }));
    await sent[0];
    await disturb();
    assert.deepEqual(
      (await Promise.all(sent)).map(({ offset }) => String(offset)),
      values,
    );
    assert.deepEqual(await valuesOf(topic), values);
  },

  async "a rejected record fails only its own call"({ topics, name }) {
    const topic = await topics.openTopic(name, {
      settings: { "cleanup.policy": "compact", "max.message.bytes": 1000 },
    });
    const records = [
      { key: "a", value: "1" },
      { value: "no key" },
      { key: "b", value: "x".repeat(2000) },
      { key: "c", value: "2" },
    ];
    const outcomes = records.map((record) =>
      topic.send(record).then(
        () => "stored",
        ({ code }: { code: string }) => code,
      ),
    );
    assert.deepEqual(await Promise.all(outcomes), ["stored", "invalid-record", "record-too-large", "stored"]);
    assert.deepEqual(await valuesOf(topic), ["1", "2"]);
  },

  async "bytes that the program changes after the call are stored as they were"({ topics, name }) {
    const topic = await topics.openTopic(name, { value: bytes });
    const value = Uint8Array.of(1, 2);
    const sent = topic.send({ value });
    value.fill(0);
    await sent;
    assert.deepEqual(await valuesOf(topic), [Uint8Array.of(1, 2)]);
  },

  async "compressed records are read as they were sent"({ topics, name }) {
    const compressions = ["none", "gzip", "snappy", "lz4", "zstd"] as const;
    for (const compression of compressions)
      await (await topics.openTopic(name, { compression })).send({ value: compression.repeat(50) });
    assert.deepEqual(
      await valuesOf(await topics.openTopic(name)),
      compressions.map((one) => one.repeat(50)),
    );
  },

  async "read takes a partition, offsets and a time"({ topics, name, disturb }) {
    const topic = await topics.openTopic(name, { partitions: 2 });
    const nowMs = Date.now();
    await topic.sendAll([0, 1, 2, 3].map((index) => ({ partition: 1, value: `${index}`, timestampMs: nowMs + index })));
    await disturb();
    const read = async (options: Parameters<typeof topic.read>[0]): Promise<unknown> =>
      (await readAll(topic, options)).map(({ value }) => value).join("");
    assert.equal(await read({ partition: 1, from: 1n, to: 3n }), "12");
    assert.equal(await read({ from: new Date(nowMs + 2) }), "23");
    assert.equal(await read({ from: new Date(nowMs + 9) }), "");
    assert.equal(await read({ partition: 0, to: 99n }), "");
    await assert.rejects(read({ partition: 2 }), { code: "unknown-topic" });
    await assert.rejects(read({ signal: AbortSignal.abort() }), { code: "aborted" });
    assert.deepEqual(await topic.fetchOffsets(), [
      { partition: 0, start: 0n, end: 0n },
      { partition: 1, start: 0n, end: 4n },
    ]);
  },

  async "topics are described, changed, deleted and created again"({ topics, name, disturb }) {
    const topic = await topics.openTopic(name, { settings: { "retention.ms": 86_400_000 } });
    await topic.send({ value: "old" });
    await disturb();
    await topics.alterTopic(name, { partitions: 3, settings: { "retention.ms": null, "segment.ms": 60_000 } });
    const { id, ...described } = (await topics.fetchTopics()).find((one) => one.name === name) ?? {};
    assert.deepEqual(described, { name, partitionCount: 3, settings: { "segment.ms": "60000" } });
    assert.deepEqual(await topic.send({ partition: 2, value: "" }), { partition: 2, offset: 0n });
    await topics.deleteTopic(name);
    assert.deepEqual(await topics.fetchTopics([name]), []);
    await assert.rejects(topic.send({ value: "" }), { code: "unknown-topic" });
    await topics.openTopic(name);
    assert.notEqual((await topics.fetchTopics([name]))[0]?.id, id);
    await topic.sendAll(recordsOf("new"));
    assert.deepEqual(await valuesOf(topic), ["new"]);
  },

  async "wrong calls have the same error codes"({ topics, name }) {
    const topic = await topics.openTopic(name, { partitions: 2 });
    const other = `${name}-other`;
    const calls = [
      ["invalid-topic", () => topics.openTopic("a b")],
      ["invalid-partitions", () => topics.openTopic(other, { partitions: 0 })],
      ["invalid-settings", () => topics.openTopic(other, { settings: { "retention.ms": "soon" } })],
      ["invalid-settings", () => topics.alterTopic(name, { settings: { colour: "red" } })],
      ["invalid-partitions", () => topics.alterTopic(name, { partitions: 1 })],
      ["unknown-topic", () => topics.alterTopic(other, { partitions: 1 })],
      ["unknown-topic", () => topics.deleteTopic(other)],
      ["unknown-topic", () => topic.send({ partition: 2, value: "" })],
      ["invalid-options", () => topic.send({ value: {} as never })],
      ["invalid-options", () => topics.openProducer("")],
      ["invalid-transaction-timeout", () => topics.openProducer(name, { timeoutMs: 1e9 })],
      ["invalid-group", async () => topic.consume({ group: "" }).next()],
      ["invalid-session-timeout", () => topic.consume({ group: name, sessionTimeoutMs: 1e9 }).next()],
    ] as const;
    for (const [code, call] of calls) await assert.rejects(call, { code }, `${code}: ${String(call)}`);
  },

  async "a transaction appears as a whole when it resolves, or not at all"({ topics, name, disturb }) {
    const left = await topics.openTopic(name);
    const right = await topics.openTopic(`${name}-right`);
    const producer = await topics.openProducer(name);
    await producer.transact(async () => undefined);
    await producer.transact(async (transaction) => {
      await transaction.send(left, { value: "1" });
      await disturb();
      assert.deepEqual(await valuesOf(left), []);
      assert.equal((await left.fetchOffsets({ isolation: "uncommitted" }))[0]?.end, 1n);
      void transaction.send(right, { value: "1" });
    });
    assert.deepEqual([await valuesOf(left), await valuesOf(right)], [["1"], ["1"]]);
    const failed = producer.transact(async (transaction) => {
      await transaction.send(left, { value: "2" });
      throw new Error("no stock");
    });
    await assert.rejects(failed, /no stock/);
    await producer.transact((transaction) => transaction.send(left, { value: "3" }));
    assert.deepEqual(await valuesOf(left), ["1", "3"]);
  },

  async "a newer producer with the same id fences the old one"({ topics, name, disturb }) {
    const topic = await topics.openTopic(name);
    const old = await topics.openProducer(name);
    let next = old;
    const zombie = old.transact(async (transaction) => {
      await transaction.send(topic, { value: "old" });
      await disturb();
      next = await topics.openProducer(name);
      await transaction.send(topic, { value: "too late" });
    });
    await assert.rejects(zombie, { code: "producer-fenced" });
    await assert.rejects(
      old.transact((one) => one.send(topic, { value: "again" })),
      { code: "producer-fenced" },
    );
    await next.transact((transaction) => transaction.send(topic, { value: "new" }));
    assert.deepEqual(await valuesOf(topic), ["new"]);
  },
};
