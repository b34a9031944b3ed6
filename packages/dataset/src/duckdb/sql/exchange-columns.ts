import type { DataType, Schema } from "../../plan/data-type.ts";
import { sqlType } from "../../plan/functions/sql-type.ts";

/** Casts columns to exactly their types before a shuffle, so that equal values have equal hashes on both sides of a join. */
export function exchangeColumns(schema: Schema): string {
  return schema.map(({ type }, index) => `CAST(c${index} AS ${exchangeType(type)}) AS c${index}`).join(", ");
}

export function exchangeType(type: DataType): string {
  // Parquet has no column type for NULL alone.
  return type.kind === "null" ? "INTEGER" : sqlType(type);
}
