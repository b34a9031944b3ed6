import { isDeepStrictEqual } from "node:util";
import { DatasetError, type Schema, type WriteJob, type WrittenTableFile } from "@tutti/dataset";
import { storage } from "@tutti/dataset/tables";
import { createBackoff, warnOnce } from "@tutti/stdx";
import { isBatchWritten } from "../shared/is-batch-written.ts";
import { messageOf } from "../shared/with-retries.ts";
import type { Action, AddFile, Metadata } from "./actions.ts";
import { writeCheckpoint } from "./checkpoint.ts";
import type { DeltaLog, Snapshot } from "./delta-log.ts";
import { fieldsOf } from "./delta-schema.ts";
import { statisticsJson } from "./file-statistics.ts";
import { commitPath } from "./log-files.ts";
import { checkWritable, protocolFor } from "./table-features.ts";

export interface PlannedWrite {
  readonly log: DeltaLog;
  readonly job: WriteJob;
  /** The version that the write has read. undefined: it creates the table. */
  readonly base: Snapshot | undefined;
  /** The object of `base` unless the write changes it. */
  readonly metadata: Metadata;
  readonly schema: Schema;
}

export function tableExists(root: string): DatasetError {
  return new DatasetError(
    "output-exists",
    `the Delta table ${root} already exists; use write.mode("append") or write.mode("overwrite")`,
  );
}

export function isBatchCommitted({ transactions }: Snapshot, { stream }: WriteJob): boolean {
  return stream !== undefined && isBatchWritten(stream.batch, transactions.get(stream.queryId)?.version ?? -1);
}

/** Each lost race means that another writer has made progress. */
const commitRetries = { attemptsMax: 200, firstDelayMs: 2, delayMsMax: 200 };

/** Creates the next commit file. If another writer was faster, it continues after that commit, unless the two conflict. */
export async function commitWrite(planned: PlannedWrite, files: readonly WrittenTableFile[]): Promise<void> {
  const { root } = planned.log;
  const backoff = createBackoff(commitRetries);
  const discard = async (): Promise<void> => {
    for (const { path } of files) await storage.remove(storage.join(root, path));
  };
  const onLatest = async (write: PlannedWrite, isRetry: boolean): Promise<PlannedWrite | undefined> => {
    try {
      if (isRetry && !(await backoff.wait())) throw conflict(root, `were faster ${commitRetries.attemptsMax} times`);
      return rebased(write, await write.log.snapshot({ signal: undefined }));
    } catch (thrown) {
      await discard();
      throw thrown;
    }
  };
  // A free name does not show that `base` is the latest version: the log may have been cleaned up, or the table replaced.
  for (let write = await onLatest(planned, false); write !== undefined; write = await onLatest(write, true)) {
    const version = (write.base?.version ?? -1) + 1;
    const lines = actionsOf(write, files).map((action) => `${JSON.stringify(action)}\n`);
    const isCreated = await storage.create(commitPath(root, version), lines.join("")).catch((thrown: unknown) => {
      const what = `version ${version} of ${root} may or may not have been committed: ${messageOf(thrown)}`;
      throw new DatasetError("write-failed", what, { cause: thrown });
    });
    if (isCreated) return await checkpointIfDue(write, version);
  }
  await discard();
}

function conflict(root: string, what: string): DatasetError {
  return new DatasetError(
    "write-failed",
    `${root} was not written because of a conflict: concurrent writes ${what}; run the write again`,
  );
}

/** Returns the write on top of the latest version. undefined: there is nothing left to commit. Throws if it conflicts. */
function rebased(write: PlannedWrite, latest: Snapshot | undefined): PlannedWrite | undefined {
  const { log, job, base, metadata } = write;
  if (latest?.version === base?.version && latest?.metadata.id === base?.metadata.id) return write;
  if (latest === undefined || (base !== undefined && latest.metadata.id !== base.metadata.id))
    throw conflict(log.root, "have removed the table");
  if (job.mode === "ignore" || isBatchCommitted(latest, job)) return undefined;
  if (job.mode === "errorIfExists") throw tableExists(log.root);
  checkWritable(latest, log.root);
  const hasSameFiles =
    latest.files.size === base?.files.size && [...latest.files.keys()].every((key) => base.files.has(key));
  if (job.mode === "overwrite" && !hasSameFiles)
    throw conflict(log.root, "have changed the rows that this overwrite would replace");
  if (isDeepStrictEqual(latest.metadata, base?.metadata))
    return { ...write, base: latest, metadata: metadata === base?.metadata ? latest.metadata : metadata };
  const columnsOf = (one: Metadata): unknown => [fieldsOf(one), one.partitionColumns];
  if (job.mode === "append" && isDeepStrictEqual(columnsOf(latest.metadata), columnsOf(metadata)))
    return { ...write, base: latest, metadata: latest.metadata };
  throw conflict(log.root, "have changed the columns or the properties of the table");
}

