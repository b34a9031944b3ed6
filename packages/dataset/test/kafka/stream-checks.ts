import { strict as assert } from "node:assert";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { inspect } from "node:util";
import { count, createContext, struct, t, timestamp, type Context } from "../../src/index.ts";
import { kafkaSink, kafkaSource, readKafka, writeKafka, type KafkaSourceOptions } from "../../src/kafka/index.ts";
import { stream, streamRows, type StreamQuery } from "../../src/streaming/index.ts";
import { adaPassword } from "@tutti/testkit/kafka";
import type { KafkaPlace } from "./topics.ts";

/** Copies a topic until everything that exists is copied. */
async function copy(
  tutti: Context,
  options: KafkaSourceOptions<"text" | "bytes", "text" | "bytes">,
  to: string,
): Promise<void> {
  const { servers, sasl } = options;
  const query = await stream(tutti)
    .from(kafkaSource({ start: "earliest", ...options }))
    .select("key", "value", "timestamp", "headers")
    .writeTo(kafkaSink({ servers, topic: to, ...(sasl && { sasl }) }), { trigger: "available-now" });
  await query.finished;
}

async function valuesOf(tutti: Context, servers: string, topic: string): Promise<readonly (string | null)[]> {
  const rows = await readKafka(tutti, { servers, topic }).orderBy("partition", "offset").collect();
  return rows.map(({ value }) => value);
}

type Check = (place: KafkaPlace & { readonly tutti: Context }) => Promise<void>;

