import { expect, test } from "vitest";
import { brokerOf, openTopicsIn } from "../../src/client/open-topics.ts";
import { readHeader } from "../../src/core/record-batch.ts";
import { changeSettings, describeProblems, logSettingsOf } from "../../src/core/topic-settings.ts";
import { openTopics } from "../../src/index.ts";
import { createPrng } from "@tutti/stdx";
import { produce, rawBatch, recordsOf } from "../raw-batch.ts";
import { valuesOf } from "../read-all.ts";
import { SimDisk } from "../sim/sim-disk.ts";

test("max.compaction.lag.ms removes an overwritten value from an idle topic", async () => {
  await using topics = await openTopics();
  const settings = { "cleanup.policy": "compact", "max.compaction.lag.ms": 60_000, "min.cleanable.dirty.ratio": 1 };
  const topic = await topics.openTopic("t", { settings });
  for (const round of ["first", "second"]) {
    await topic.sendAll(["private", round].map((value) => ({ key: "k", value })));
    await brokerOf(topics).clean();
    expect(await valuesOf(topic)).toContain("private");
    await brokerOf(topics).table.clean(Date.now() + 120_000);
    expect(await valuesOf(topic)).toEqual([round]);
  }
});

test.each([
  ["uncompressed", 0],
  ["producer", 1],
  ["snappy", 2],
  ["lz4", 3],
  ["zstd", 4],
])("compression.type=%s stores a gzip batch with compression %i", async (type, compression) => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("t", { settings: { "compression.type": type } });
  await produce(topics, "t", rawBatch(recordsOf(["a", "b"]), 2, { compression: 1 }));
  const { bytes } = await brokerOf(topics).partition({ topic: "t", partition: 0 }).fetch(0, 1000, "committed");
  expect([readHeader(bytes).compression, await valuesOf(topic)]).toEqual([compression, ["a", "b"]]);
});

test("a record from the future causes one warning if it blocks retention", async () => {
  const warnings: string[] = [];
  await using topics = await openTopics({ onWarning: (message) => void warnings.push(message) });
  const record = { value: "v", timestampMs: Date.UTC(2199, 0) };
  await (await topics.openTopic("endless", { settings: { "retention.ms": -1 } })).send(record);
  const topic = await topics.openTopic("weekly", { settings: { "retention.ms": 604_800_000 } });
  for (const one of [record, record]) await topic.send(one);
  expect(warnings).toEqual([expect.stringMatching(/weekly-0 .* 2199-01-01.*retention.ms/)]);
  await topics.alterTopic("endless", { settings: { "retention.ms": 1 } });
  await brokerOf(topics).clean();
  expect(warnings.slice(1)).toEqual([expect.stringContaining("endless-0")]);
});

test("timestamps beyond the topic's limits are rejected, and the default limit applies only to Kafka's clients", async () => {
  await using topics = await openTopics();
  const tomorrowMs = Date.now() + 86_400_000;
  const refused = { code: "invalid-timestamp" };
  await (await topics.openTopic("plain")).send({ value: "v", timestampMs: tomorrowMs });
  await expect(
    produce(topics, "plain", rawBatch(recordsOf(["v"]), 1, { firstTimestampMs: tomorrowMs })),
  ).rejects.toMatchObject(refused);
  const settings = { "message.timestamp.before.max.ms": 60_000, "message.timestamp.after.max.ms": 60_000 };
  const strict = await topics.openTopic("strict", { settings });
  for (const timestampMs of [0, tomorrowMs])
    await expect(strict.sendAll([{ value: "v" }, { value: "v", timestampMs }])).rejects.toMatchObject(refused);
  await strict.send({ value: "v" });
});

test.each([{ "flush.messages": 2 }, { "flush.ms": 0 }])(
  "with %j, acknowledged records survive a power cut",
  async (settings) => {
    for (let seed = 0; seed < 10; seed += 1) {
      const disk = new SimDisk(createPrng(seed));
      const created = await openTopicsIn(disk, {});
      await created.openTopic("t", { settings });
      await created.close();
      const topics = await openTopicsIn(disk, { onWarning: () => undefined });
      for (const value of ["a", "b"]) await (await topics.openTopic("t")).send({ value });
      disk.restart();
      await topics.close();
      await using again = await openTopicsIn(disk, {});
      expect(await valuesOf(await again.openTopic("t"))).toEqual(["a", "b"]);
    }
  },
);

test("a setting without an effect causes one warning, and a wrong value an error", async () => {
  const warnings: string[] = [];
  await using topics = await openTopics({ onWarning: (message) => warnings.push(message) });
  await topics.openTopic("t", {
    settings: { "local.retention.ms": 5, "min.insync.replicas": 1, "retention.ms": 1e30 },
  });
  await topics.alterTopic("t", { settings: { "min.cleanable.dirty.ratio": 2 } });
  expect(warnings).toEqual([
    "topic t: local.retention.ms=5 has no effect",
    "topic t: min.cleanable.dirty.ratio must be at most 1, got 2",
  ]);
  for (const settings of [
    { "compression.type": "zip" },
    { preallocate: "yes" },
    { "flush.ms": 1.5 },
    { "compression.zstd.level": 23 },
  ])
    await expect(topics.alterTopic("t", { settings })).rejects.toMatchObject({ code: "invalid-settings" });
});

test("a wrong value that an older release has stored counts as the default, and does not prevent other changes", () => {
  const stored = { "flush.ms": "soon", "retention.ms": "1e3" };
  expect(logSettingsOf(stored)).toEqual(logSettingsOf({ "retention.ms": "1000" }));
  expect(describeProblems(stored)).toEqual(["flush.ms=soon has no effect, because it must be a number"]);
  expect(changeSettings(stored, { "retention.ms": null, "segment.ms": 5 })).toEqual({
    "flush.ms": "soon",
    "segment.ms": "5",
  });
});