function actionsOf(
  { job, base, metadata, schema }: PlannedWrite,
  files: readonly WrittenTableFile[],
): readonly Action[] {
  const now = Date.now();
  const { mode, stream } = job;
  const protocol = protocolFor(metadata, base?.protocol);
  const modeName = `${mode.charAt(0).toUpperCase()}${mode.slice(1)}`;
  const commitInfo = {
    timestamp: now,
    operation: stream === undefined ? "WRITE" : "STREAMING UPDATE",
    operationParameters: { mode: modeName, partitionBy: JSON.stringify(metadata.partitionColumns) },
    readVersion: base?.version,
    isBlindAppend: mode === "append",
    engineInfo: "Tutti",
    txnId: job.id,
  };
  const removed = mode === "overwrite" ? [...(base?.files.values() ?? [])] : [];
  const added = files.map((file): AddFile => ({
    path: file.path.split("/").map(encodeURIComponent).join("/").replaceAll("%3D", "="),
    partitionValues: partitionValuesOf(file, schema),
    size: file.bytes,
    modificationTime: now,
    dataChange: true,
    stats: statisticsJson(file, schema),
  }));
  return [
    { commitInfo },
    ...(protocol === undefined ? [] : [{ protocol }]),
    ...(metadata === base?.metadata ? [] : [{ metaData: metadata }]),
    ...(stream === undefined ? [] : [{ txn: { appId: stream.queryId, version: stream.batch, lastUpdated: now } }]),
    ...removed.map(({ path, partitionValues, size, deletionVector }) => ({
      remove: {
        path,
        deletionTimestamp: now,
        dataChange: true,
        extendedFileMetadata: true,
        partitionValues,
        size,
        ...(deletionVector && { deletionVector }),
      },
    })),
    ...added.map((add) => ({ add })),
  ];
}

/** A timestamp gets its zone, because Spark would read it in the zone of its session. */
function partitionValuesOf({ constants }: WrittenTableFile, schema: Schema): AddFile["partitionValues"] {
  const zoned = schema.flatMap(({ name, type }): (readonly [string, string])[] => {
    const text = constants[name];
    return type.kind === "timestamp" && typeof text === "string" ? [[name, `${text.replace(" ", "T")}Z`]] : [];
  });
  return { ...constants, ...Object.fromEntries(zoned) };
}

/** Delta's defaults for `delta.checkpointInterval` and `delta.deletedFileRetentionDuration`. */
const defaultCheckpointInterval = 10;
const defaultRetentionMs = 7 * 24 * 60 * 60 * 1000;

/** The commit has succeeded, so a failure here is only a warning. */
async function checkpointIfDue({ log, metadata }: PlannedWrite, version: number): Promise<void> {
  const { configuration = {} } = metadata;
  const interval = Number(configuration["delta.checkpointInterval"] ?? defaultCheckpointInterval);
  if (version === 0 || version % interval !== 0) return;
  try {
    const snapshot = await log.snapshot({ version, signal: undefined });
    // Such a table must have checkpoints of the second kind.
    if (snapshot === undefined || snapshot.protocol.readerFeatures?.includes("v2Checkpoint") === true) return;
    const oldestMs = "delta.deletedFileRetentionDuration" in configuration ? 0 : Date.now() - defaultRetentionMs;
    const tombstones = [...snapshot.tombstones.values()].filter(
      ({ deletionTimestamp = 0 }) => deletionTimestamp >= oldestMs,
    );
    await writeCheckpoint(log.root, version, [
      { protocol: snapshot.protocol },
      { metaData: { configuration: {}, ...snapshot.metadata } },
      ...Array.from(snapshot.transactions.values(), (txn) => ({ txn })),
      ...[...snapshot.domains.values()].flatMap((domainMetadata) =>
        domainMetadata.removed ? [] : [{ domainMetadata }],
      ),
      ...Array.from(snapshot.files.values(), (add) => ({ add })),
      ...tombstones.map((remove) => ({ remove })),
    ]);
  } catch (thrown) {
    warnOnce(`${log.root}: a checkpoint was not written, so readers must read more commits: ${messageOf(thrown)}`);
  }
}
