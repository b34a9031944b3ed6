import path from "node:path";
import type { TableSink, TableSource } from "@tutti/dataset";
import { showValue, type OptionNames } from "@tutti/stdx";
import { checkStoreOptions, invalidArgument } from "../shared/check-store-options.ts";
import { beginWrite } from "./begin-write.ts";
import { createDeltaLog } from "./delta-log.ts";
import { openTable } from "./open-table.ts";

/** The version to read, and the changes of columns that a write may make. */
export interface DeltaOptions {
  /** The version to read. Default: the latest one at the start of each query. Spark: `versionAsOf`. */
  readonly version?: number;
  /** Reads the latest version that was committed at or before this time. A string must have a zone. Spark: `timestampAsOf`. */
  readonly timestamp?: Date | string;
  /** True if a write adds the columns that the table lacks. Default: they are an error. */
  readonly mergeSchema?: boolean;
  /** True if an overwrite replaces the columns and the partition columns by those of the write. Default: they stay. */
  readonly overwriteSchema?: boolean;
}

/** A source for `read.from`, and a sink for `write.to` and `writeTo`. */
export interface DeltaTable extends TableSource, TableSink {}

const names: OptionNames<DeltaOptions> = { version: true, timestamp: true, mergeSchema: true, overwriteSchema: true };
const foreign = {
  versionAsOf: { use: "version" },
  timestampAsOf: { use: "timestamp" },
  mode: { remedy: "call write.mode(…)" },
  partitionBy: { remedy: "call write.partitionBy(…)" },
  replaceWhere: { remedy: "an overwrite replaces all rows; use connectSpark" },
} as const;

/**
 * Describes the Delta table in a directory, without reading it. A query sees one version, and a write is one commit.
 *
 * ```ts no-run
 * import { deltaTable } from "@tutti/connectors/delta";
 * import { createContext } from "@tutti/dataset";
 *
 * const tutti = createContext();
 * const earlier = tutti.read.from(deltaTable("s3://lake/sales", { version: 3 }));
 * await earlier.write.mode("overwrite").to(deltaTable("s3://lake/sales"));
 * await tutti.close();
 * ```
 */
export function deltaTable(directory: string, options: DeltaOptions = {}): DeltaTable {
  if (typeof directory !== "string" || directory === "")
    throw invalidArgument(`deltaTable: the directory must be a non-empty string, got ${showValue(directory)}`);
  checkStoreOptions("deltaTable", options, { names, foreign });
  const { version, timestamp, mergeSchema = false, overwriteSchema = false } = options;
  if (version !== undefined && !(Number.isSafeInteger(version) && version >= 0))
    throw invalidArgument(`deltaTable: version must be a non-negative integer, got ${showValue(version)}`);
  if (version !== undefined && timestamp !== undefined)
    throw invalidArgument("deltaTable: version and timestamp cannot be used together");
  for (const [name, flag] of Object.entries({ mergeSchema, overwriteSchema }))
    if (typeof flag !== "boolean")
      throw invalidArgument(`deltaTable: ${name} must be a boolean, got ${showValue(flag)}`);
  const timeMs = timestamp === undefined ? undefined : timeMsOf(timestamp);
  // Workers have other working directories.
  const root = /^[a-z][a-z\d+.-]+:\//i.test(directory) ? directory.replace(/\/+$/, "") : path.resolve(directory);
  const log = createDeltaLog(root);
  return {
    name: root,
    open: ({ signal }) => openTable(log, { version, timeMs, signal }),
    lastBatch: async (queryId) => (await log.snapshot({ signal: undefined }))?.transactions.get(queryId)?.version,
    async begin(job) {
      if (version !== undefined || timeMs !== undefined)
        throw invalidArgument("deltaTable: version and timestamp apply only to reads; write to a table without them");
      return await beginWrite(log, job, { mergeSchema, overwriteSchema });
    },
  };
}

function timeMsOf(timestamp: unknown): number {
  const hasZone = typeof timestamp === "string" && /\d:\d\d.*(Z|[+-]\d\d:?\d\d)$/.test(timestamp);
  const timeMs = timestamp instanceof Date ? timestamp.getTime() : hasZone ? Date.parse(timestamp) : NaN;
  if (!Number.isNaN(timeMs)) return timeMs;
  throw invalidArgument(
    `deltaTable: timestamp must be a Date or a string such as 2024-02-29T12:00:00Z, got ${showValue(timestamp)}`,
  );
}
