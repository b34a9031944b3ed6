import fc from "fast-check";
import { expect, test } from "vitest";
import { brokerOf } from "../../src/client/open-topics.ts";
import { bytes, json, openTopics, TopicsError } from "../../src/index.ts";
import { produce, rawBatch, recordsOf } from "../raw-batch.ts";
import { readAll, valuesOf } from "../read-all.ts";

test.each([0, 1])("a wrong greatest timestamp is corrected, with compression %i", async (compression) => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  const firstTimestampMs = Date.now() - 5000;
  const hasLogAppendTime = compression === 1;
  for (const timestampMsMax of [0, -1, firstTimestampMs])
    await produce(
      topics,
      "t",
      rawBatch(recordsOf(["a", "b"]), 2, { compression, firstTimestampMs, timestampMsMax, hasLogAppendTime }),
    );
  await brokerOf(topics).clean();
  expect(await valuesOf(topic)).toHaveLength(6);
  expect((await readAll(topic, { from: new Date(firstTimestampMs + 1) }))[0]?.offset).toBe(1n);
});

test("records without a timestamp stay for the retention time after their arrival", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t", { settings: { "retention.ms": 3_600_000 } });
  await produce(topics, "t", rawBatch(recordsOf(["a"]), 1, { firstTimestampMs: -1, timestampMsMax: -1 }));
  await brokerOf(topics).clean();
  expect(await readAll(topic)).toMatchObject([{ value: "a", timestampMs: -1 }]);
  await brokerOf(topics).table.clean(Date.now() + 7_200_000);
  expect(await valuesOf(topic)).toEqual([]);
});

test.each<readonly [string, Uint8Array]>([
  ["bytes that are no records", rawBatch(Buffer.from("these are no records"), 1)],
  ["too few records", rawBatch(recordsOf(["a"]), 2e9)],
  ["too many records", rawBatch(recordsOf(["a", "b"]), 1)],
  [
    "records that share an offset",
    rawBatch(
      recordsOf(["a", "b"], () => 0),
      2,
      { compression: 1 },
    ),
  ],
  [
    "an offset beyond its last",
    rawBatch(
      recordsOf(["a"], () => 1),
      1,
    ),
  ],
  ...[2, 3, 4].map(
    (compression) => [`a false compression ${compression}`, rawBatch(recordsOf(["a"]), 1, { compression })] as const,
  ),
])("a batch with %s is rejected", async (_, batch) => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  await expect(produce(topics, "t", batch)).rejects.toMatchObject({ code: "invalid-record" });
  expect(topic.offsets()[0]?.end).toBe(0n);
});

test("whichever bytes of its records change, a batch is either rejected or readable at its offsets", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t", { key: bytes, value: bytes });
  const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 });
  const property = fc.asyncProperty(changes, fc.nat(1), async (list, compression) => {
    const records = recordsOf(["a", "", "some value"]);
    for (const [at, byte] of list) records[at % records.length] = byte;
    await produce(topics, "t", rawBatch(records, 3, { compression })).catch((error) =>
      expect(error).toBeInstanceOf(TopicsError),
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
  const offsets = (await readAll(topic)).map(({ offset }) => Number(offset));
  expect(offsets.length).toBeGreaterThan(100);
  expect(offsets).toEqual(Array.from({ length: Number(topic.offsets()[0]?.end) }, (_, index) => index));
});

test("a reader decompresses one batch at a time", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t", { value: bytes });
  const packed = rawBatch(recordsOf(["x".repeat(2 ** 20)]), 1, { compression: 1 });
  for (let count = 0; count < 40; count += 1) await produce(topics, "t", packed);
  const before = process.memoryUsage().arrayBuffers;
  await topic.read().next();
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(8 * 2 ** 20);
});

test("a value whose content would not be stored is rejected, and a number is still a string", async () => {
  await using topics = await openTopics();
  const strings = await topics.openTopic("s");
  const binary = await topics.openTopic("b", { value: bytes });
  for (const value of [{ to: "ann" }, [{}], new Map(), Object.create(null) as object])
    await expect(strings.send({ value } as never)).rejects.toThrow("open the topic with the codec json()");
  await expect(strings.send({ value: "", headers: { n: 5 } } as never)).rejects.toThrow("the header n");
  for (const headers of [{ n: ["x"] }, new Map([["n", "x"]]), "n"])
    await expect(strings.send({ value: "", headers } as never)).rejects.toMatchObject({ code: "invalid-options" });
  await expect(binary.send({ value: "text" } as never)).rejects.toThrow("must be a Uint8Array, got string");
  await strings.sendAll([{ value: 5 }, { value: Buffer.from("é") }, { value: "\uFEFFa" }] as never);
  expect(await valuesOf(strings)).toEqual(["5", "é", "\uFEFFa"]);
});

test("an error of a codec names the record, and keeps its class", async () => {
  await using topics = await openTopics();
  await (await topics.openTopic("t")).sendAll([{ value: "1" }, { value: "{" }]);
  const place = "the value in topic t, partition 0, offset";
  await expect(readAll(await topics.openTopic("t", { value: json() }))).rejects.toThrow(
    `[malformed-record] ${place} 1:`,
  );
  const strict = json(() => {
    throw new RangeError("too small");
  });
  await expect(readAll(await topics.openTopic("t", { value: strict }))).rejects.toThrow(
    new RangeError(`too small (${place} 0)`),
  );
});

test("a consumer from the end gets a transaction that is open at its start as a whole", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  await using consumer = topic.consume({ group: "g", from: "end" });
  let next: Promise<unknown> | undefined;
  await (
    await topics.openProducer("p")
  ).transact(async (transaction) => {
    await transaction.send(topic, { value: "before" });
    next = consumer.next();
    await expect.poll(() => consumer.partitions).toEqual([0]);
  });
  await topic.send({ value: "after" });
  expect(await next).toMatchObject({ value: { value: "before" } });
});
