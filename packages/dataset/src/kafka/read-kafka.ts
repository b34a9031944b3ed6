import { kinds } from "@tutti/stdx";
import { checkArguments } from "../base/call-checks.ts";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import type { Context } from "../context.ts";
import { createFrame, sessionOf } from "../frame/data-frame-handle.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import { throwIfAborted, untilAborted } from "../base/aborted.ts";
import { storeBatches } from "../frame/computed/store-rows.ts";
import type { KafkaOptions } from "./kafka-options.ts";
import { openLog } from "./open-log.ts";
import { recordRows, type RecordFormat, type RecordShape } from "./record-format.ts";
import { offsetsAt, type FindOffsets, type TopicOffset } from "./record-places.ts";
import { topicLister, topicChoice } from "./topic-choice.ts";
import type { RecordRange, RecordReader } from "./topic-log.ts";
import { connectionNames, readAliases } from "./check-kafka-options.ts";

/** Options of a frame with the records of topics. */
export interface KafkaReadOptions<K = "text", V = "text"> extends KafkaOptions, RecordFormat<K, V> {
  /** One topic, several, or all whose names match a pattern. */
  readonly topic: string | readonly string[] | RegExp;
  /** The first records. Default: `earliest`. Spark: `startingOffsets`, `startingTimestamp`. */
  readonly start?: TopicOffset;
  /** The end, which is not included. Default: `latest`. Spark: `endingOffsets`, `endingTimestamp`. */
  readonly end?: TopicOffset;
  /**
   * Decides about records from `start` on that were deleted: `fail` is the error `not-found`. Default: `fail`. Spark:
   * `failOnDataLoss`.
   */
  readonly deletedRecords?: "fail" | "skip";
}

const checkNames: OptionChecker<Partial<KafkaReadOptions>> = optionChecker<Partial<KafkaReadOptions>>(
  {
    ...connectionNames,
    topic: true,
    start: true,
    end: true,
    deletedRecords: kinds.oneOf("fail", "skip"),
    key: true,
    value: true,
  },
  { aliases: { ...readAliases, endingOffsets: "end", endingTimestamp: "end" } },
);

/** Returns a frame with the records of topics. The first query on it reads them, and the frame keeps them. */
export function readKafka<K = "text", V = "text">(
  tutti: Context,
  {
    topic,
    start = "earliest",
    end = "latest",
    deletedRecords = "fail",
    key,
    value,
    ...options
  }: KafkaReadOptions<K, V>,
): DataFrame<RecordShape<K, V>> {
  checkArguments("readKafka", arguments, 2);
  const log = openLog(checkNames("readKafka", options));
  const listTopics = topicLister(topicChoice(topic));
  const places = { start: offsetsAt("start", start), end: offsetsAt("end", end) };
  const { columns, loadSchemas, rowsOf } = recordRows<K, V>({
    ...(key !== undefined && { key }),
    ...(value !== undefined && { value }),
  });
  const session = sessionOf(tutti.rangeFrame(0, 0));
  const plan = session.later(columns.schema, async (scope) => {
    const { signal } = scope;
    const reader = await log.openReader({ skipsDeleted: deletedRecords === "skip" });
    try {
      const topics = await untilAborted(() => listTopics(reader), signal);
      const ranges = (
        await untilAborted(() => Promise.all(topics.map((name) => rangesOf(reader, name, places))), signal)
      ).flat();
      const batches = async function* (): AsyncGenerator<readonly unknown[]> {
        for await (const records of reader.read(ranges)) {
          throwIfAborted(signal);
          await loadSchemas(records, signal);
          yield rowsOf(records, { timeZone: session.host.timeZone ?? "UTC" });
        }
      };
      return await storeBatches(batches(), { host: session.host, schema: columns.schema, scope });
    } finally {
      await reader.close();
    }
  });
  return createFrame(session, plan);
}

async function rangesOf(
  reader: RecordReader,
  topic: string,
  { start, end }: Readonly<Record<"start" | "end", FindOffsets>>,
): Promise<readonly RecordRange[]> {
  const firsts = await start(reader, topic);
  const ends = await end(reader, topic);
  return firsts.map((from, partition) => ({ topic, partition, from, to: ends[partition] ?? 0 }));
}
