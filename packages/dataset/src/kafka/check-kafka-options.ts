import { kinds } from "@tutti/stdx";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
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
  { ...writeNames, signal: kinds.signal },
  {
    aliases: connectionAliases,
  },
);

export const checkSinkOptions: OptionChecker<SinkOptions> = optionChecker<SinkOptions>(
  { ...writeNames, batchTopic: kinds.text },
  { aliases: connectionAliases, foreign: { checkpointLocation: { remedy: "pass checkpoint to writeTo" } } },
);
