import { DatasetError, type DelimitedFormat } from "@tutti/dataset";
import { hiveTextFormat } from "@tutti/dataset/internal";
import type { StorageDescriptor, TableDescriptor } from "./metastore.ts";

export function unsupported(name: string, what: string): DatasetError {
  return new DatasetError("unreadable", `${name} ${what}, which is not supported; use connectSpark`);
}

/** Throws for a table whose rows are not simply those of the files in its directories. */
export function checkReadable(name: string, { properties, partitionColumns, isView, storage }: TableDescriptor): void {
  const property = (key: string): string | undefined => properties.get(key)?.toLowerCase();
  const provider = property("spark.sql.sources.provider") ?? "hive";
  if (isView) throw unsupported(name, "is a view");
  if (provider === "delta") {
    const directory = storage.serdeProperties.get("path") ?? storage.location;
    throw new DatasetError(
      "unreadable",
      `${name} is a Delta table; read it with deltaTable(${JSON.stringify(directory)})`,
    );
  }
  if (property("table_type") === "iceberg") {
    const path = JSON.stringify(properties.get("metadata_location") ?? storage.location);
    throw new DatasetError(
      "unreadable",
      `${name} is an Iceberg table; read its present version with icebergTable({ path: ${path} }), or use connectSpark`,
    );
  }
  if (property("transactional") === "true") throw unsupported(name, "is a transactional table");
  if (properties.has("storage_handler"))
    throw unsupported(name, `has the storage handler ${properties.get("storage_handler")}`);
  if (provider === "hive") return;
  if (provider !== "parquet") throw unsupported(name, `is a table of Spark in the format ${provider.toUpperCase()}`);
  if (partitionColumns.length > 0 && property("spark.sql.partitionProvider") !== "catalog")
    throw unsupported(name, "is a table of Spark whose partitions are not in the metastore");
}

/** Returns the format of the files of a table, or of one of its partitions. */
export function formatOf(
  name: string,
  table: TableDescriptor,
  storage: StorageDescriptor,
): "parquet" | DelimitedFormat {
  const kind = kindOf(name, storage);
  const properties = new Map([...storage.serdeProperties, ...table.properties]);
  const reject = (what: string): Error => unsupported(name, `has ${what}`);
  const byIndex = properties.get("parquet.column.index.access") ?? "false";
  if (kind === "parquet" && byIndex.toLowerCase() !== "false")
    throw reject(`parquet.column.index.access=${JSON.stringify(byIndex)}`);
  if (kind === "parquet") return kind;
  return {
    // An older partition lacks the columns that were added to the table later.
    columns: table.storage.columns.slice(0, storage.columns.length).map((column) => column.name),
    ...hiveTextFormat(properties, reject),
  };
}

function kindOf(name: string, { inputFormat, serde }: StorageDescriptor): "parquet" | "text" {
  if (inputFormat.endsWith(".MapredParquetInputFormat")) return "parquet";
  if (inputFormat.endsWith(".OrcInputFormat")) throw unsupported(name, "is stored as ORC");
  if (!inputFormat.endsWith(".TextInputFormat")) throw unsupported(name, `has the input format ${inputFormat}`);
  if (!serde.endsWith(".LazySimpleSerDe")) throw unsupported(name, `has the SerDe ${serde}`);
  return "text";
}
