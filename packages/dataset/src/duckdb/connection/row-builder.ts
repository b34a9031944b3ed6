import { DuckDBTypeId, type DuckDBDataChunk } from "@duckdb/node-api";
import { DatasetError } from "../../base/dataset-error.ts";
import { mapItems, mapRaw, readItems, readRaw, type ColumnReader } from "../values/column-reader.ts";
import type { EngineColumn } from "./engine-result.ts";
import { objectBuilder } from "../../base/object-builder.ts";

/** Converts a chunk into one object for each row. */
export type RowBuilder = (chunk: DuckDBDataChunk) => Record<string, unknown>[];

/** Creates a builder for results with these columns. Throws `unsupported-type` if a type has no exact JavaScript value. */
export function createRowBuilder(columns: readonly EngineColumn[]): RowBuilder {
  const readers = columns.map(readerFor);
  const build = objectBuilder(columns.map((column) => column.name));
  return (chunk) => {
    const values = readers.map((read, index) => read(chunk.getColumnVector(index), chunk.rowCount));
    return build(values, chunk.rowCount);
  };
}

function readerFor({ name, type }: EngineColumn): ColumnReader {
  switch (type.typeId) {
    case DuckDBTypeId.TINYINT:
    case DuckDBTypeId.SMALLINT:
    case DuckDBTypeId.INTEGER:
    case DuckDBTypeId.BIGINT:
    case DuckDBTypeId.UTINYINT:
    case DuckDBTypeId.USMALLINT:
    case DuckDBTypeId.UINTEGER:
    case DuckDBTypeId.UBIGINT:
    case DuckDBTypeId.FLOAT:
    case DuckDBTypeId.DOUBLE:
      return readRaw;
    case DuckDBTypeId.BOOLEAN:
    case DuckDBTypeId.VARCHAR:
    case DuckDBTypeId.HUGEINT:
    case DuckDBTypeId.UHUGEINT:
    case DuckDBTypeId.SQLNULL:
      return readItems;
    case DuckDBTypeId.BLOB:
      return (vector, count) =>
        mapItems(vector, count, (item) => Uint8Array.from((item as { bytes: Uint8Array }).bytes));
    case DuckDBTypeId.DATE:
      return (vector, count) => mapRaw(vector, count, (days) => new Date(Number(days) * 86_400_000));
    case DuckDBTypeId.TIMESTAMP_S:
      return (vector, count) => mapRaw(vector, count, (seconds) => new Date(Number(seconds) * 1000));
    case DuckDBTypeId.TIMESTAMP_MS:
      return (vector, count) => mapRaw(vector, count, (milliseconds) => new Date(Number(milliseconds)));
    case DuckDBTypeId.TIMESTAMP:
    case DuckDBTypeId.TIMESTAMP_TZ:
      return (vector, count) => mapRaw(vector, count, (microseconds) => dateOf(microseconds as bigint, name));
    case DuckDBTypeId.TIMESTAMP_TZ_NS:
      return (vector, count) =>
        mapItems(vector, count, (item) => dateOf((item as { nanos: bigint }).nanos / 1000n, name));
    default:
      throw new DatasetError(
        "unsupported-type",
        `column ${name} has the unsupported type ${String(type)}; select the other columns, or read a frame: read.parquet(…).rdd`,
      );
  }
}

function dateOf(microseconds: bigint, column: string): Date {
  const milliseconds = Number(microseconds) / 1000;
  if (!Number.isInteger(milliseconds)) {
    throw new DatasetError(
      "unsupported-type",
      `column ${column}: the timestamp of ${microseconds} microseconds cannot be represented as a Date; read a frame: read.parquet(…).rdd`,
    );
  }
  return new Date(milliseconds);
}
