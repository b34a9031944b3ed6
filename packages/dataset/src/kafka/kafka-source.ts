import { setTimeout as delay } from "node:timers/promises";
import { DatasetError } from "../base/dataset-error.ts";
import type { Struct } from "../frame/schema.ts";
import { shorten } from "../base/shorten.ts";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import type { StreamSource } from "../streaming/stream-source.ts";
import { createdAgain } from "./deleted-records.ts";
import type { KafkaOptions } from "./kafka-options.ts";
import { openLog } from "./open-log.ts";
import { recordRows, type RecordFormat, type RecordShape } from "./record-format.ts";
import { offsetsAt, topicsIn, type TopicOffset } from "./record-places.ts";
import type { RecordRange, RecordReader } from "./topic-log.ts";
import { checkDeletedRecords, connectionNames, readAliases } from "./check-kafka-options.ts";

/** The records of a batch: for each partition of a topic the first offset, and the one after the last. */
type KafkaOffset = Readonly<Record<string, readonly (readonly [from: number, to: number])[]>>;

/** Options of a stream from topics. */
export interface KafkaSourceOptions<K = "text", V = "text"> extends KafkaOptions, RecordFormat<K, V> {
  /** One topic, or several. */
  readonly topic: string | readonly string[];
  /** The first records of a new query. Default: `latest`. Spark: `startingOffsets`. */
  readonly start?: TopicOffset;
  /** Maximum number of records in one batch. Default: 200,000. Spark: `maxOffsetsPerTrigger`. */
  readonly recordsPerBatch?: number;
  /**
   * Decides about records that were deleted before the query has read them: `fail` ends it with `not-found`, `skip` continues with later records.
   * Default: `fail`. Spark: `failOnDataLoss`.
   */
  readonly deletedRecords?: "fail" | "skip";
}

/** A source for `stream(tutti).from(…)`. */
export interface KafkaSource<K, V> extends StreamSource {
  readonly columns: Struct<RecordShape<K, V>>;
}

/** How often the source asks for new records. */
const lookMs = 100;

type Ends = Readonly<Record<string, readonly number[]>>;

const checkNames: OptionChecker<Partial<KafkaSourceOptions>> = optionChecker<Partial<KafkaSourceOptions>>(
  { ...connectionNames, topic: true, start: true, recordsPerBatch: true, deletedRecords: true, key: true, value: true },
  { aliases: { ...readAliases, maxOffsetsPerTrigger: "recordsPerBatch" } },
);

/** Reads the records of topics. The checkpoint of the query has the offsets, so no group of consumers is needed. */
export function kafkaSource<K = "text", V = "text">({
  topic,
  start = "latest",
  recordsPerBatch = 200_000,
  deletedRecords = "fail",
  key,
  value,
  ...options
}: KafkaSourceOptions<K, V>): KafkaSource<K, V> {
  const log = openLog(checkNames("kafkaSource", options));
  checkDeletedRecords("kafkaSource", deletedRecords);
  const topics = topicsIn(topic);
  if (!Number.isSafeInteger(recordsPerBatch) || recordsPerBatch < 1)
    throw new DatasetError(
      "invalid-argument",
      `kafkaSource: recordsPerBatch must be a positive integer, got ${shorten(recordsPerBatch)}`,
    );
  const format: RecordFormat<K, V> = { ...(key !== undefined && { key }), ...(value !== undefined && { value }) };
  const { columns, rowsOf } = recordRows(format);
  const startOf = offsetsAt("start", start);
  let reader: RecordReader | undefined;
  const opened = async (): Promise<RecordReader> =>
    (reader ??= await log.openReader({ skipsDeleted: deletedRecords === "skip" }));
  let frozen: Ends | undefined;
  const endsOf = async (name: string): Promise<readonly number[]> =>
    frozen?.[name] ?? (await (await opened()).offsets(name, "latest"));

  /** Returns all new records of a topic. */
  const newsOf = async (name: string, after: KafkaOffset | undefined): Promise<readonly RecordRange[]> => {
    const ends = await endsOf(name);
    const known = after?.[name] ?? [];
    const firstsOf = async (source: RecordReader): Promise<readonly number[]> => {
      if (known.length >= ends.length) return [];
      // Partitions that are added later are read from their first record.
      return await (after === undefined ? startOf(source, name) : source.offsets(name, "earliest"));
    };
    const firsts = await firstsOf(await opened());
    // A broker that lags behind does not name new partitions. The query must not forget them.
    const count = Math.max(ends.length, known.length);
    return Array.from({ length: count }, (_, partition) => {
      const read = known[partition]?.[1];
      const from = read ?? firsts[partition] ?? 0;
      const end = ends[partition] ?? from;
      if (read !== undefined && read > end) throw createdAgain({ topic: name, partition, from }, end);
      // The start can be after the end, which was looked up earlier.
      return { topic: name, partition, from, to: Math.max(from, end) };
    });
  };
  const source: StreamSource<KafkaOffset> & Pick<KafkaSource<K, V>, "columns"> = {
    isReplayable: true,
    columns,
    location: topics.map((name) => `${log.name}/${name}`),
    async open() {
      await opened();
    },
    async latest(after) {
      const other = Object.keys(after ?? {}).find((name) => !topics.includes(name));
      if (other !== undefined) {
        throw new DatasetError(
          "schema-mismatch",
          `the checkpoint belongs to a query on topic ${other}; use another checkpoint directory for ${topics.join(", ")}`,
        );
      }
      const ranges = (await Promise.all(topics.map((name) => newsOf(name, after)))).flat();
      const count = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
      // The first offset is stored even without records, so that the start does not move.
      if (count === 0 && after !== undefined) return undefined;
      const share = Math.min(1, recordsPerBatch / count);
      const offset: Record<string, (readonly [number, number])[]> = {};
      for (const { topic: name, from, to } of ranges)
        (offset[name] ??= []).push([from, count === 0 ? to : from + Math.ceil((to - from) * share)]);
      return offset;
    },
    async read(_after, upTo) {
      const ranges = Object.entries(upTo).flatMap(([name, partitions]) =>
        partitions.map(([from, to], partition): RecordRange => ({ topic: name, partition, from, to })),
      );
      const rows: object[] = [];
      for await (const records of (await opened()).read(ranges)) for (const row of rowsOf(records)) rows.push(row);
      return rows;
    },
    async changed(signal) {
      await delay(lookMs, undefined, { signal }).catch(() => undefined);
    },
    async freeze() {
      frozen = Object.fromEntries(await Promise.all(topics.map(async (name) => [name, await endsOf(name)] as const)));
    },
    async close() {
      await reader?.close();
    },
  };
  return source;
}
