import { setImmediate } from "node:timers/promises";
import { collectWarnings } from "@tutti/testkit";
import { bytes, openTopics, type Topics } from "@tutti/topics";
import { afterAll, beforeAll, expect, test } from "vitest";
import { count, createContext, struct, t, timestamp, type Context } from "../../src/index.ts";
import { type EmbeddedTopics, kafkaSink, kafkaSource, readKafka, writeKafka } from "../../src/kafka/index.ts";
import { givenLog } from "../../src/kafka/topics/topics-log.ts";
import { stream } from "../../src/streaming/index.ts";

let tutti: Context;
let topics: Topics;
beforeAll(async () => {
  tutti = createContext();
  topics = await openTopics();
});
afterAll(async () => {
  await tutti.close();
  await topics.close();
});

/** Creates a topic, and fills its first partition. */
async function fill(name: string, values: readonly string[], partitions: number = 1): Promise<void> {
  const topic = await topics.openTopic(name, { partitions });
  await topic.sendAll(values.map((value, at) => ({ value, partition: 0, timestampMs: 1000 * (at + 1) })));
}

async function valuesIn(name: string): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of (await topics.openTopic(name)).read()) values.push(value ?? "NULL");
  return values;
}

test("a reader that waits is woken by a record at its offset", async () => {
  await fill("quiet", ["old"]);
  const reader = await givenLog(topics).openReader();
  const arrival = reader.arrived("quiet", [1], new AbortController().signal).then(() => "arrived");
  expect(await Promise.race([arrival, setImmediate("waiting")])).toBe("waiting");
  await fill("quiet", ["new"]);
  expect(await arrival).toBe("arrived");
  await reader.close();
});

test("a stream counts the records of a topic into another topic", async () => {
  await fill("words", ["to", "be", "or", "not", "to", "be"], 2);
  await fill("counts", []);
  const query = await stream(tutti)
    .from(kafkaSource({ servers: topics, topic: "words", start: "earliest" }))
    .groupBy("value")
    .agg(() => ({ n: count() }))
    .writeTo(kafkaSink({ servers: topics, topic: "counts", key: "value" }), { mode: "update" });
  await query.processAllAvailable();
  await topics.alterTopic("words", { partitions: 3 });
  await (await topics.openTopic("words")).send({ value: "or", partition: 2 });
  await query.processAllAvailable();
  await query.stop();
  expect((await valuesIn("counts")).sort()).toEqual([
    '{"value":"be","n":2}',
    '{"value":"not","n":1}',
    '{"value":"or","n":1}',
    '{"value":"or","n":2}',
    '{"value":"to","n":2}',
  ]);
});

test("a query that starts at the end ignores records that arrive while it starts", async () => {
  await fill("starts", ["before"]);
  const source = kafkaSource({ servers: topics, topic: "starts" });
  await source.freeze?.();
  await fill("starts", ["while"]);
  const first = await source.latest(undefined);
  expect(await source.read(undefined, first)).toEqual([]);
});

test("a frame has the records between two offsets or times", async () => {
  await fill("letters", ["a", "b", "c", "d", "e"]);
  const read = async (range: Partial<Parameters<typeof readKafka>[1]>): Promise<string> => {
    const frame = readKafka(tutti, { servers: topics, topic: "letters", ...range });
    return (await frame.orderBy("offset").collect()).map(({ value }) => value).join("");
  };
  expect(await read({})).toBe("abcde");
  expect(await read({ start: { letters: { 0: 1 } }, end: { letters: { 0: 4n } } })).toBe("bcd");
  expect(await read({ start: new Date(2000), end: new Date(4000) })).toBe("bc");
  expect(await read({ start: new Date(9000) })).toBe("");
  await expect(read({ end: { letters: { 0: 9 } } })).rejects.toThrow(
    /the option end is out of range: topic letters, partition 0, ends at offset 5, got 9/,
  );
  await expect(read({ start: { letters: { 1: 9 } } })).rejects.toThrow(
    /the option start must have an offset for each of the 1 partitions/,
  );
  await expect(read({ topic: "numbers" })).rejects.toThrow("[not-found] topic numbers does not exist");
});

test("records keep bytes, missing keys, headers, times and deletions", async () => {
  const options = { servers: topics, topic: "copy-from", key: "bytes", value: "bytes" } as const;
  const from = await topics.openTopic("copy-from", { key: bytes, value: bytes, partitions: 2 });
  await from.sendAll([
    { key: Uint8Array.of(0, 255), value: null, partition: 1, timestampMs: 5 },
    { value: Uint8Array.of(), headers: { trace: Uint8Array.of(7) }, partition: 0, timestampMs: 6 },
  ]);
  await topics.openTopic("copy-to", { partitions: 2 });
  await writeKafka(readKafka(tutti, options).drop("topic", "offset"), { servers: topics, topic: "copy-to" });
  const copied = await readKafka(tutti, { ...options, topic: "copy-to" })
    .orderBy("partition")
    .collect();
  expect(copied).toEqual([
    {
      key: null,
      value: Uint8Array.of(),
      topic: "copy-to",
      partition: 0,
      offset: 0n,
      timestamp: timestamp("1970-01-01T00:00:00.006Z"),
      headers: [{ key: "trace", value: Uint8Array.of(7) }],
    },
    {
      key: Uint8Array.of(0, 255),
      value: null,
      topic: "copy-to",
      partition: 1,
      offset: 0n,
      timestamp: timestamp("1970-01-01T00:00:00.005Z"),
      headers: [],
    },
  ]);
});