const checks: Readonly<Record<string, Check>> = {
  async "a stream reads a topic, counts, and writes to another topic"({ tutti, kafka, topics }) {
    await topics.create("words", 2);
    await topics.create("counts", 2);
    await topics.send("words", ["to", "be", "or", "not", "to", "be"]);
    const query = await stream(tutti)
      .from(kafkaSource({ servers: kafka.servers, topic: "words", start: "earliest" }))
      .groupBy("value")
      .agg(() => ({ n: count() }))
      .writeTo(kafkaSink({ servers: kafka.servers, topic: "counts" }), { mode: "update", trigger: "available-now" });
    await query.finished;
    const counts = ['{"value":"be","n":2}', '{"value":"not","n":1}', '{"value":"or","n":1}', '{"value":"to","n":2}'];
    const found = await valuesOf(tutti, kafka.servers, "counts");
    assert.deepEqual(new Set(found), new Set(counts));
    assert.equal(found.length, counts.length);
  },

  async "records keep bytes, missing keys, headers, times and deletions"({ tutti, kafka, topics }) {
    // The records are older than the default retention, which a broker applies at any moment.
    for (const topic of ["records", "copies"]) await topics.create(topic, 1, { "retention.ms": "-1" });
    const header = t.struct({ key: t.string, value: t.binary.nullable() });
    const Record = struct({
      key: t.binary.nullable(),
      value: t.binary.nullable(),
      timestamp: t.timestamp,
      headers: t.array(header),
    });
    const at = timestamp("2024-05-17T08:00:00.123Z");
    const twice = [
      { key: "a", value: Uint8Array.of(0) },
      { key: "a", value: null },
    ];
    const records = [
      { key: Uint8Array.of(0, 255), value: null, timestamp: at, headers: [] },
      { key: null, value: Uint8Array.of(), timestamp: at, headers: twice },
      { key: Uint8Array.of(), value: Uint8Array.of(255, 0, 254), timestamp: at, headers: [] },
    ];
    const { servers } = kafka;
    await writeKafka(tutti.createDataFrame(records, Record), { servers, topic: "records" });
    await copy(tutti, { servers, topic: "records", key: "bytes", value: "bytes" }, "copies");
    for (const topic of ["records", "copies"]) {
      const found = readKafka(tutti, { servers, topic, key: "bytes", value: "bytes" }).orderBy("offset");
      assert.deepEqual(inspect(await found.drop("topic", "partition", "offset").collect()), inspect(records));
    }
  },

  async "compressed records are read by Kafka's consumer and by us"({ tutti, kafka, topics }) {
    await topics.create("compressed", 1);
    const { servers } = kafka;
    const kinds = ["gzip", "lz4", "snappy", "zstd"] as const;
    for (const compression of kinds) {
      const rows = tutti.createDataFrame(Array.from({ length: 100 }, () => ({ value: compression })));
      await writeKafka(rows, { servers, topic: "compressed", compression });
    }
    const expected = kinds.flatMap((kind) => Array.from({ length: 100 }, () => kind));
    assert.deepEqual(kafka.valuesIn(/compressed/), expected);
    assert.deepEqual(await valuesOf(tutti, servers, "compressed"), expected);
  },

  async "records of a failed write are not read"({ tutti, kafka, topics }) {
    await topics.create("whole", 1);
    const { servers } = kafka;
    const values = Array.from({ length: 12_000 }, (_, id) => ({ value: String(id), topic: "whole" }));
    // The first records have arrived when the last one fails.
    const rows = tutti.createDataFrame([...values, { value: "last", topic: "nothing" }]);
    await assert.rejects(writeKafka(rows, { servers }), /\[not-found\] .*topic nothing does not exist/);
    await writeKafka(tutti.createDataFrame([{ value: "after" }]), { servers, topic: "whole" });
    const found = await readKafka(tutti, { servers, topic: "whole" }).select("value", "offset").collect();
    assert.deepEqual(
      found.map(({ value }) => value),
      ["after"],
    );
    assert.ok(Number(found[0]?.offset) >= 5_000, "the records of the failed write have offsets");
  },

  async "deleted records end a query, or are skipped"({ tutti, kafka, topics }) {
    await topics.create("deleted", 1);
    await topics.create("left", 1);
    await topics.send("deleted", ["1", "2", "3", "4"]);
    await topics.deleteBefore("deleted", 2);
    const options = { servers: kafka.servers, topic: "deleted", start: { deleted: { 0: 1 } } } as const;
    await assert.rejects(
      copy(tutti, options, "left"),
      /\[not-found\] offsets 1 to 1 of topic deleted, partition 0, were deleted/,
    );
    await copy(tutti, { ...options, deletedRecords: "skip" }, "left");
    assert.deepEqual(await valuesOf(tutti, kafka.servers, "left"), ["3", "4"]);
  },

  async "new partitions are read from their start while the query runs"({ tutti, kafka, topics }) {
    await topics.create("grows", 1);
    await topics.create("grown", 1);
    await topics.send("grows", ["1"]);
    const { servers } = kafka;
    const query: StreamQuery = await stream(tutti)
      .from(kafkaSource({ servers, topic: "grows", start: "earliest" }))
      .select("value")
      .writeTo(kafkaSink({ servers, topic: "grown" }));
    await query.processAllAvailable();
    await topics.addPartitions("grows", 3);
    const news = [0, 1, 2].map((partition) => ({ value: `in ${partition}`, partition }));
    await writeKafka(tutti.createDataFrame(news, struct({ value: t.string, partition: t.int })), {
      servers,
      topic: "grows",
    });
    await query.processAllAvailable();
    await query.stop();
    const found = await valuesOf(tutti, servers, "grown");
    assert.deepEqual(new Set(found), new Set(["1", "in 0", "in 1", "in 2"]));
    assert.equal(found.length, 4);
  },

  async "wrong topics, values and sizes are errors with a reason"({ tutti, kafka, topics }) {
    await topics.create("orders", 1);
    await topics.create("results", 1);
    await topics.send("orders", ['{"id":1}', "id=2", "x".repeat(900_000)]);
    const { servers } = kafka;
    const read = stream(tutti).from(
      kafkaSource({ servers, topic: "orders", start: "earliest", value: struct({ id: t.int }) }),
    );
    const query = await read.writeTo(kafkaSink({ servers, topic: "results" }), { trigger: "available-now" });
    await assert.rejects(
      query.finished,
      /cannot read the value of the record at offset 1 of topic orders, partition 0: invalid JSON/,
    );
    await assert.rejects(copy(tutti, { servers, topic: "nothing" }, "results"), /\[not-found\] reading nothing from/);
    await assert.rejects(copy(tutti, { servers, topic: "orders" }, "nothing"), /\[not-found\] writing to nothing at/);
    const large = tutti.createDataFrame([{ value: "x".repeat(2_000_000) }]);
    await assert.rejects(writeKafka(large, { servers, topic: "results" }), /\[write-failed\] writing to results at/);
    assert.deepEqual(await valuesOf(tutti, servers, "results"), []);
  },

  async "a recreated topic fails a stream, or is read from its start"({ tutti, kafka, topics }) {
    const checkpoint = await mkdtemp(path.join(tmpdir(), "tutti-recreated-"));
    const run = async (deletedRecords: "fail" | "skip"): Promise<unknown[]> => {
      const source = kafkaSource({ servers: kafka.servers, topic: "recreated", start: "earliest", deletedRecords });
      const values: unknown[] = [];
      for await (const row of streamRows(stream(tutti).from(source), { checkpoint, trigger: "available-now" }))
        values.push(row.value);
      return values;
    };
    const fill = async (values: readonly string[]): Promise<void> => {
      await topics.create("recreated", 1);
      await writeKafka(tutti.createDataFrame(values.map((value) => ({ value }))), {
        servers: kafka.servers,
        topic: "recreated",
      });
    };
    try {
      await fill(["old"]);
      assert.deepEqual(await run("fail"), ["old"]);
      await topics.remove("recreated");
      await fill(["a", "b"]);
      await assert.rejects(run("fail"), /\[not-found\].*recreated/);
      assert.deepEqual(await run("skip"), ["a", "b"]);
    } finally {
      await rm(checkpoint, { recursive: true });
    }
  },

  async "small records with large headers fit the requests"({ tutti, kafka, topics }) {
    await topics.create("traced", 1);
    const headers = [{ key: "trace", value: "h".repeat(300) }];
    const rows = Array.from({ length: 4_000 }, (_, index) => ({ value: String(index), headers }));
    await writeKafka(tutti.createDataFrame(rows), { servers: kafka.servers, topic: "traced" });
    assert.equal((await valuesOf(tutti, kafka.servers, "traced")).length, rows.length);
  },

  async "a password opens the cluster, and is in no error"({ tutti, kafka, topics }) {
    await topics.create("secrets", 1);
    await topics.create("signed", 1);
    await topics.send("secrets", ["1"]);
    const signOn = (password: string | (() => string)) =>
      ({
        servers: kafka.signedServers,
        topic: "secrets",
        sasl: { mechanism: "PLAIN", username: "ada", password },
      }) as const;
    await copy(
      tutti,
      signOn(() => adaPassword),
      "signed",
    );
    assert.deepEqual(await valuesOf(tutti, kafka.servers, "signed"), ["1"]);
    const refused = await copy(tutti, signOn("wrong password"), "signed").catch((thrown: unknown) => thrown);
    assert.match(String(refused), /\[not-authorized\]/);
    assert.doesNotMatch(inspect(refused, { depth: 20 }), /wrong password/);
  },
};

/** Each check has a context of its own. */
export const streamChecks: Readonly<Record<string, (place: KafkaPlace) => Promise<void>>> = Object.fromEntries(
  Object.entries(checks).map(([name, check]) => [
    name,
    async (place: KafkaPlace): Promise<void> => {
      await using tutti = createContext();
      await check({ ...place, tutti });
    },
  ]),
);
