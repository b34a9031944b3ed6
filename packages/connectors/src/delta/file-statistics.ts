import { timestamp, type DataType, type Schema, type WrittenTableFile } from "@tutti/dataset";
import { microsOf } from "@tutti/dataset/internal";
import { findByName } from "../shared/find-by-name.ts";
import type { Metadata } from "./log/actions.ts";
import { fieldsOf, partitionFieldsOf, type DeltaField } from "./delta-schema.ts";
import { validPropertyOf } from "./log/table-properties.ts";

/** The statistics of a file. Numbers are strings, because a double cannot hold every long. */
export interface FileStatistics {
  readonly numRecords?: unknown;
  readonly minValues?: Readonly<Record<string, unknown>>;
  readonly maxValues?: Readonly<Record<string, unknown>>;
  readonly nullCount?: Readonly<Record<string, unknown>>;
}

/** Statistics are hints, so damaged ones count as none. */
export function parseStatistics(json: string | undefined): FileStatistics {
  const quoteNumber = (token: string): string => (token.startsWith('"') ? token : `"${token}"`);
  try {
    return (
      (JSON.parse(
        json?.replaceAll(/"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g, quoteNumber) ?? "{}",
      ) as FileStatistics | null) ?? {}
    );
  } catch {
    return {};
  }
}

/** undefined: the statistics lack it. */
export function rowCountOf(json: string | undefined): number | undefined {
  // Most writers put it first, and parsing the rest takes far longer.
  const count = /^\{"numRecords":(\d+)[,}]/.exec(json ?? "")?.[1] ?? parseStatistics(json).numRecords;
  return typeof count === "string" && /^\d+$/.test(count) ? Number(count) : undefined;
}

/** Longer bounds are left out, so that the log stays small. */
const boundLengthMax = 64;

/** Delta's default for `delta.dataSkippingNumIndexedCols`. */
const defaultIndexedCount = 32;

/**
 * Returns the columns for which new files get statistics. Nested fields get none, but count toward the table's limit,
 * as in Delta.
 */
export function indexedNamesOf(metadata: Metadata): readonly string[] {
  const partitions = partitionFieldsOf(metadata);
  const fields = fieldsOf(metadata).filter(({ name }) => findByName(partitions, name) === undefined);
  const plain = fields.flatMap(({ name, type }) => (typeof type === "string" ? [name] : []));
  const listed = validPropertyOf(metadata, "dataSkippingStatsColumns");
  if (listed !== undefined) return plain.filter((name) => listed.some(([first]) => first === name.toLowerCase()));
  const count = validPropertyOf(metadata, "dataSkippingNumIndexedCols");
  if (count === undefined) return plain.slice(0, defaultIndexedCount);
  const leavesOf = ({ type }: DeltaField): readonly unknown[] =>
    typeof type !== "string" && type.type === "struct" ? type.fields.flatMap(leavesOf) : [type];
  const owners = fields.flatMap((field) => leavesOf(field).map(() => field.name));
  return owners.slice(0, count === -1 ? undefined : count).filter((name) => plain.includes(name));
}

/** Returns the `stats` of a new file, for these columns. */
export function statisticsJson(
  { rowCount, statistics }: WrittenTableFile,
  columns: Schema,
  storedName: (name: string) => string,
): string {
  const indexed = columns.filter(({ name }) => Object.hasOwn(statistics, name));
  const objectOf = (key: "min" | "max" | "nullCount"): string => {
    const entries = indexed.flatMap(({ name, type }) => {
      const value = statistics[name]?.[key];
      const json = typeof value === "string" ? boundJson(value, type, key === "max") : value;
      return json === undefined ? [] : [`${JSON.stringify(storedName(name))}:${json}`];
    });
    return `{${entries.join(",")}}`;
  };
  return `{"numRecords":${rowCount},"minValues":${objectOf("min")},"maxValues":${objectOf("max")},"nullCount":${objectOf("nullCount")}}`;
}

/** undefined: the bound is left out. */
function boundJson(text: string, { kind }: DataType, isMax: boolean): string | undefined {
  switch (kind) {
    case "string":
      return text.length <= boundLengthMax ? JSON.stringify(text) : undefined;
    case "date":
      return /^\d{4}-\d\d-\d\d$/.test(text) ? `"${text}"` : undefined;
    case "timestamp":
    case "timestampNtz": {
      const micros = microsOf(text);
      if (micros === undefined) return undefined;
      // The log has milliseconds, so bounds are rounded outwards.
      const rounded = timestamp(micros + (isMax ? 999n : 0n))
        .toDate()
        .toISOString();
      return rounded.length === 24 ? `"${kind === "timestamp" ? rounded : rounded.slice(0, -1)}"` : undefined;
    }
    case "boolean":
      return { 0: "false", false: "false", 1: "true", true: "true" }[text];
    case "binary":
      return undefined;
    default:
      return /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/.test(text) ? text : undefined;
  }
}
