// A filter on a column is tested against the column's statistics, and against each partition field that is derived from
// it.
import type { DataType, TableFilter } from "@tutti/dataset";
import { keyOfText, mayMeet, type RangeKey, type ValueRange } from "@tutti/dataset/internal";
import { bucketOf } from "./bucket-of.ts";
import { dataTypeOf } from "./iceberg-schema.ts";
import { statisticOf, type FileRecord, type Manifest } from "./manifests.ts";
import { dayMs, decodeBound, epochMicrosOf, integerOf, valueText, type StoredValue } from "./stored-values.ts";
import type { IcebergField, PartitionField } from "./table-metadata.ts";

/** A source of facts about a column. */
interface Probe {
  readonly field: IcebergField & { readonly type: string };
  readonly type: DataType;
  readonly transform: string;
  /** The argument of `bucket` and `truncate`. */
  readonly width: number;
  /** The position in the partition spec. -1: the column's statistics. */
  readonly index: number;
}

/** The bounds of transformed values. */
interface StoredRange extends Pick<ValueRange, "mayHaveNull" | "mayHaveValue"> {
  readonly lower: StoredValue | undefined;
  readonly upper: StoredValue | undefined;
  readonly mayHaveNan: boolean;
}

/** Each test returns false if no row can meet the filters. */
export interface SkippingTests {
  readonly manifest: (manifest: Manifest) => boolean;
  readonly file: (file: FileRecord) => boolean;
}

/** The start of a period, in milliseconds since 1970. */
const periodStarts: Readonly<Record<string, (count: number) => number>> = {
  year: (count) => Date.UTC(1970, 12 * count),
  month: (count) => Date.UTC(1970, count),
  day: (count) => count * dayMs,
  hour: (count) => count * 3_600_000,
};

/** `void` and unknown transforms say nothing about the values. */
const usableTransform = /^(identity|year|month|day|hour|bucket(?=\[)|truncate(?=\[))(?:\[(\d+)\])?$/;

export function skippingTests(
  filters: readonly TableFilter[],
  fields: readonly IcebergField[],
  spec: readonly PartitionField[],
): SkippingTests {
  const probes: Probe[] = [];
  // The columns of the resulting filters are positions in `probes`.
  const project = (filter: TableFilter): TableFilter => {
    if ("filters" in filter) return { ...filter, filters: filter.filters.map(project) };
    const field = fields.find(
      (one): one is Probe["field"] => one.name === filter.column && typeof one.type === "string",
    );
    const parts = [{ "source-id": field?.id, transform: "identity" }, ...spec].flatMap(
      (part, at): readonly TableFilter[] => {
        const [, transform, width] = usableTransform.exec(part.transform) ?? [];
        if (field === undefined || part["source-id"] !== field.id || transform === undefined) return [];
        const type: DataType = transform === "bucket" ? { kind: "int" } : dataTypeOf(field.type);
        const column = String(probes.push({ field, type, transform, width: Number(width), index: at - 1 }) - 1);
        if (transform !== "bucket" || (filter.kind !== "in" && filter.kind !== "compare"))
          return [{ ...filter, column }];
        if (filter.kind === "compare" && filter.operator !== "=") return [];
        const values = (filter.kind === "in" ? filter.values : [filter.value]).map((one) =>
          bucketOf(one, field.type, Number(width)),
        );
        return values.every((one) => one !== undefined) ? [{ kind: "in", column, values }] : [];
      },
    );
    return { kind: "and", filters: parts };
  };
  const projected = filters.map(project);
  const test = (storedOf: (probe: Probe) => StoredRange | undefined): boolean =>
    mayMeet(projected, (column) => {
      const probe = probes[Number(column)] as Probe;
      const stored = storedOf(probe);
      return stored && rangeOf(stored, probe);
    });
  return {
    manifest: (manifest) => test((probe) => inManifest(manifest, probe)),
    file: (file) => test((probe) => inFile(file, probe)),
  };
}

function inManifest({ partitions }: Manifest, { field, transform, index }: Probe): StoredRange | undefined {
  const summary = partitions?.[index];
  if (summary === undefined) return undefined;
  const type = transform === "identity" || transform === "truncate" ? field.type : "int";
  const [lower, upper] = [summary.lower_bound, summary.upper_bound].map((bytes) => decodeBound(bytes, type));
  return {
    lower,
    upper,
    mayHaveNull: summary.contains_null,
    mayHaveValue: true,
    mayHaveNan: summary.contains_nan !== false,
  };
}

function inFile(file: FileRecord, { field: { id, type }, index }: Probe): StoredRange | undefined {
  const value = Object.values(file.partition)[index];
  if (value !== undefined) {
    const bound = value ?? undefined;
    return { lower: bound, upper: bound, mayHaveNull: value === null, mayHaveValue: value !== null, mayHaveNan: false };
  }
  // An equality delete also removes rows that differ from it outside its key, so its statistics prove nothing.
  if (index >= 0 || (file.content ?? 0) !== 0) return undefined;
  const nullCount = statisticOf(file.null_value_counts, id);
  return {
    lower: decodeBound(statisticOf(file.lower_bounds, id), type),
    upper: decodeBound(statisticOf(file.upper_bounds, id), type),
    mayHaveNull: nullCount !== 0n,
    mayHaveValue: nullCount !== file.record_count,
    mayHaveNan: statisticOf(file.nan_value_counts, id) !== 0n,
  };
}

function rangeOf({ lower, upper, mayHaveNan, ...nulls }: StoredRange, probe: Probe): ValueRange {
  const { type, transform, index } = probe;
  const [min, bound] = lower === undefined || upper === undefined ? [] : sourceBounds(lower, upper, probe);
  // Bounds leave out NaN, which is greater than all numbers.
  const max = mayHaveNan && (type.kind === "float" || type.kind === "double") ? undefined : bound;
  return { ...nulls, type, min, max, isConstant: index >= 0 && transform === "identity" && min === max };
}

/** Returns the least and the greatest value that a transform maps to a range. */
function sourceBounds(lower: StoredValue, upper: StoredValue, probe: Probe): readonly (RangeKey | undefined)[] {
  const { transform, type, width } = probe;
  const startOf = periodStarts[transform];
  if (startOf !== undefined) {
    // Old writers put some values before 1970 into the next period.
    const start = startOf(Number(lower) - (Number(lower) <= 0 ? 1 : 0));
    const end = startOf(Number(upper) + 1);
    if (Number.isNaN(start + end)) return [];
    return type.kind === "date" ? [start, end - dayMs] : [BigInt(start) * 1000n, BigInt(end) * 1000n - 1n];
  }
  const min = keyOf(lower, probe);
  const max = keyOf(upper, probe);
  if (transform !== "truncate" || max === undefined) return [min, max];
  if (type.kind === "string") return [min, `${max}\u0100`];
  const last = integerOf(upper) + BigInt(width - 1);
  // Truncating the least integers overflows to the greatest.
  return last >= 2n ** 63n || (last >= 2n ** 31n && integerOf(upper) < 2n ** 31n) ? [] : [min, keyOf(last, probe)];
}

function keyOf(value: StoredValue, { field, type }: Probe): RangeKey | undefined {
  if (type.kind === "int" || type.kind === "long") return integerOf(value);
  if (type.kind === "date") return Number(value) * dayMs;
  if (field.type.startsWith("timestamp")) return epochMicrosOf(value, field.type);
  if (field.type === "string") return Buffer.from(value as string).toString("latin1");
  // Writers disagree on the order of UUIDs.
  return type.kind === "string" || type.kind === "binary" ? undefined : keyOfText(valueText(value, field), type);
}
