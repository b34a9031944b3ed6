import { TopicsError } from "../topics-error.ts";
import {
  effectiveRows,
  formerRows,
  ineffectiveRows,
  longMax,
  type SettingRow,
  type TopicSettingName,
} from "./setting-rows.ts";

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
  readonly compactionLagMsMax: number;
  /** undefined: batches keep the compression of their producer. */
  readonly compression: "none" | "gzip" | "zstd" | undefined;
  /** A sync is due after so many records, or this long after a record. */
  readonly flushRecordCount: number;
  readonly flushMs: number;
  /** Limits for the distance of a record's timestamp from the server's time. undefined: the topic does not set it. */
  readonly futureMsMax: number | undefined;
  readonly pastMsMax: number;
  /** -1: no limit. */
  readonly retentionBytes: number;
  /** -1: no limit. */
  readonly retentionMs: number;
  readonly segmentBytes: number;
  readonly segmentMs: number;
}

const rows: ReadonlyMap<string, SettingRow> = new Map(
  Object.entries({ ...effectiveRows, ...ineffectiveRows, ...formerRows }),
);

/** Describes the valid values of a setting. undefined: `value` is one of them. */
function expectationOf(
  { kind, min = -Infinity, max = Infinity, choices }: SettingRow,
  value: string,
): string | undefined {
  if (kind === "boolean") return /^(true|false)$/i.test(value) ? undefined : "true or false";
  if (kind === "string")
    return choices === undefined || choices.includes(value) ? undefined : `one of ${choices.join(", ")}`;
  if (kind === "list") {
    const isValid = choices === undefined || value.split(",").every((element) => choices.includes(element));
    return isValid ? undefined : `a list of ${choices.join(" and ")}`;
  }
  const number = value === "" ? Number.NaN : Number(value);
  if (Number.isNaN(number)) return "a number";
  if (kind !== "double" && !Number.isInteger(number)) return "an integer";
  if (number < min) return `at least ${min}`;
  return number > max ? `at most ${max}` : undefined;
}

/** Converts a value to Kafka's form. `String` would write a large number with an exponent. */
function textOf(value: string | number | boolean): string {
  return typeof value === "number" && value >= Number(longMax) ? longMax : String(value).replaceAll(" ", "");
}

/** Checks settings by name and value. Throws `invalid-settings` for the first wrong one. */
export function parseSettings(given: GivenSettings): StoredSettings {
  const stored: Record<string, string> = {};
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined || value === null) continue;
    const text = textOf(value);
    const row = rows.get(name);
    if (row === undefined) throw new TopicsError("invalid-settings", `unknown topic setting ${name}`);
    const expected = expectationOf(row, text);
    if (expected !== undefined) {
      throw new TopicsError("invalid-settings", `${name} must be ${expected}, got ${JSON.stringify(text)}`);
    }
    stored[name] = text;
  }
  return stored;
}

/** Rejects integers that Kafka's parser rejects, such as `1e3`. The API in this process accepts them. */
export function checkDigits(given: GivenSettings): void {
  for (const [name, value] of Object.entries(parseSettings(given))) {
    if (!["int", "long"].includes(rows.get(name)?.kind ?? "") || /^[+-]?\d+$/.test(value)) continue;
    throw new TopicsError("invalid-settings", `${name} must be an integer in digits, got ${JSON.stringify(value)}`);
  }
}

/** Applies changes to stored settings. Checks only the changes, because older releases stored some values unchecked. */
export function changeSettings(stored: StoredSettings, changes: GivenSettings): StoredSettings {
  const kept = Object.entries(stored).filter(([name]) => !Object.hasOwn(changes, name));
  return { ...Object.fromEntries(kept), ...parseSettings(changes) };
}

/** A setting of a topic with its value. */
export interface ListedSetting {
  readonly name: string;
  readonly value: string;
  readonly isDefault: boolean;
  readonly kind: SettingRow["kind"];
}

/** Returns all settings of a topic. */
export function listSettings(stored: StoredSettings): readonly ListedSetting[] {
  return [...rows]
    .filter(([name]) => !Object.hasOwn(formerRows, name) || stored[name] !== undefined)
    .map(([name, { kind, standard }]) => ({
      name,
      kind,
      value: stored[name] ?? standard,
      isDefault: stored[name] === undefined,
    }))
    .toSorted((left, right) => (left.name < right.name ? -1 : 1));
}

/** Describes each stored setting that has no effect, unless it has its default. */
export function describeIgnored(stored: StoredSettings): readonly string[] {
  return Object.entries(stored).flatMap(([name, value]) => {
    const row = rows.get(name);
    if (value === row?.standard) return [];
    const expected = row && expectationOf(row, value);
    if (expected !== undefined) return [`${name}=${value} has no effect, because it must be ${expected}`];
    const isEffective =
      Object.hasOwn(effectiveRows, name) && (name !== "compression.type" || Object.hasOwn(compressions, value));
    return isEffective ? [] : [`${name}=${value} has no effect`];
  });
}

/** The values of `compression.type` that the log can write. */
const compressions: Readonly<Record<string, LogSettings["compression"]>> = {
  uncompressed: "none",
  gzip: "gzip",
  zstd: "zstd",
};

export function logSettingsOf(stored: StoredSettings): LogSettings {
  const isSet = (name: TopicSettingName): boolean =>
    stored[name] !== undefined && expectationOf(effectiveRows[name], stored[name]) === undefined;
  const valueOf = (name: TopicSettingName): string =>
    (isSet(name) ? stored[name] : undefined) ?? effectiveRows[name].standard;
  const numberOf = (name: TopicSettingName): number => Number(valueOf(name));
  const policy = valueOf("cleanup.policy");
  return {
    isCompacted: policy.includes("compact"),
    isDeleted: policy.includes("delete"),
    deleteRetentionMs: numberOf("delete.retention.ms"),
    messageBytesMax: numberOf("max.message.bytes"),
    hasLogAppendTime: valueOf("message.timestamp.type") === "LogAppendTime",
    dirtyRatioMin: numberOf("min.cleanable.dirty.ratio"),
    compactionLagMs: numberOf("min.compaction.lag.ms"),
    compactionLagMsMax: numberOf("max.compaction.lag.ms"),
    compression: compressions[valueOf("compression.type")],
    flushRecordCount: numberOf("flush.messages"),
    flushMs: numberOf("flush.ms"),
    futureMsMax: isSet("message.timestamp.after.max.ms") ? numberOf("message.timestamp.after.max.ms") : undefined,
    pastMsMax: numberOf("message.timestamp.before.max.ms"),
    retentionBytes: numberOf("retention.bytes"),
    retentionMs: numberOf("retention.ms"),
    segmentBytes: numberOf("segment.bytes"),
    segmentMs: numberOf("segment.ms"),
  };
}
