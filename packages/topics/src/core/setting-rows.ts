/** A setting of topics: its type and default in Kafka 4, and its valid values. */
export interface SettingRow {
  readonly kind: "boolean" | "string" | "int" | "long" | "double" | "list";
  readonly standard: string;
  readonly min?: number;
  readonly max?: number;
  /** Valid values, or valid elements of a list. */
  readonly choices?: readonly string[];
}

const day = 24 * 3600 * 1000;
export const longMax = "9223372036854775807";

/** Settings with an effect. */
export type TopicSettingName =
  | "cleanup.policy"
  | "compression.type"
  | "delete.retention.ms"
  | "flush.messages"
  | "flush.ms"
  | "max.compaction.lag.ms"
  | "max.message.bytes"
  | "message.timestamp.after.max.ms"
  | "message.timestamp.before.max.ms"
  | "message.timestamp.type"
  | "min.cleanable.dirty.ratio"
  | "min.compaction.lag.ms"
  | "min.insync.replicas"
  | "retention.bytes"
  | "retention.ms"
  | "segment.bytes"
  | "segment.ms";

export const effectiveRows: Readonly<Record<TopicSettingName, SettingRow>> = {
  "cleanup.policy": { kind: "list", standard: "delete", choices: ["delete", "compact"] },
  "compression.type": {
    kind: "string",
    standard: "producer",
    choices: ["producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"],
  },
  "delete.retention.ms": { kind: "long", standard: String(day), min: 0 },
  "flush.messages": { kind: "long", standard: longMax, min: 1 },
  "flush.ms": { kind: "long", standard: longMax, min: 0 },
  "max.compaction.lag.ms": { kind: "long", standard: longMax, min: 1 },
  "max.message.bytes": { kind: "int", standard: "1048588", min: 0 },
  "message.timestamp.after.max.ms": { kind: "long", standard: "3600000", min: 0 },
  "message.timestamp.before.max.ms": { kind: "long", standard: longMax, min: 0 },
  "message.timestamp.type": { kind: "string", standard: "CreateTime", choices: ["CreateTime", "LogAppendTime"] },
  "min.cleanable.dirty.ratio": { kind: "double", standard: "0.5", min: 0 },
  "min.compaction.lag.ms": { kind: "long", standard: "0", min: 0 },
  "min.insync.replicas": { kind: "int", standard: "1", min: 1 },
  "retention.bytes": { kind: "long", standard: "-1", min: -1 },
  "retention.ms": { kind: "long", standard: String(7 * day), min: -1 },
  "segment.bytes": { kind: "int", standard: String(2 ** 30), min: 1024 },
  "segment.ms": { kind: "long", standard: String(7 * day), min: 1 },
};

/** The other settings of Kafka 4. They are checked, stored and returned. */
export const ineffectiveRows: Readonly<Record<string, SettingRow>> = {
  "compression.gzip.level": { kind: "int", standard: "-1", min: -1, max: 9 },
  "compression.lz4.level": { kind: "int", standard: "9", min: 1, max: 17 },
  "compression.zstd.level": { kind: "int", standard: "3", min: -131_072, max: 22 },
  "errors.deadletterqueue.group.enable": { kind: "boolean", standard: "false" },
  "file.delete.delay.ms": { kind: "long", standard: "60000", min: 0 },
  "follower.replication.throttled.replicas": { kind: "list", standard: "" },
  "index.interval.bytes": { kind: "int", standard: "4096", min: 0 },
  "leader.replication.throttled.replicas": { kind: "list", standard: "" },
  "local.retention.bytes": { kind: "long", standard: "-2", min: -2 },
  "local.retention.ms": { kind: "long", standard: "-2", min: -2 },
  "max.decompressed.message.bytes": { kind: "int", standard: "2147483639", min: 1 },
  preallocate: { kind: "boolean", standard: "false" },
  "remote.copy.lag.bytes": { kind: "long", standard: "-1", min: -1 },
  "remote.copy.lag.ms": { kind: "long", standard: "0", min: -1 },
  "remote.log.copy.disable": { kind: "boolean", standard: "false" },
  "remote.log.delete.on.disable": { kind: "boolean", standard: "false" },
  "remote.storage.enable": { kind: "boolean", standard: "false" },
  "segment.index.bytes": { kind: "int", standard: "10485760", min: 4 },
  "segment.jitter.ms": { kind: "long", standard: "0", min: 0 },
  "unclean.leader.election.enable": { kind: "boolean", standard: "false" },
};

/** Settings that only Kafka 3 has. They have no effect, and are returned only if they are set. */
export const formerRows: Readonly<Record<string, SettingRow>> = {
  "message.downconversion.enable": { kind: "boolean", standard: "true" },
  "message.format.version": { kind: "string", standard: "3.0-IV1" },
  "message.timestamp.difference.max.ms": { kind: "long", standard: longMax, min: 0 },
};
