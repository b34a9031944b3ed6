import { warnOnce } from "@tutti/stdx";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import { shorten } from "../base/shorten.ts";
import type { KafkaOptions } from "./kafka-options.ts";
import type { RecordTarget } from "./record-of-row.ts";
import type { RecordWriterOptions } from "./topic-log.ts";

/** `sasl` and `tls` go to the client as they are, so their fields are not checked here. */
export const connectionNames: Readonly<Record<keyof KafkaOptions, true>> = { servers: true, sasl: true, tls: true };

/** The names of Spark and of Kafka's clients. */
const connectionAliases: Readonly<Record<string, keyof KafkaOptions>> = {
  "kafka.bootstrap.servers": "servers",
  bootstrapServers: "servers",
  brokers: "servers",
  ssl: "tls",
};

export const readAliases: Readonly<Record<string, keyof KafkaOptions | "topic" | "start" | "deletedRecords">> = {
  ...connectionAliases,
  subscribe: "topic",
  subscribePattern: "topic",
  startingOffsets: "start",
  startingTimestamp: "start",
  fromBeginning: "start",
  failOnDataLoss: "deletedRecords",
};

type TargetOptions = KafkaOptions & RecordTarget & RecordWriterOptions;
type WriteOptions = TargetOptions & { readonly signal?: AbortSignal | undefined };
type SinkOptions = TargetOptions & { readonly batchTopic?: string };

const writeNames: Readonly<Record<keyof TargetOptions, true>> = {
  ...connectionNames,
  topic: true,
  key: true,
  value: true,
  compression: true,
};

export const checkWriteOptions: OptionChecker<WriteOptions> = optionChecker<WriteOptions>(
  { ...writeNames, signal: true },
  {
    aliases: connectionAliases,
  },
);

export const checkSinkOptions: OptionChecker<SinkOptions> = optionChecker<SinkOptions>(
  { ...writeNames, batchTopic: true },
  { aliases: connectionAliases, foreign: { checkpointLocation: { remedy: "pass checkpoint to writeTo" } } },
);

/** An invalid value counts as `fail`, which loses no record. So it only causes a warning. */
export function checkDeletedRecords(caller: string, value: unknown): void {
  if (value === "fail" || value === "skip") return;
  warnOnce(
    "TUTTI_IGNORED_OPTION",
    `${caller}: deletedRecords must be "fail" or "skip", got ${shorten(value)}; using "fail"`,
  );
}
