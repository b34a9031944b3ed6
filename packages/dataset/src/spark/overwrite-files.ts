// Spark empties a directory before it runs the query that overwrites it. These writes compute all rows first.
import { randomUUID } from "node:crypto";
import path from "node:path";
import { unescape } from "node:querystring";
import { DatasetError } from "../base/dataset-error.ts";
import type { QueryScope } from "../base/query-scope.ts";
import { retryLostOutputs } from "../base/retry-lost-outputs.ts";
import { cleanUp } from "../files/publish/clean-up.ts";
import { transferOptionsOf, type QueryRun, type SaveTarget } from "../frame/session/frame-engine.ts";
import type { ResolvedPlan } from "../plan/resolved-plan.ts";
import { filesOf } from "./javascript/cluster-files.ts";
import type { JarClient } from "./javascript/jar-client.ts";
import { withNames, type RelationInit } from "./relation.ts";
import { rootOf } from "./run-operation.ts";
import { checkpointRelation, createCheckpoint, removeCheckpoint, writeRows } from "./run-relation.ts";
import { settingOf } from "./settings.ts";
import type { SparkHost, SparkQueries, SparkQuery } from "./spark-queries.ts";
import { fileWrite } from "./write-operation.ts";

interface Overwrite extends SparkHost {
  readonly queries: SparkQueries;
  readonly plan: ResolvedPlan;
  readonly target: SaveTarget;
  readonly run: QueryRun;
}

/** Returns the number of rows. undefined: nothing was done, because Spark's own write risks no old row. */
export async function overwriteFiles(overwrite: Overwrite): Promise<number | undefined> {
  const {
    session,
    executor: { jar },
    queries,
    plan,
    target,
    run,
  } = overwrite;
  const { signal } = run.scope;
  const { directory, options, partitionBy } = target;
  const isDynamic =
    partitionBy.length > 0 &&
    (
      options.partitionOverwriteMode ?? (await settingOf(session, "spark.sql.sources.partitionOverwriteMode", signal))
    )?.toLowerCase() === "dynamic";
  if (!(await jar.isAllowed(signal)))
    return isDynamic
      ? undefined
      : await retryLostOutputs(() => queries.use(plan, run, (query) => overwriteWithoutJar(query, overwrite)));
  return await replaceFiles(jar, { directory, depth: isDynamic ? partitionBy.length : 0, scope: run.scope }, (staged) =>
    queries.use(plan, run, (query) =>
      write(withNames(query, plan), { directory: staged, mode: "errorIfExists" }, overwrite),
    ),
  );
}

interface Replacement {
  readonly directory: string;
  /** The levels of partitions, of which only the written ones are replaced. 0: all files are. */
  readonly depth: number;
  readonly scope: QueryScope;
}

/** Lets `stage` write a new directory, and swaps its files in. undefined: nothing was done, because the target does not exist. */
export async function replaceFiles<T>(
  jar: JarClient,
  { directory, depth, scope: { signal, changes } }: Replacement,
  stage: (directory: string) => Promise<T>,
): Promise<T | undefined> {
  const found = await filesOf(jar.fileRequest, "", signal).look(directory);
  if (found === undefined) return undefined;
  // Rights may be limited to the target, so the rows are staged inside it.
  const staging = stagingIn(found.kind === "file" ? path.posix.dirname(directory) : directory);
  const discard = (): Promise<void> =>
    cleanUp(filesOf(jar.fileRequest, "", AbortSignal.timeout(cleanUpMsMax)).remove(staging));
  let [from, attemptCount] = ["", 0];
  let result: T;
  try {
    result = await retryLostOutputs(() => stage((from = `${staging}/rows-${(attemptCount += 1)}`)));
    changes.begin();
  } catch (thrown) {
    await discard();
    throw thrown;
  }
  try {
    // One request without a signal, so that Spark finishes the swap even if this program ends.
    const request = { kind: "file", operation: "swap", name: directory, from, depth };
    const { json } = await jar.request<{ readonly error?: string; readonly message?: string }>(request, {});
    if (json.error !== undefined) throw new DatasetError("write-failed", json.message ?? json.error);
  } catch (thrown) {
    throw cutShort(
      directory,
      thrown,
      `the new rows are in ${from}, except for the files that were already moved to ${directory}; if none was moved, old files may remain there`,
    );
  }
  await discard();
  return result;
}

const cleanUpMsMax = 60_000;

/** Readers skip this name, and Swap.java knows its form. */
function stagingIn(directory: string): string {
  return `${directory.replace(/\/+$/, "")}/_tutti-${Date.now()}-${randomUUID()}`;
}

function write(rows: RelationInit, place: Partial<SaveTarget>, { session, target, run }: Overwrite): Promise<number> {
  return writeRows(session, rows, {
    ...transferOptionsOf(run),
    make: (input) => fileWrite(input, { ...target, ...place }),
  });
}

function cutShort(directory: string, cause: unknown, where: string): DatasetError {
  const { code, plainMessage } = DatasetError.from(cause);
  return new DatasetError(code, `the overwrite of ${directory} was cut short (${plainMessage}); ${where}`, { cause });
}

/** Only the jar can rename. Without it, the rows wait on the executors, or in files beside the target if they may come from it. */
async function overwriteWithoutJar(query: SparkQuery, overwrite: Overwrite): Promise<number> {
  const {
    session,
    plan,
    target: { directory },
    run,
  } = overwrite;
  const publish = (relation: RelationInit, where: string): Promise<number> => {
    run.scope.changes.begin();
    return write(withNames({ ...query, relation }, plan), {}, overwrite).catch((thrown: unknown) =>
      Promise.reject(cutShort(directory, thrown, where)),
    );
  };
  const inputs = await session.analyze(
    { case: "inputFiles", value: { plan: rootOf(query.relation) } },
    run.scope.signal,
  );
  const mayReadTarget =
    query.caches.length > 0 ||
    inputs.case !== "inputFiles" ||
    inputs.value.files.some((file) => `${unescape(file)}/`.includes(`/${path.posix.basename(directory)}/`));
  if (!mayReadTarget) {
    const id = await createCheckpoint(session, query.relation, transferOptionsOf(run));
    try {
      return await publish(checkpointRelation(id), "the rows are only in its inputs, so run it again");
    } finally {
      await cleanUp(removeCheckpoint(session, id));
    }
  }
  const copy = {
    directory: `${stagingIn(path.posix.dirname(directory))}/rows`,
    format: "parquet",
    options: {},
    partitionBy: [],
    layout: undefined,
  } as const;
  await write(withNames(query, plan), copy, overwrite);
  const value = { format: copy.format, paths: [copy.directory] };
  const rowCount = await publish(
    { relType: { case: "read", value: { readType: { case: "dataSource", value } } } },
    `the new rows are in the Parquet files of ${copy.directory}`,
  );
  await cleanUp(write({ relType: { case: "range", value: { end: 0n, step: 1n } } }, copy, overwrite));
  return rowCount;
}
