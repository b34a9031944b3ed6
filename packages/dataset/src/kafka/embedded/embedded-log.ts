import { setTimeout as delay } from "node:timers/promises";
import { DatasetError, type DatasetErrorCode } from "../../base/dataset-error.ts";
import { firstLeft } from "../deleted-records.ts";
import type {
  NewRecord,
  RecordPlace,
  RecordRange,
  RecordReader,
  RecordReaderOptions,
  RecordWriter,
  StoredRecord,
  TopicLog,
} from "../topic-log.ts";
import type { EmbeddedRecord, EmbeddedTopic, EmbeddedTopics, ReadRecord } from "./embedded-topics.ts";

const unchanged = (bytes: Uint8Array): Uint8Array => bytes;
const codec = { encode: unchanged, decode: unchanged };
const codecs = { key: codec, value: codec };

/** Number of records that are passed on at once. */
const chunkSize = 1_000;
const transactionMsMax = 60_000;
const pauseMs = 10;

/** Numbers of the logs that were used, because two of them can have topics with the same name. */
const numbers = new WeakMap<EmbeddedTopics, number>();
let count = 0;

/** Topics of `@tutti/topics` in this process. They need no client. */
export function embeddedLog(topics: EmbeddedTopics): TopicLog {
  const number = numbers.get(topics) ?? (count += 1);
  numbers.set(topics, number);
  const find = async (name: string): Promise<EmbeddedTopic> => {
    // Opening a topic would create it.
    if (topics.listTopics().some((one) => one.name === name)) return await topics.openTopic(name, codecs);
    throw new DatasetError("not-found", `topic ${name} does not exist`);
  };
  return {
    name: `topics:${number}`,
    openReader: async (options = {}) => ({
      ...embeddedReader(find, options),
      topicId: async (name) => topics.listTopics().find((one) => one.name === name)?.id,
    }),
    openWriter: async (id) => await embeddedWriter(topics, find, id),
    async ensureCompacted(topic) {
      await explained(() => topics.openTopic(topic, { ...codecs, settings: { "cleanup.policy": "compact" } }));
    },
  };
}

type FindTopic = (name: string) => Promise<EmbeddedTopic>;

function embeddedReader(find: FindTopic, options: RecordReaderOptions): Omit<RecordReader, "topicId"> {
  async function* readRange(range: RecordRange): AsyncGenerator<readonly StoredRecord[], void, void> {
    const { topic: name, partition, to } = range;
    const topic = await find(name);
    const { start = 0n, end = 0n } = topic.offsets()[partition] ?? {};
    const from = firstLeft(range, { first: Number(start), end: Math.max(Number(end), to) }, options);
    await untilVisible(topic, range);
    let records: StoredRecord[] = [];
    for await (const one of topic.read({ partition, from: BigInt(from), to: BigInt(to) })) {
      records.push(storedRecord(name, partition, one));
      if (records.length < chunkSize) continue;
      yield records;
      records = [];
    }
    if (records.length > 0) yield records;
  }
  return {
    offsets: async (name, place) => await offsetsIn(await find(name), place),
    async *read(ranges) {
      for (const range of ranges) if (range.from < range.to) yield* readRange(range);
    },
    close: async () => undefined,
  };
}

async function offsetsIn(topic: EmbeddedTopic, place: RecordPlace): Promise<readonly number[]> {
  const known = topic.offsets();
  if (place === "earliest") return known.map(({ start }) => Number(start));
  if (place === "latest") return known.map(({ end }) => Number(end));
  if (place === "written") return await Promise.all(known.map((_, partition) => offsetOfNext(topic, partition)));
  const from = new Date(place.sinceMs);
  const firstSince = async (partition: number, end: bigint): Promise<number> => {
    for await (const { offset } of topic.read({ partition, from })) return Number(offset);
    return Number(end);
  };
  return await Promise.all(known.map(({ end }, partition) => firstSince(partition, end)));
}

/**
 * Returns an offset after all records, also after those of open transactions. The topic does not offer it, so this appends the deletion
 * of a key that does not exist. Compaction removes it.
 */
async function offsetOfNext(topic: EmbeddedTopic, partition: number): Promise<number> {
  const [written] = await topic.sendAll([{ partition, key: Buffer.from("end"), value: null }]);
  return Number(written?.offset ?? 0n) + 1;
}

/** Waits for open transactions. */
async function untilVisible(topic: EmbeddedTopic, { topic: name, partition, to }: RecordRange): Promise<void> {
  for (const startedMs = performance.now(); (topic.offsets()[partition]?.end ?? 0n) < to; await delay(pauseMs)) {
    if (performance.now() - startedMs > 2 * transactionMsMax)
      throw new DatasetError(
        "timeout",
        `timed out waiting for an open transaction in topic ${name}, partition ${partition}`,
      );
  }
}

async function embeddedWriter(topics: EmbeddedTopics, find: FindTopic, id: string): Promise<RecordWriter> {
  const producer = await explained(() => topics.openProducer(id, { timeoutMs: transactionMsMax }));
  let replaced: DatasetError | undefined;
  return {
    async transact(fill) {
      try {
        await explained(() =>
          producer.transact((transaction) =>
            fill(async (records) => {
              for (const [name, own] of Map.groupBy(records, ({ topic }) => topic))
                await transaction.sendAll(await find(name), own.map(embeddedRecord));
            }),
          ),
        );
      } catch (thrown) {
        if (thrown instanceof DatasetError && thrown.code === "output-exists") replaced = thrown;
        throw thrown;
      }
    },
    async reset() {
      if (replaced !== undefined) throw replaced;
    },
    close: async () => undefined,
  };
}

function embeddedRecord({ key, value, headers, timestampMs, partition }: NewRecord): EmbeddedRecord {
  return {
    key,
    value,
    ...(headers !== undefined && { headers }),
    ...(timestampMs !== undefined && { timestampMs }),
    ...(partition !== undefined && { partition }),
  };
}

function storedRecord(
  topic: string,
  partition: number,
  { offset, timestampMs, key, value, headerList }: ReadRecord,
): StoredRecord {
  return { topic, partition, offset: Number(offset), timestampMs, key, value, headers: headerList };
}

/** Codes of `@tutti/topics` that have a meaning here. */
const codes: Readonly<Record<string, DatasetErrorCode>> = {
  "invalid-topic": "invalid-argument",
  "unknown-topic": "not-found",
  "producer-fenced": "output-exists",
  "stale-producer": "output-exists",
};

async function explained<T>(call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (thrown) {
    const { code } = thrown as { readonly code?: unknown };
    if (thrown instanceof DatasetError || !(thrown instanceof Error) || typeof code !== "string") throw thrown;
    throw new DatasetError(codes[code] ?? "write-failed", thrown.message.replace(/^\[[a-z-]+\] /, ""), {
      cause: thrown,
    });
  }
}
