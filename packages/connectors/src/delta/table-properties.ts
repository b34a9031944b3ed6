import { DatasetError } from "@tutti/dataset";
import type { Metadata } from "./actions.ts";

interface Form<T> {
  readonly wanted: string;
  /** undefined: the text is invalid. */
  readonly parse: (text: string) => T | undefined;
}

export const hourMs: number = 3_600_000;
const unitMs: Readonly<Record<string, number>> = {
  nanosecond: 1e-6,
  microsecond: 1e-3,
  millisecond: 1,
  second: 1000,
  minute: 60_000,
  hour: hourMs,
  day: 24 * hourMs,
  week: 168 * hourMs,
};

const flag: Form<boolean> = {
  wanted: "true or false",
  parse: (text) => (/^(true|false)$/.test(text) ? text === "true" : undefined),
};
const count: Form<number> = {
  wanted: "a positive integer",
  parse: (text) => (/^[1-9]\d*$/.test(text) ? Number(text) : undefined),
};
const size: Form<number> = {
  wanted: "a size such as 128mb",
  parse(text) {
    const [, number, unit = ""] = /^([1-9]\d*)\s*([kmg]?)b?$/.exec(text) ?? [];
    return number === undefined ? undefined : Number(number) * 1024 ** ["", "k", "m", "g"].indexOf(unit);
  },
};
const duration: Form<number> = {
  wanted: "a duration such as interval 7 days, without months and years",
  parse(text) {
    if (!/^(interval\s+)?(\d+\s*[a-z]+\s*)+$/.test(text)) return undefined;
    const parts = [...text.matchAll(/(\d+)\s*([a-z]+)/g)];
    const ms = parts.reduce(
      (sum, [, number, unit = ""]) => sum + Number(number) * (unitMs[unit.replace(/s$/, "")] ?? NaN),
      0,
    );
    return Number.isNaN(ms) ? undefined : ms;
  },
};

/** The properties that this package applies, without `delta.`. Durations are in milliseconds, and sizes in bytes. */
interface Properties {
  readonly appendOnly: boolean;
  readonly "autoOptimize.autoCompact": boolean;
  readonly checkpointInterval: number;
  readonly deletedFileRetentionDuration: number;
  readonly enableChangeDataFeed: boolean;
  readonly enableExpiredLogCleanup: boolean;
  readonly enableInCommitTimestamps: boolean;
  readonly logRetentionDuration: number;
  readonly targetFileSize: number;
}

export const propertyForms: { readonly [Name in keyof Properties]: Form<Properties[Name]> } = {
  appendOnly: flag,
  "autoOptimize.autoCompact": { ...flag, parse: (text) => ["auto", "legacy"].includes(text) || flag.parse(text) },
  checkpointInterval: count,
  deletedFileRetentionDuration: duration,
  enableChangeDataFeed: flag,
  enableExpiredLogCleanup: flag,
  enableInCommitTimestamps: flag,
  logRetentionDuration: duration,
  targetFileSize: size,
};

/** Throws if the value is invalid. undefined: the table does not set the property. */
export function propertyOf<Name extends keyof Properties>(
  { configuration }: Pick<Metadata, "configuration">,
  name: Name,
): Properties[Name] | undefined {
  const text = configuration?.[`delta.${name}`];
  if (typeof text !== "string") return undefined;
  const { parse, wanted } = propertyForms[name];
  const value = parse(text.trim().toLowerCase());
  if (value !== undefined) return value;
  throw new DatasetError(
    "invalid-argument",
    `the table property delta.${name} must be ${wanted}, got ${JSON.stringify(text)}`,
  );
}

/** Returns how long removed files stay available to readers of older versions. */
export function fileRetentionMsOf(metadata: Metadata): number {
  return propertyOf(metadata, "deletedFileRetentionDuration") ?? 168 * hourMs;
}

/** Returns the names and conditions of the `CHECK` constraints. */
export function constraintsOf({ configuration = {} }: Metadata): ReadonlyMap<string, string> {
  const prefix = "delta.constraints.";
  return new Map(
    Object.entries(configuration).flatMap(([key, sql]) =>
      key.toLowerCase().startsWith(prefix) && sql !== null ? [[key.slice(prefix.length), sql] as const] : [],
    ),
  );
}
