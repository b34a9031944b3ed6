import { type ForeignOption, kinds, type OptionNames, type OptionRules, showValue } from "@tutti/stdx";
import { checkOptions } from "../call-checks.ts";
import { compressions } from "../log/compression.ts";
import { invalidOptions, TopicsError } from "../topics-error.ts";
import { failuresOf } from "./producer-failures.ts";
import type {
  ConsumeOptions,
  NewRecord,
  OffsetOptions,
  ProducerOptions,
  ReadOptions,
  SendOptions,
  TopicOptions,
  TopicRecord,
  Topics,
  TopicsOptions,
} from "./topics.ts";

type TopicChange = Parameters<Topics["alterTopic"]>[1];
type AnyRecord = NewRecord<unknown, unknown>;

/** Returns options that may be left out. Untyped code may pass null for none. */
export function orNone<Options extends object>(options: Options | null | undefined): Partial<Options> {
  return options ?? {};
}

/** Throws if an argument that has a required field is missing. */
export function checkPresent(caller: string, argument: unknown, field: string): void {
  if (argument === null || argument === undefined)
    throw invalidOptions(`${caller} takes an object with ${field}, got ${argument}`);
}

export const topicsOptionNames: OptionNames<TopicsOptions> = {
  directory: kinds.text,
  durability: kinds.oneOf("process", "disk"),
  diskReserveBytes: kinds.orNull(kinds.count()),
  // `openCheckedTopics` checks it, because a server ignores it if it gets open topics.
  cleanEveryMs: true,
  onWarning: kinds.callback,
  logger: kinds.logger,
};

const remoteRemedy = "to reach a server, use connectTopics(address)";
const addressOption: ForeignOption<TopicsOptions> = { remedy: remoteRemedy };
const topicsRules: OptionRules<TopicsOptions> = {
  foreign: {
    address: addressOption,
    brokers: addressOption,
    bootstrapBrokers: { remedy: remoteRemedy },
    "bootstrap.servers": { remedy: remoteRemedy },
    dataDir: { use: "directory" },
    path: { use: "directory" },
  },
};

/** Throws if the caller expects records to reach a server or a disk, while they would stay in memory. */
export function checkTopicsOptions(options: TopicsOptions): void {
  const given: unknown = options;
  if (typeof given === "string" || given instanceof URL || Array.isArray(given)) {
    // The message omits the value, because a URL may contain a password.
    throw invalidOptions(
      !Array.isArray(given) && isPath(String(given))
        ? "openTopics takes an options object, got a path; use { directory } to keep topics on disk"
        : `openTopics opens topics in this process and takes no address; ${remoteRemedy}`,
    );
  }
  checkOptions("openTopics", options, topicsOptionNames, topicsRules);
}

function isPath(text: string): boolean {
  return /^(?:file:|[a-z]:[\\/]|[./])/i.test(text) || !/:|^localhost$|^[\d.]+$/.test(text);
}

const topicNames: OptionNames<TopicOptions<unknown, unknown>> = {
  partitions: true,
  settings: kinds.object,
  key: true,
  value: true,
  compression: kinds.oneOf(...Object.keys(compressions)),
  mustExist: kinds.flag,
  replicationFactor: kinds.count(1, 2 ** 15 - 1),
};
const changeNames: OptionNames<TopicChange> = { partitions: true, settings: kinds.object };
const topicRules: OptionRules<Pick<TopicChange, "partitions" | "settings">> = {
  bare: "partitions",
  foreign: {
    numPartitions: { use: "partitions" },
    count: { use: "partitions" },
    configEntries: { use: "settings" },
    config: { use: "settings" },
  },
};

export function checkTopicOptions(options: Pick<TopicOptions<unknown, unknown>, "key" | "value">): void {
  checkOptions<object>("topics.openTopic", options, topicNames, topicRules as OptionRules<object>);
  const { key, value } = options;
  for (const [name, codec] of Object.entries({ key, value })) {
    if (!codec || typeof codec.encode === "function" || typeof codec.decode === "function") continue;
    throw invalidOptions(`topics.openTopic: ${name} must be a codec, such as json() or bytes, got ${showValue(codec)}`);
  }
}

export function checkTopicNames(names: unknown): void {
  if (names === undefined || names === null) return;
  if (Array.isArray(names) && names.every((name) => typeof name === "string")) return;
  throw invalidOptions(`topics.fetchTopics takes an array of names, got ${showValue(names)}`);
}

export function checkGroupName(caller: string, group: unknown): void {
  if (typeof group === "string" && group !== "") return;
  throw new TopicsError("invalid-group", `${caller}: group must be a non-empty string, got ${showValue(group)}`);
}

export function checkOffsetOptions(options: OffsetOptions): void {
  checkOptions("topic.fetchOffsets", options, { isolation: true });
  const isolation: unknown = options.isolation ?? "committed";
  if (isolation === "committed" || isolation === "uncommitted") return;
  throw invalidOptions(`topic.fetchOffsets: isolation must be "committed" or "uncommitted", got ${shown(isolation)}`);
}