test("a frame is written as a whole or not at all", async () => {
  await fill("whole", []);
  const rows = tutti.createDataFrame([{ id: 1 }, { id: 2 }], struct({ id: t.int }));
  await writeKafka(rows, { servers: topics, topic: "whole" });
  const places = tutti.createDataFrame([
    { value: "3", topic: "whole" },
    { value: "4", topic: "nowhere" },
  ]);
  await expect(writeKafka(places, { servers: topics })).rejects.toThrow("[not-found] topic nowhere does not exist");
  expect(await valuesIn("whole")).toEqual(['{"id":1}', '{"id":2}']);
});

test("a sink ignores a batch that is written, and stops when another process has replaced it", async () => {
  await fill("once", []);
  const rows = tutti.createDataFrame([{ id: 1 }], struct({ id: t.int }));
  const [first, second] = [0, 1].map(() => kafkaSink({ servers: topics, topic: "once" }));
  await first?.open("query");
  await first?.write({ batch: 0, rows });
  await second?.open("query");
  await second?.write({ batch: 0, rows });
  await expect(first?.write({ batch: 1, rows })).rejects.toThrow(/\[output-exists\]/);
  await second?.write({ batch: 1, rows });
  expect(await valuesIn("once")).toHaveLength(2);
});

test("a stream runs on a stand-in that has only the calls of EmbeddedTopics", async () => {
  const real: EmbeddedTopics = topics;
  type Opened = Awaited<ReturnType<EmbeddedTopics["openTopic"]>>;
  const inner = new Map<object, Opened>();
  const servers: EmbeddedTopics = {
    listTopics: () => real.listTopics(),
    async openTopic(name, options) {
      const topic = await real.openTopic(name, options);
      const standIn: Opened = {
        partitionCount: topic.partitionCount,
        sendAll: (records) => topic.sendAll(records),
        read: (range) => topic.read(range),
        offsets: () => topic.offsets().map(({ start, end }) => ({ start, end })),
      };
      inner.set(standIn, topic);
      return standIn;
    },
    async openProducer(id, options) {
      const producer = await real.openProducer(id, options);
      return {
        transact: (run) =>
          producer.transact((open) => run({ sendAll: (to, records) => open.sendAll(inner.get(to) ?? to, records) })),
      };
    },
  };
  await fill("stand-in-from", ["a", "b"]);
  await fill("stand-in-to", []);
  const query = await stream(tutti)
    .from(kafkaSource({ servers, topic: "stand-in-from", start: "earliest" }))
    .select("value")
    .writeTo(kafkaSink({ servers, topic: "stand-in-to" }));
  await query.processAllAvailable();
  await query.stop();
  expect(await valuesIn("stand-in-to")).toEqual(["a", "b"]);
});

test("a sink reports its last batch when it opens, and after it writes", async () => {
  const reported: number[] = [];
  await fill("restored", []);
  const open = async () => {
    const sink = kafkaSink({ servers: topics, topic: "restored" });
    await sink.open("query", {
      startedBatch: -1,
      isReplayable: true,
      reportLastBatch: (batch) => void reported.push(batch),
    });
    await sink.write({ batch: 1, rows: tutti.createDataFrame([{ value: "a" }]) });
    await sink.close();
  };
  await open();
  await open();
  expect(reported).toEqual([-1, 1, 1, 1]);
});

test("a running stream that skips deleted records waits for a deleted topic, and reads the others", async () => {
  await fill("renewed", ["old"]);
  await fill("lasting", []);
  const topic = ["renewed", "lasting"];
  const values: unknown[] = [];
  const query = await stream(tutti)
    .from(kafkaSource({ servers: topics, topic, start: "earliest", deletedRecords: "skip" }))
    .writeTo(async (rows) => void values.push(...(await rows.collect()).map(({ value }) => value)));
  await query.processAllAvailable();
  const warnings = await collectWarnings(async () => {
    await topics.deleteTopic("renewed");
    await fill("lasting", ["meanwhile"]);
    await query.processAllAvailable();
    await fill("renewed", ["new"]);
    await query.processAllAvailable();
  });
  await query.stop();
  expect(values).toEqual(["old", "meanwhile", "new"]);
  expect(warnings).toEqual([
    expect.stringContaining("topic renewed was deleted"),
    expect.stringContaining("topic renewed was recreated"),
  ]);
});
