// The sample was written by release 0.1.1, which stored batches without checking their records. `times` has 12 records
// from 2026-01-01 on, a second apart, in idempotent batches whose greatest timestamp is -1. `malformed` has a batch that
// announces three records and has one.
import { rm } from "node:fs/promises";
import { unpackStored } from "@tutti/testkit";
import { afterEach, beforeEach, expect, test } from "vitest";
import { checkDirectory } from "../../src/cli/check-directory.ts";
import { brokerOf } from "../../src/client/open-topics.ts";
import { openTopics } from "../../src/index.ts";
import { produce, rawBatch, recordsOf } from "../raw-batch.ts";
import { readAll, valuesOf } from "../read-all.ts";

const startMs = Date.UTC(2026, 0, 1);
let directory: string;
beforeEach(async () => {
  directory = await unpackStored(new URL("0.1.1-unchecked-batches.json", import.meta.url));
});
afterEach(() => rm(directory, { recursive: true }));

test("stored batches without a greatest timestamp are found by time, and retention goes by their records", async () => {
  for (const start of ["first", "second"]) {
    await using topics = await openTopics({ directory });
    const times = await topics.openTopic("times");
    expect((await readAll(times, { from: new Date(startMs + 7000) }))[0]?.offset, start).toBe(7n);
  }
  await using topics = await openTopics({ directory });
  await topics.alterTopic("times", { settings: { "retention.ms": 1000 } });
  await brokerOf(topics).table.clean(startMs + 6000);
  expect((await topics.openTopic("times")).offsets()).toEqual([{ partition: 0, start: 4n, end: 12n }]);
});

test("the producer of such batches is remembered, so that its retry is stored once", async () => {
  await using topics = await openTopics({ directory });
  await brokerOf(topics).clean();
  const retry = rawBatch(recordsOf(["10", "11"]), 2, { producerId: 7, producerEpoch: 0, baseSequence: 10 });
  expect(await produce(topics, "times", retry)).toBe(10);
});

test("a stored malformed batch is named, is never skipped, and a repair removes it", async () => {
  {
    await using topics = await openTopics({ directory });
    await using consumer = (await topics.openTopic("malformed")).consume({ group: "g" });
    expect((await consumer.next()).value).toMatchObject({ value: "before" });
    expect((await consumer.next()).value).toMatchObject({ value: "x" });
    for (const _ of [1, 2]) await expect(consumer.next()).rejects.toThrow("malformed-0, batch at offset 1");
  }
  expect(await checkDirectory(directory, { repairs: true, report: () => undefined })).toBe(1);
  await using topics = await openTopics({ directory });
  expect(await valuesOf(await topics.openTopic("malformed"))).toEqual(["before", "after"]);
});
