import {
  DuckDBTypeId,
  type DuckDBListType,
  type DuckDBMapType,
  type DuckDBStructType,
  type DuckDBType,
} from "@duckdb/node-api";
import { sqlName, sqlText } from "../../plan/functions/sql-type.ts";

/**
 * Returns SQL that cuts the times and timestamps in a value from nanoseconds to microseconds, also in nested values. A cast would round,
 * and so move 23:59:59.999999999 to the next day.
 */
export function truncateNanos(sql: string, type: DuckDBType, depth: number = 0): string {
  if (!String(type).includes("_NS")) return sql;
  const item = `tutti_item_${depth}`;
  const inner = (part: string, partType: DuckDBType): string => truncateNanos(part, partType, depth + 1);
  switch (type.typeId) {
    // `epoch_ns` is NULL for infinity.
    case DuckDBTypeId.TIMESTAMP_NS:
      return `coalesce(make_timestamp(epoch_ns(${sql}) // 1000), ${sql}::TIMESTAMP)`;
    case DuckDBTypeId.TIMESTAMP_TZ_NS:
      return `coalesce(make_timestamptz(epoch_ns(${sql}) // 1000), ${sql}::TIMESTAMPTZ)`;
    case DuckDBTypeId.TIME_NS:
      return `left(${sql}::VARCHAR, 15)::TIME`;
    case DuckDBTypeId.LIST:
    case DuckDBTypeId.ARRAY:
      return `list_transform(${sql}, lambda ${item}: ${inner(item, (type as DuckDBListType).valueType)})`;
    case DuckDBTypeId.MAP: {
      const { keyType, valueType } = type as DuckDBMapType;
      const entry = `row(${inner(`${item}['key']`, keyType)}, ${inner(`${item}['value']`, valueType)})`;
      return `map_from_entries(list_transform(map_entries(${sql}), lambda ${item}: ${entry}))`;
    }
    case DuckDBTypeId.STRUCT: {
      const { entryNames, entryTypes } = type as DuckDBStructType;
      const fields = entryNames.map(
        (name, at) => `${sqlName(name)} := ${inner(`${sql}[${sqlText(name)}]`, entryTypes[at]!)}`,
      );
      return `(CASE WHEN ${sql} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END)`;
    }
    default:
      return sql;
  }
}
