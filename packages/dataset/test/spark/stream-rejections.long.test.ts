import { afterAll, expect, test } from "vitest";
import { count, sessionWindow, struct, t } from "../../src/index.ts";
import { kafkaSink, kafkaSource } from "../../src/kafka/index.ts";
import { connectSpark } from "../../src/spark/index.ts";
import { memorySink, stream } from "../../src/streaming/index.ts";
import { playServer } from "./played-server.ts";

const server = await playServer({});
const spark = await connectSpark(server.address);
afterAll(async () => {
  await spark.close();
  await server.close();
});

const ticks = stream(spark).rate({ rowsPerSecond: 1 });
const timed = ticks.withWatermark("timestamp", "1 second");
const out = { directory: "out" };
const options = { checkpoint: "checkpoint" };
const kafka = { servers: "127.0.0.1:1", topic: "a" };

test.each<[string, () => Promise<unknown>]>([
  [
    "a queue",
    () =>
      stream(spark)
        .schema(struct({ a: t.int }))
        .queue()
        .frame.writeTo(out, options),
  ],
  [
    "mapWithState",
    () =>
      ticks
        .groupBy("value")
        .mapWithState(() => ({}), { state: struct({ n: t.int }), rows: struct({ n: t.int }) })
        .writeTo(out, options),
  ],
  ["goes to this process", () => ticks.writeTo(memorySink(), options)],
  ["without a checkpoint", () => ticks.writeTo(out)],
  ["trigger function", () => ticks.writeTo(out, { ...options, trigger: { on: async () => undefined } })],
  ["badRecords", () => ticks.writeTo(out, { ...options, badRecords: "skip" })],
  ["closeWindows", () => ticks.writeTo(out, { ...options, closeWindows: { idleMs: 1 } })],
  [
    "bytesPerBatch",
    () =>
      stream(spark)
        .from(kafkaSource({ ...kafka, bytesPerBatch: 1 }))
        .writeTo(out, options),
  ],
  ["olderCheckpoint", () => ticks.writeTo(out, { ...options, olderCheckpoint: "continue" })],
  [
    "commitGroup",
    () =>
      stream(spark)
        .from(kafkaSource({ ...kafka, commitGroup: "a" }))
        .writeTo(out, options),
  ],
  [
    "distinct aggregation",
    () =>
      spark.sparkSql`select count(distinct value) from ${timed} group by window(timestamp, '1 second')`.writeTo(
        out,
        options,
      ),
  ],
  [
    "window function",
    () =>
      spark.sparkSql`select rank() over (partition by timestamp order by value) from ${timed}`.writeTo(out, options),
  ],
  [
    "derived event time",
    () => spark.sparkSql`select count(*) from ${timed} group by date_trunc('hour', timestamp)`.writeTo(out, options),
  ],
  ["timestamps of records", () => ticks.writeTo(kafkaSink(kafka), options)],
  [
    "without another key",
    () =>
      ticks
        .withWatermark("timestamp", "1 second")
        .groupBy((c) => sessionWindow(c.timestamp, "1 second"))
        .agg(() => ({ n: count() }))
        .writeTo(out, options),
  ],
])("a stream that cannot move to Spark is rejected before the start: %s", async (reason, start) => {
  await expect(start()).rejects.toMatchObject({
    code: "cannot-travel",
    message: expect.stringContaining(reason) as unknown,
  });
  expect(server.calls).not.toContain("executePlan");
});
