import { timestampType } from "../../plan/data-type.ts";
import { sqlName, sqlType } from "../../plan/functions/sql-type.ts";
import type { EngineColumn } from "../connection/engine-result.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { fromEngineType } from "../values/engine-type.ts";
import { truncateNanos } from "../values/truncate-nanos.ts";
import { fileList, type FoundColumn } from "./scan-format.ts";

/** A column of Parquet files, as a value of one of our types. */
export type StoredColumn = Pick<FoundColumn, "name" | "type" | "sql">;

interface ColumnOptions {
  /** The first of the files. */
  readonly source: string;
  readonly engine: EngineConnection;
  /** Lowercase names of the columns whose types differ between the files. */
  readonly drifting?: ReadonlySet<string>;
}

/** Maps the engine's columns of Parquet files to our types. */
export async function storedColumns(
  present: readonly EngineColumn[],
  { source, engine, drifting }: ColumnOptions,
): Promise<readonly StoredColumn[]> {
  const instants = present.some(({ type }) => String(type) === "TIMESTAMP")
    ? await instantColumns(source, engine)
    : new Set<string>();
  return present.map(({ name, type: engineType }) => {
    // A task may read only files with another type.
    const sql = drifting?.has(name.toLowerCase()) ? `CAST(${sqlName(name)} AS ${String(engineType)})` : sqlName(name);
    if (instants.has(name)) return { name, type: timestampType, sql: `timezone('UTC', ${sql})` };
    const type = fromEngineType(engineType);
    const isExact = String(engineType).replace("TIMESTAMP WITH TIME ZONE", "TIMESTAMPTZ") === sqlType(type);
    return { name, type, sql: isExact ? sql : `CAST(${truncateNanos(sql, engineType)} AS ${sqlType(type)})` };
  });
}

/** Returns the columns whose timestamps have 96 bits. Spark, Hive and Impala store instants in them. */
async function instantColumns(source: string, engine: EngineConnection): Promise<ReadonlySet<string>> {
  const rows = await engine.rows(`SELECT name FROM parquet_schema(${fileList([source])}) WHERE type = 'INT96'`);
  return new Set(rows.map(([name]) => name as string));
}

export function columnsOf(relation: string, engine: EngineConnection): Promise<readonly EngineColumn[]> {
  return engine.columns(`SELECT * FROM ${relation}`);
}

export interface ReadOptions {
  readonly isUnion?: boolean;
  readonly options?: readonly string[] | undefined;
}

/** Returns the table function for Parquet files. */
export function readCall(
  sources: readonly string[],
  { isUnion = false, options = ["hive_partitioning = false"] }: ReadOptions = {},
): string {
  // Most writers leave NaN out of a column's statistics, from which the engine would conclude that it has none.
  return `read_parquet(${[fileList(sources), `union_by_name = ${isUnion}`, "can_have_nan = true", ...options].join(", ")})`;
}
