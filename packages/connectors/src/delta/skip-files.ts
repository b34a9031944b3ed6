import type { DataType, TableFilter } from "@tutti/dataset";
import { constantRange, keyOfText, mayMeet, type RangeKey, type ValueRange } from "@tutti/dataset/internal";
import type { AddFile } from "./log/actions.ts";
import { parseStatistics, type FileStatistics } from "./file-statistics.ts";

export interface SkippingColumn {
  readonly type: DataType;
  readonly storedName: string;
  readonly isPartition: boolean;
}

/** Returns false if a file has no row of interest. */
export type FileTest = (file: Pick<AddFile, "partitionValues" | "stats">) => boolean;

/** Returns false if partition values or statistics show that no row of a file meets all filters. */
export function mayMatch(
  file: Pick<AddFile, "partitionValues" | "stats">,
  filters: readonly TableFilter[],
  columns: ReadonlyMap<string, SkippingColumn>,
): boolean {
  let statistics: FileStatistics | undefined;
  return mayMeet(filters, (name) => {
    const column = columns.get(name);
    if (column === undefined) return undefined;
    return column.isPartition
      ? constantRange(file.partitionValues[column.storedName] || null, column.type)
      : storedRange((statistics ??= parseStatistics(file.stats)), column);
  });
}

/** A double tells all decimals of this many digits apart. Longer ones are compared as doubles, with a margin. */
const doubleDigits = 15;

function movedBy(bound: RangeKey | undefined, sign: 1 | -1): number | undefined {
  return typeof bound === "number"
    ? bound + sign * (Math.abs(bound) * 10 ** (2 - doubleDigits) + Number.MIN_VALUE)
    : undefined;
}

function storedRange(statistics: FileStatistics, { storedName, type: declared }: SkippingColumn): ValueRange {
  const isLongDecimal = declared.kind === "decimal" && declared.precision > doubleDigits;
  const type: DataType = isLongDecimal ? { kind: "double" } : declared;
  const [min, max] = [statistics.minValues, statistics.maxValues].map((bounds) => {
    const text = bounds?.[storedName];
    return typeof text === "string" || typeof text === "boolean" ? keyOfText(String(text), type) : undefined;
  });
  const nullCount = statistics.nullCount?.[storedName];
  const nulls = {
    type,
    mayHaveNull: nullCount !== "0",
    mayHaveValue: typeof nullCount !== "string" || nullCount !== statistics.numRecords,
    isConstant: false,
  };
  if (isLongDecimal) return { ...nulls, min: movedBy(min, -1), max: movedBy(max, 1) };
  switch (type.kind) {
    case "float":
    case "double":
      // Writers leave NaN out of the maximum. The minimum may be that of a float, from before the column was widened.
      return { ...nulls, min: typeof min === "number" ? Math.min(min, Math.fround(min)) : min, max: undefined };
    case "string":
      // The maximum may be cut to a prefix.
      return { ...nulls, min, max: max === undefined ? max : `${max}\u0100` };
    case "timestamp":
    case "timestampNtz":
      // Bounds are cut to milliseconds.
      return {
        ...nulls,
        min: typeof min === "bigint" ? min - 999n : min,
        max: typeof max === "bigint" ? max + 999n : max,
      };
    default:
      return { ...nulls, min, max };
  }
}
