import type { FileScan, ScanRequest } from "@tutti/dataset";
import { inParallel } from "@tutti/stdx";
import { checkParquet, deletedRows } from "./deleted-rows.ts";
import { checkColumn, storedAsOf } from "./iceberg-schema.ts";
import { fileCountOf, readManifest, readManifestList, type LiveFile } from "./manifests.ts";
import { skippingTests, type SkippingTests } from "./skip-files.ts";
import { valueText } from "./stored-values.ts";
import { specOf, type IcebergField, type IcebergVersion } from "./table-metadata.ts";

/** Returns the data files that may have rows for a query, with their deleted rows. */
export async function planScan(version: IcebergVersion, { columns, filters, signal }: ScanRequest): Promise<FileScan> {
  const { name, fields, snapshot } = version;
  for (const field of fields) if (columns.some((one) => one.name === field.name)) checkColumn(name, field);
  const testsBySpec = new Map<number, SkippingTests>();
  let dataCount = 0;
  const listed = await inParallel(await readManifestList(version, signal), async (manifest) => {
    const { partition_spec_id: specId, content = 0 } = manifest;
    const tests = testsBySpec.get(specId) ?? skippingTests(filters, fields, specOf(version, specId));
    testsBySpec.set(specId, tests);
    const read = tests.manifest(manifest) ? await readManifest(manifest, tests.file, signal) : undefined;
    if (content === 0) dataCount += read?.count ?? fileCountOf(manifest);
    return read?.files ?? [];
  });
  const { data = [], deletes = [] } = Object.groupBy(listed.flat(), ({ kind }) => (kind === "data" ? kind : "deletes"));
  checkParquet(name, data);
  const deleted = await deletedRows(data, { version, deletes, signal });
  return {
    files: data.map((file, index) => ({
      path: file.path,
      deletedRows: deleted[index],
      partitionValueOf: (column) => partitionText(version, file, column),
    })),
    storedAs: storedAsOf(version),
    pushedFilters: filters,
    detail: `snapshot ${snapshot?.["snapshot-id"] ?? "none"}, ${dataCount - data.length} of ${dataCount} files skipped`,
  };
}

/** Files that were imported from Hive lack their partition columns. undefined: the file is not partitioned by the column. */
function partitionText(
  version: IcebergVersion,
  { specId, partition }: LiveFile,
  column: string,
): string | null | undefined {
  const field = version.fields.find(({ name }) => name === column) as IcebergField;
  const index = specOf(version, specId).findIndex(
    (one) => one.transform === "identity" && one["source-id"] === field.id,
  );
  const value = partition[index];
  return value === undefined || value === null ? value : valueText(value, field);
}
