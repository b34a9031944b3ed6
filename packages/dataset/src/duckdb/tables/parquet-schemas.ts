import { versionKey } from "../../files/file-version.ts";
import type { EngineColumn } from "../connection/engine-result.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { fileList, type ScanFile } from "../scan/scan-format.ts";

/** The schema in the footer of a Parquet file. */
export interface ParquetSchema {
  /** Equal for equal schemas. */
  readonly signature: string;
  readonly columns: readonly EngineColumn[];
  /** The names of columns and nested fields by their ids. Empty: the file has no ids. */
  readonly namesById: ReadonlyMap<number, string | undefined>;
}

type SchemaRow = readonly [sources: string[], names: string[], fieldIds: (bigint | null)[], types: string[]];

/** Schemas by the name and the version of a file, so that the next query does not read the footers again. */
const known = new Map<string, ParquetSchema>();
const knownMax = 20_000;

/** Returns the schemas of files by their sources. */
export async function parquetSchemas(
  files: readonly ScanFile[],
  engine: EngineConnection,
): Promise<ReadonlyMap<string, ParquetSchema>> {
  const keys = new Map(files.map((file) => [file.source, `${file.path}\0${versionKey(file)}`]));
  const schemas = new Map<string, ParquetSchema>();
  for (const [source, key] of keys) {
    const schema = known.get(key);
    if (schema !== undefined) schemas.set(source, schema);
  }
  const unknown = [...keys.keys()].filter((source) => !schemas.has(source));
  if (unknown.length === 0) return schemas;
  const lists = ["name", "field_id", "concat(duckdb_type, ' ', num_children)"].map(
    (value, index) => `list(${value} ORDER BY column_id) AS list${index}`,
  );
  const ofFiles = `SELECT file_name, ${lists.join(", ")} FROM parquet_schema(${fileList(unknown)}) GROUP BY 1`;
  const rows = await engine.rows(`SELECT list(file_name), list0, list1, list2 FROM (${ofFiles}) GROUP BY ALL`);
  for (const [sources, names, fieldIds, types] of rows as readonly SchemaRow[]) {
    const schema: ParquetSchema = {
      signature: JSON.stringify([names, fieldIds.map(String), types]),
      columns: await engine.columns(
        `SELECT * FROM read_parquet(${fileList(sources.slice(0, 1))}, hive_partitioning = false)`,
      ),
      namesById: new Map(fieldIds.flatMap((id, index) => (id === null ? [] : [[Number(id), names[index]] as const]))),
    };
    for (const source of sources) {
      if (known.size >= knownMax) known.clear();
      known.set(keys.get(source) ?? "", schema);
      schemas.set(source, schema);
    }
  }
  return schemas;
}
