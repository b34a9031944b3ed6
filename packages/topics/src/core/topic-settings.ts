import { TopicsError } from "../topics-error.ts";

/** A setting of topics: Kafka's name, kind of value, and default. */
interface SettingRow {
  readonly kind: "int" | "long" | "double" | "boolean" | "policy" | "timestamp";
  readonly standard: string;
  /** Smallest value of a number. */
  readonly min?: number;
}

const day = 24 * 3600 * 1000;

/** Settings with an effect. */
export type TopicSettingName =
  | "cleanup.policy"
  | "delete.retention.ms"
  | "max.message.bytes"
  | "message.timestamp.type"
  | "min.cleanable.dirty.ratio"
  | "min.compaction.lag.ms"
  | "retention.bytes"
  | "retention.ms"
  | "segment.bytes"
  | "segment.ms";

/** Settings that have an effect, with the defaults of Kafka. */
const rows: Readonly<Record<TopicSettingName, SettingRow>> = {
  "cleanup.policy": { kind: "policy", standard: "delete" },
  "delete.retention.ms": { kind: "long", standard: String(day), min: 0 },
  "max.message.bytes": { kind: "int", standard: "1048588", min: 0 },
  "message.timestamp.type": { kind: "timestamp", standard: "CreateTime" },
  "min.cleanable.dirty.ratio": { kind: "double", standard: "0.5", min: 0 },
  "min.compaction.lag.ms": { kind: "long", standard: "0", min: 0 },
  "retention.bytes": { kind: "long", standard: "-1", min: -1 },
  "retention.ms": { kind: "long", standard: String(7 * day), min: -1 },
  "segment.bytes": { kind: "int", standard: String(2 ** 30), min: 1024 },
  "segment.ms": { kind: "long", standard: String(7 * day), min: 1 },
};

/** Settings of Kafka that make no difference here, where batches stay as they arrive. They are accepted and returned. */
const withoutEffect: ReadonlySet<string> = new Set([
  "compression.type",
  "file.delete.delay.ms",
  "flush.messages",
  "flush.ms",
  "follower.replication.throttled.replicas",
  "index.interval.bytes",
  "leader.replication.throttled.replicas",
  "max.compaction.lag.ms",
  "message.downconversion.enable",
  "message.format.version",
  "message.timestamp.after.max.ms",
  "message.timestamp.before.max.ms",
  "message.timestamp.difference.max.ms",
  "min.insync.replicas",
  "preallocate",
  "segment.index.bytes",
  "segment.jitter.ms",
  "unclean.leader.election.enable",
]);

/** Settings of a topic by Kafka's names, such as `{ "cleanup.policy": "compact" }`. Values may be numbers. */
export type TopicSettings = { readonly [Name in TopicSettingName]?: string | number | boolean } & {
  readonly [name: string]: string | number | boolean | undefined;
};

/** Settings of a user. null and undefined: the default. */
export type GivenSettings = Readonly<Record<string, string | number | boolean | undefined | null>>;

/** Settings as they are stored: only those that differ from the defaults. */
export type StoredSettings = Readonly<Record<string, string>>;

/** The settings that the log uses. */
export interface LogSettings {
  readonly isCompacted: boolean;
  readonly isDeleted: boolean;
  readonly deleteRetentionMs: number;
  readonly messageBytesMax: number;
  readonly hasLogAppendTime: boolean;
  readonly dirtyRatioMin: number;
  readonly compactionLagMs: number;
  /** -1: no limit. */
  readonly retentionBytes: number;
  /** -1: no limit. */
  readonly retentionMs: number;
  readonly segmentBytes: number;
  readonly segmentMs: number;
}

const policies: ReadonlySet<string> = new Set(["delete", "compact", "compact,delete", "delete,compact"]);

function refuse(name: string, value: string, expected: string): never {
  throw new TopicsError("invalid-settings", `${name} must be ${expected}, got ${JSON.stringify(value)}`);
}

function checkValue(name: string, { kind, min }: SettingRow, value: string): void {
  if (kind === "policy" && !policies.has(value)) refuse(name, value, "delete, compact or compact,delete");
  if (kind === "timestamp" && value !== "CreateTime" && value !== "LogAppendTime") {
    refuse(name, value, "CreateTime or LogAppendTime");
  }
  if (kind !== "int" && kind !== "long" && kind !== "double") return;
  const number = value.trim() === "" ? Number.NaN : Number(value);
  if (Number.isNaN(number) || (kind !== "double" && !Number.isInteger(number))) refuse(name, value, "a number");
  if (min !== undefined && number < min) refuse(name, value, `at least ${min}`);
}

/** Checks settings by name and value. Throws `invalid-settings` for the first wrong one. */
export function parseSettings(given: GivenSettings): StoredSettings {
  const stored: Record<string, string> = {};
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined || value === null) continue;
    const text = String(value).replaceAll(" ", "");
    const row: SettingRow | undefined = Object.hasOwn(rows, name) ? rows[name as TopicSettingName] : undefined;
    if (row === undefined && !withoutEffect.has(name)) {
      throw new TopicsError("invalid-settings", `unknown topic setting ${name}`);
    }
    if (row !== undefined) checkValue(name, row, text);
    stored[name] = text;
  }
  return stored;
}

/** Returns all settings with their values, and if they are defaults. */
export function listSettings(stored: StoredSettings): readonly {
  readonly name: string;
  readonly value: string;
  readonly isDefault: boolean;
}[] {
  const names = new Set([...Object.keys(rows), ...Object.keys(stored)]);
  return [...names].sort().map((name) => {
    const value = stored[name] ?? (rows as Readonly<Record<string, SettingRow>>)[name]?.standard ?? "";
    return { name, value, isDefault: stored[name] === undefined };
  });
}

export function logSettingsOf(stored: StoredSettings): LogSettings {
  const textOf = (name: TopicSettingName): string => stored[name] ?? rows[name].standard;
  const numberOf = (name: TopicSettingName): number => Number(textOf(name));
  const policy = textOf("cleanup.policy");
  return {
    isCompacted: policy.includes("compact"),
    isDeleted: policy.includes("delete"),
    deleteRetentionMs: numberOf("delete.retention.ms"),
    messageBytesMax: numberOf("max.message.bytes"),
    hasLogAppendTime: textOf("message.timestamp.type") === "LogAppendTime",
    dirtyRatioMin: numberOf("min.cleanable.dirty.ratio"),
    compactionLagMs: numberOf("min.compaction.lag.ms"),
    retentionBytes: numberOf("retention.bytes"),
    retentionMs: numberOf("retention.ms"),
    segmentBytes: numberOf("segment.bytes"),
    segmentMs: numberOf("segment.ms"),
  };
}
