import { childOf, hasDirectory, type Listing } from "./listing.ts";

/** A table whose log decides which of its data files count. */
export type TableFormat = "Delta Lake" | "Iceberg" | "Hudi";

export const icebergMetadata = "metadata";

/** The directories by which {@link tableFormatOf} recognizes a table. */
export const tableMarkers: readonly string[] = ["_delta_log", ".hoodie", icebergMetadata];

/** Returns the format of the table whose root is this directory. undefined: it is a plain directory. */
export function tableFormatOf(listing: Listing, directory: string): TableFormat | undefined {
  if (hasDirectory(listing, directory, "_delta_log")) return "Delta Lake";
  if (hasDirectory(listing, directory, ".hoodie")) return "Hudi";
  if (!hasDirectory(listing, directory, icebergMetadata)) return undefined;
  const entries = listing.entriesOf(childOf(directory, icebergMetadata));
  return entries.some(({ name }) => /\.metadata\.json(\.gz)?$/.test(name)) ? "Iceberg" : undefined;
}

/** True if a table can keep its rows in a file of this name. */
export function isTableData(file: string): boolean {
  return /\.(parquet|orc|avro)$/.test(file);
}