export function checkTopicChange(change: TopicChange): void {
  checkPresent("topics.alterTopic", change, "partitions or settings");
  checkOptions("topics.alterTopic", change, changeNames, topicRules);
}

const producerNames: OptionNames<ProducerOptions> = { timeoutMs: true };

export function checkProducerOptions(options: ProducerOptions): void {
  checkOptions("topics.openProducer", options, producerNames);
}

const readNames: OptionNames<ReadOptions> = { partition: true, from: true, to: true, signal: kinds.signal };
const readRules: OptionRules<ReadOptions> = {
  foreign: { offset: { use: "from" }, fromBeginning: { use: "from" } },
};

export function checkReadOptions(options: ReadOptions): void {
  checkOptions("topic.read", options, readNames, readRules);
  const from: unknown = options.from ?? "start";
  if (from !== "start" && typeof from !== "bigint" && !Number.isFinite((from as Partial<Date>).getTime?.()))
    throw invalidOptions(`topic.read: from must be "start", a bigint offset or a Date, got ${shown(from)}`);
  if (Number.isNaN(Number(options.to ?? 0)))
    throw invalidOptions(`topic.read: to must be a bigint offset or a Date, got ${shown(options.to)}`);
}

const consumeNames: OptionNames<ConsumeOptions> = {
  group: true,
  from: kinds.oneOf("start", "end"),
  deletedRecords: kinds.oneOf("fail", "skip"),
  sessionTimeoutMs: kinds.duration,
  recordTimeoutMs: kinds.duration,
  producer: true,
  signal: kinds.signal,
};
const consumeRules: OptionRules<ConsumeOptions> = {
  bare: "group",
  foreign: {
    groupId: { use: "group" },
    fromBeginning: { remedy: 'use from: "start" or "end"' },
    sessionTimeout: { use: "sessionTimeoutMs" },
    rebalanceTimeout: { use: "recordTimeoutMs" },
    eachMessage: { remedy: "pass a handler as the second argument, or iterate over the consumer with for await" },
    ...Object.fromEntries(
      ["concurrency", "retry", "deadLetterTopic", "shutdownTimeoutMs", "onFailure", "handler"].map((name) => [
        name,
        { remedy: "pass a handler as the second argument" },
      ]),
    ),
    autoCommit: { remedy: "a record is committed after the loop has asked for the next one" },
  },
};

export function checkConsumeOptions(options: ConsumeOptions): void {
  checkPresent("topic.consume", options, "group");
  checkOptions("topic.consume", options, consumeNames, consumeRules);
  checkGroupName("topic.consume", options.group);
  if (options.producer != null && failuresOf(options.producer) === undefined)
    throw invalidOptions("topic.consume: producer must be an object returned by openProducer");
}

const recordNames: OptionNames<AnyRecord> = {
  key: true,
  value: true,
  headers: true,
  partition: true,
  timestampMs: true,
};
const consumedNames: OptionNames<TopicRecord> = { ...recordNames, topic: true, offset: true, headerList: true };
const recordRules: OptionRules<AnyRecord> = {
  bare: "value",
  foreign: {
    messages: { remedy: "pass one record to send, or an array of records to sendAll" },
    timestamp: { use: "timestampMs" },
  },
};

/** Throws for unknown fields. A program may forward a record that it has read, with all its fields. */
export function checkRecord(caller: string, record: AnyRecord): void {
  checkPresent(caller, record, "value");
  if (record.headers === null) throw invalidOptions(`${caller}: headers must be an object, got null`);
  const isConsumed = (record as Partial<TopicRecord> | undefined)?.headerList !== undefined;
  checkOptions(caller, record, isConsumed ? consumedNames : recordNames, recordRules);
}

/** Checks the topic, partition and offset of a record. Numeric strings work as numbers do. */
export function checkRecordPlace(caller: string, record: Pick<TopicRecord, "topic" | "partition" | "offset">): void {
  if (typeof record?.topic !== "string")
    throw invalidOptions(`${caller}: topic of the record must be a topic's name, got ${showValue(record?.topic)}`);
  for (const name of ["partition", "offset"] as const)
    if (!/^-?\d+$/.test(String(record[name])))
      throw invalidOptions(`${caller}: ${name} of the record must be an integer, got ${showValue(record[name])}`);
}

export function checkRecords(caller: string, records: readonly AnyRecord[]): void {
  if (typeof records?.entries !== "function")
    throw invalidOptions(`${caller} takes an array of records, got ${showValue(records)}`);
  if (Array.isArray(records)) for (const record of records as readonly AnyRecord[]) checkRecord(caller, record);
}

const sendNames: OptionNames<SendOptions> = { signal: kinds.signal };
const inRecord = { remedy: "set it in the record" };
const sendRules: OptionRules<SendOptions> = { foreign: { key: inRecord, partition: inRecord, headers: inRecord } };

/** A number is the index that `Array.map` passes. */
export function signalOfSend(caller: string, options: SendOptions | number | undefined): AbortSignal | undefined {
  if (typeof options === "number") return undefined;
  checkOptions(caller, options, sendNames, sendRules);
  return options?.signal ?? undefined;
}

function shown(value: unknown): string {
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}
