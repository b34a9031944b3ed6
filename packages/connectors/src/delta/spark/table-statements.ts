import path from "node:path";
import type { Row } from "@tutti/dataset";
import { sparkStringText } from "@tutti/dataset/internal";
import { invalidArgument } from "../../shared/check-store-options.ts";
import { quoted } from "../../shared/quoted.ts";
import { notOnSpark } from "../../shared/spark-errors.ts";
import { timeMsOf } from "../../shared/time-ms-of.ts";
import type {
  DeltaCommit,
  DeltaOptimizeMetrics,
  DeltaOptimizeOptions,
  DeltaRestoreMetrics,
  DeltaRestoreOptions,
  DeltaVacuumOptions,
} from "../operations/operation-options.ts";
import { columnOf } from "../operations/transaction.ts";
import { checkCopiedTimes, partitionsOfTable } from "./partition-values.ts";
import { commitOnSpark, committedVersion, tableSql, versionAtTime, type SparkChange } from "./spark-change.ts";

export async function optimizeOnSpark(
  change: SparkChange,
  { where, targetSize }: DeltaOptimizeOptions,
): Promise<DeltaCommit & DeltaOptimizeMetrics> {
  const { root, writer, schema } = change;
  const test = where === undefined ? "true" : await writer.sqlOf(columnOf(where), { tables: { "": schema } });
  const condition = where === undefined ? "" : ` WHERE ${test}`;
  const partitions = await partitionsOfTable(change);
  // A partition with one file stays as it is.
  const restSql = (): string =>
    `AND (${test}) GROUP BY ${partitions.fields.map(({ name }) => quoted(name)).join(", ")} HAVING count(DISTINCT _metadata.file_path) > 1`;
  await checkCopiedTimes(change, partitions, { restSql });
  const limits = targetSize === undefined ? [] : ["minFileSize", "maxFileSize"];
  const settings = Object.fromEntries(
    limits.map((name) => [`spark.databricks.delta.optimize.${name}`, String(targetSize)]),
  );
  const [row] = await commitOnSpark(change, () => writer.sql(`OPTIMIZE ${tableSql(root)}${condition}`, settings));
  const metrics = row?.["metrics"] as Row;
  const numFilesAdded = Number(metrics["numFilesAdded"]);
  const numFilesRemoved = Number(metrics["numFilesRemoved"]);
  return { version: await committedVersion(change, numFilesRemoved > 0 && "OPTIMIZE"), numFilesAdded, numFilesRemoved };
}

export async function vacuumOnSpark(change: SparkChange, options: DeltaVacuumOptions): Promise<readonly string[]> {
  const { root, writer } = change;
  const { retentionHours, dryRun = false, enforceRetentionDuration = true } = options;
  // Delta would round it, and so remove younger files.
  if (!Number.isSafeInteger(retentionHours ?? 0))
    throw notOnSpark("vacuum: a fraction in retentionHours", "pass whole hours");
  const sql = `VACUUM ${tableSql(root)}${retentionHours === undefined ? "" : ` RETAIN ${retentionHours} HOURS`}`;
  const settings =
    retentionHours === undefined
      ? undefined
      : { "spark.databricks.delta.retentionDurationCheck.enabled": String(enforceRetentionDuration) };
  // Only a dry run lists the files.
  const rows = await writer.sql(`${sql} DRY RUN`, settings).catch((thrown: unknown) => {
    if (!/such a low retention|RETENTION_PERIOD_TOO_SHORT/.test(String(thrown))) throw thrown;
    const what = `vacuum: retentionHours must be at least delta.deletedFileRetentionDuration, got ${retentionHours}`;
    throw invalidArgument(
      `${what}; if no reader or writer can run for that long, pass enforceRetentionDuration: false`,
    );
  });
  if (!dryRun && rows.length > 0) await commitOnSpark(change, () => writer.sql(sql, settings));
  const withoutStore = (name: string): string => name.replace(/^[a-z][a-z\d+.-]+:(?:\/\/[^/]*)?/i, "");
  const names = rows.map((row) => path.posix.relative(withoutStore(root) || "/", withoutStore(row["path"] as string)));
  // Delta also lists the empty directories of partitions.
  return names.filter((name) => !/=[^/]*$|^_change_data$/.test(name));
}

export async function restoreOnSpark(
  change: SparkChange,
  { version, timestamp }: DeltaRestoreOptions,
): Promise<DeltaCommit & DeltaRestoreMetrics> {
  const { root, writer } = change;
  const wanted = version ?? (await versionAtTime(root, writer, timeMsOf(timestamp, "restore")));
  const [row = {}] = await commitOnSpark(change, () =>
    writer.sql(`RESTORE TABLE ${tableSql(root)} TO VERSION AS OF ${wanted}`),
  );
  return {
    version: await committedVersion(change, "RESTORE"),
    tableSizeAfterRestore: Number(row["table_size_after_restore"]),
    numOfFilesAfterRestore: Number(row["num_of_files_after_restore"]),
    numRemovedFiles: Number(row["num_removed_files"]),
    numRestoredFiles: Number(row["num_restored_files"]),
    removedFilesSize: Number(row["removed_files_size"]),
    restoredFilesSize: Number(row["restored_files_size"]),
  };
}

export async function setPropertiesOnSpark(
  change: SparkChange,
  properties: Readonly<Record<string, string | null>>,
): Promise<DeltaCommit> {
  const verbs = new Set(Object.values(properties).map((value) => (value === null ? "UNSET" : "SET")));
  if (verbs.size > 1) throw notOnSpark("setProperties: setting and removing properties in one commit", "call it twice");
  if (verbs.size === 0) return { version: await committedVersion(change, false) };
  const operation = `${[...verbs].join()} TBLPROPERTIES`;
  const items = Object.entries(properties).map(
    ([key, value]) => `${sparkStringText(key)}${value === null ? "" : ` = ${sparkStringText(value)}`}`,
  );
  await commitOnSpark(change, () =>
    change.writer.sql(`ALTER TABLE ${tableSql(change.root)} ${operation} (${items.join(", ")})`),
  );
  return { version: await committedVersion(change, operation) };
}
