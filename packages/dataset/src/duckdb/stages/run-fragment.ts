import { hostname } from "node:os";
import path from "node:path";
import { version } from "@duckdb/node-api";
import type { TaskContext, TaskOutput } from "@tutti/runtime";
import { DatasetError } from "../../base/dataset-error.ts";
import { QueryScope } from "../../base/queries/query-scope.ts";
import { connectEngine, useConnection } from "../connection/engine-instance.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { fromEngine } from "../connection/engine-error.ts";
import { TaskProfile } from "../profile/task-profile.ts";
import { openFragmentDirectory } from "../../files/fragment-directory.ts";
import { locate } from "../../files/location.ts";
import { attemptName } from "../../files/attempt-name.ts";
import { watchTask } from "../../base/queries/watch-task.ts";
import { copyTo } from "../write/copy-files.ts";
import { queriesOf, type DeferredSlice } from "./deferred-slice.ts";
import type { FragmentBranch, FragmentOutput, FragmentProgram, LeafPart } from "./fragment.ts";
import { partitionFiles } from "../stored/partition-files.ts";
import { storedRowsSql } from "../stored/stored-rows-sql.ts";
import type { EngineHost } from "./engine-host.ts";
import { exchangeFormat } from "./parquet-pieces.ts";
import { createPieceOutput } from "./piece-output.ts";
import { openRemotePart } from "./remote-part.ts";
import { createSplitStore, type SplitStore } from "../tables/split-store.ts";
import { stageRows } from "../tables/stage-rows.ts";
import { receiveCode } from "../tables/store-code.ts";
import { Attempt } from "../run/attempt.ts";
import { guessesOf, runAttempts } from "../run/run-attempts.ts";

/**
 * Runs a task of SQL on the engine of this thread. Its inputs become views, and its result becomes blocks of Parquet,
 * one for each slice.
 */
export async function runSqlFragment(context: TaskContext): Promise<TaskOutput> {
  const program = context.args as FragmentProgram;
  const { partition } = context;
  const branch = program.branches.find(
    ({ first, partitionCount }) => partition >= first && partition < first + partitionCount,
  );
  if (branch === undefined)
    throw new DatasetError("invalid-plan", `stage ${context.stageName} has no task ${partition}`);
  checkVersion(program.engineVersion);
  const directory = await openFragmentDirectory(program.spillDirectory);
  const ended = new AbortController();
  const connection = await connectEngine({ ...program, scope: QueryScope.root(ended.signal) });
  const withConnection: EngineHost["withConnection"] = (use, scope) =>
    useConnection(connectEngine({ ...program, scope }), use);
  const { table } = branch;
  const splits =
    table && createSplitStore(receiveCode(table.reader, context.closures), table.columns, { withConnection });
  const stopWatching = watchTask(context, () => ended.abort());
  const profile = new TaskProfile(context, branch.profile);
  const { profiler } = profile;
  try {
    for (const [index, signature] of program.functions.entries())
      connection.loans.lendFunction({
        signature,
        profiler,
        fn: context.closures[index] as (...args: unknown[]) => unknown,
      });
    const task: FragmentTask = {
      context,
      connection,
      directory: directory.path,
      signal: ended.signal,
      splits,
      output: program.output,
    };
    const readsFiles = await openInputs(branch, task);
    const chosen = await chooseQuery(branch, connection);
    await profile.start({ connection, directory: directory.path, readsFiles });
    return { ...(await runQuery(chosen, branch, task)), notes: profile.notes() };
  } catch (thrown) {
    // If the job has ended, the task ends with that reason instead of the error of the interrupted query.
    await context.checkpoint();
    throw fromEngine(thrown);
  } finally {
    stopWatching();
    await connection.close();
    await splits?.close();
    await directory.remove();
  }
}

async function runQuery(chosen: Queries, branch: FragmentBranch, task: FragmentTask): Promise<TaskOutput> {
  const { context, output, signal } = task;
  const isReduced = branch.unreduced !== undefined && chosen === branch;
  // Copies of remote files end with the task.
  const isHere = (context.partitionArgs as LeafPart | undefined)?.remote === undefined;
  if (branch.mayDefer && isHere && !isReduced && chosen.query === chosen.wideQuery)
    return await deferSlices(chosen.query, branch, task);
  const isRepeatable = output.kind !== "table" || "files" in output.staging;
  const callsFunctions = (context.args as FragmentProgram).functions.length > 0;
  return await runAttempts({ first: new Attempt(guessesOf({ isRepeatable, callsFunctions })), signal }, (attempt) =>
    writeOutput(
      chosen.query !== chosen.wideQuery && attempt.guess("narrowDecimals") ? chosen.query : chosen.wideQuery,
      task,
    ),
  );
}

/**
 * Refuses another version of the engine, because it may hash differently. Equal keys would then be in different slices.
 */
function checkVersion(wanted: string): void {
  const own = version();
  if (own === wanted) return;
  throw new DatasetError(
    "invalid-plan",
    `the driver runs DuckDB ${wanted}, but this worker runs ${own}; install the same version of @tutti/dataset`,
  );
}

type Queries = Pick<FragmentBranch, "query" | "wideQuery">;

interface FragmentInputs {
  readonly context: TaskContext;
  readonly connection: EngineConnection;
  readonly directory: string;
  /** Aborted when the job has ended. */
  readonly signal: AbortSignal;
  /** undefined: the task reads no split of a table. */
  readonly splits: SplitStore | undefined;
}

interface FragmentTask extends FragmentInputs {
  readonly output: FragmentOutput;
}

/** Number of rows that are probed before a partial aggregation, and to estimate the sizes of slices. */
const probeRows = 20_000;
/**
 * With a larger share of distinct keys among the probed rows, partial aggregation does not pay off. This share is
 * expected if about a million keys are spread evenly, and tasks usually have more rows.
 */
const distinctShareMax = 0.99;

/**
 * Probes the first keys to see if partial aggregation pays off. Each attempt probes the same rows, so that all choose
 * the same query.
 */
async function chooseQuery(branch: FragmentBranch, connection: EngineConnection): Promise<Queries> {
  const { unreduced } = branch;
  if (unreduced === undefined) return branch;
  const first = `SELECT * FROM (${unreduced.keys}) LIMIT ${probeRows}`;
  const groups = `SELECT *, count(*) AS tutti_rows FROM (${first}) GROUP BY ALL`;
  const result = await connection.rows(`SELECT sum(tutti_rows), count(*) FROM (${groups})`);
  const [[rows = 0, keys = 0] = []] = result.map((row) => row.map(Number));
  return rows === probeRows && keys > rows * distinctShareMax ? unreduced : branch;
}

/**
 * Creates a view for each name that the query reads. Returns false if all of them have only rows that were sent to the
 * task.
 */
async function openInputs(
  branch: FragmentBranch,
  { context, connection, directory, signal, splits }: FragmentInputs,
): Promise<boolean> {
  const views: [name: string, query: string][] = [];
  const { query, remote, split } = (context.partitionArgs ?? {}) as LeafPart;
  let readsFiles = query !== undefined;
  if (branch.leafName !== undefined && splits !== undefined) {
    if (split !== undefined) await splits.load(split.part, { scope: connection.scope });
    views.push([branch.leafName, splits.query()]);
  }
  if (branch.leafName !== undefined && query !== undefined) {
    const here = remote === undefined ? query : await openRemotePart(query, remote, { directory, signal });
    views.push([branch.leafName, here]);
  }
  for (const { name, input, empty, columns, stored } of branch.reads) {
    const blocks = context.inputs[input] ?? [];
    if (stored !== undefined) {
      views.push([name, storedRowsSql(stored, await partitionFiles(blocks, { directory, scope: connection.scope }))]);
      continue;
    }
    const queries = await queriesOf(blocks, { directory, name });
    readsFiles ||= queries.some((text) => !text.includes(path.basename(directory)));
    const restored = columns === undefined ? queries : queries.map((text) => `SELECT ${columns} FROM (${text})`);
    views.push([name, queries.length === 0 ? empty : restored.join(" UNION ALL ")]);
  }
  for (const [name, text] of views) await connection.run(`CREATE OR REPLACE TEMP VIEW "${name}" AS ${text}`);
  return readsFiles;
}

async function writeOutput(query: string, task: FragmentTask): Promise<TaskOutput> {
  const { output, connection } = task;
  switch (output.kind) {
    case "files":
      return await copyAside(query, output, task);
    case "table": {
      const { context, signal } = task;
      const sent = output.staging;
      const staging = "files" in sent ? sent : { ...sent, writer: receiveCode(sent.writer, context.closures) };
      const staged = await stageRows(query, staging, { connection, partition: context.partition, signal });
      return { slices: [[staged]], rowCount: staged.rowCount };
    }
    case "gather":
      return await writeWhole(`SELECT ${output.columns} FROM (${query})`, task);
    case "sample":
      return await writeWhole(sampleSql(query, output.key), task);
    case "slices":
      return await writePartitions(slicedSql(query, output.columns, output.slice), output.sliceCount, task);
    case "range": {
      await connection.run(`SET VARIABLE tutti_bounds = (${boundsSql(output.bounds, output.sliceCount)})`);
      const slice = `len(list_filter(getvariable('tutti_bounds'), lambda bound: bound <= ${output.key}))`;
      return await writePartitions(slicedSql(query, output.columns, slice), output.sliceCount, task);
    }
  }
}

/** Returns the query of each slice instead of its rows. The sizes are estimated from the first rows. */
async function deferSlices(query: string, branch: FragmentBranch, task: FragmentTask): Promise<TaskOutput> {
  const { connection, output, context } = task;
  const { leafName = "" } = branch;
  const { query: leaf = "" } = context.partitionArgs as LeafPart;
  if (output.kind !== "slices") throw new DatasetError("invalid-plan", "only slices can be read again");
  const sliced = slicedSql(query, output.columns, output.slice);
  const [[total = 0] = []] = await connection.rows(`SELECT count(*) FROM "${leafName}"`);
  const rowCount = Number(total);
  const found = await connection.rows(
    `SELECT tutti_slice::INTEGER, count(*) FROM (SELECT tutti_slice FROM (${sliced}) LIMIT ${probeRows}) GROUP BY ALL`,
  );
  const probed = new Map(found.map(([slice, rows]) => [Number(slice), Number(rows)]));
  const every = Array.from({ length: output.sliceCount }, (_, slice) => slice);
  const source = `WITH "${leafName}" AS NOT MATERIALIZED (${leaf}) SELECT * EXCLUDE (tutti_slice) FROM (${sliced})`;
  return {
    slices: every.map((slice): DeferredSlice[] => [[`(${source} WHERE tutti_slice = ${slice})`]]),
    rowCount,
    sliceRows: every.map((slice) =>
      Math.round(((probed.get(slice) ?? 0) * rowCount) / Math.max(1, Math.min(rowCount, probeRows))),
    ),
  };
}

/** Writes files under the attempt's own name. The driver knows which attempts succeeded, and commits those. */
async function copyAside(
  query: string,
  target: Extract<FragmentOutput, { kind: "files" }>,
  { context, connection, signal }: FragmentTask,
): Promise<TaskOutput> {
  const { files, path: directory } = locate(target.directory);
  if ((await files.look(directory)) === undefined) {
    const what = `the output directory ${directory} does not exist on ${hostname()}; workers write the output files, so they must share this directory with the driver`;
    throw new DatasetError("not-found", what);
  }
  const copied = await copyTo(query, { ...target, attempt: attemptName(context), signal }, connection);
  return { slices: [[copied]], rowCount: copied[1] };
}

/**
 * Adds the slice of each row. It is computed from the columns after their cast, so that equal keys have equal hashes.
 */
function slicedSql(query: string, columns: string, slice: string): string {
  return `SELECT *, ${slice} AS tutti_slice FROM (SELECT ${columns} FROM (${query}))`;
}

/** Writes the rows of each slice in one pass. `query` has their slice in `tutti_slice`. */
async function writePartitions(query: string, sliceCount: number, task: FragmentTask): Promise<TaskOutput> {
  const target = path.join(task.directory, "slices");
  const format = `${exchangeFormat}, PARTITION_BY (tutti_slice), OVERWRITE true, RETURN_STATS true`;
  const { parquetColumns } = task.context.args as FragmentProgram;
  const sliced = parquetColumns === undefined ? query : `SELECT ${parquetColumns}, tutti_slice FROM (${query})`;
  const files = await task.connection.copy(sliced, target, format);
  const output = createPieceOutput(sliceCount, task.context);
  for (const [name, rows] of files) {
    const slice = Number(/^tutti_slice=(\d+)$/.exec(path.basename(path.dirname(String(name))))?.[1]);
    await output.add(slice, String(name), Number(rows));
  }
  return output.finish();
}

/** Writes the rows of a query as the only slice. */
async function writeWhole(query: string, { context, connection, directory }: FragmentTask): Promise<TaskOutput> {
  const file = path.join(directory, "output.parquet");
  const rowCount = Number((await connection.copy(query, file, exchangeFormat))[0]?.[0]);
  const output = createPieceOutput(1, context);
  if (rowCount > 0) await output.add(0, file, rowCount);
  return output.finish();
}

/** Maximum number of sampled keys for each task. Enough to cut hundreds of slices evenly. */
const sampleRowsMax = 1000;

/** Samples keys at even distances, so that another attempt samples the same ones. */
function sampleSql(query: string, key: string): string {
  const numbered = `SELECT ${key} AS c0, row_number() OVER () AS n, count(*) OVER () AS total FROM (${query})`;
  return `SELECT c0 FROM (${numbered}) WHERE total <= ${sampleRowsMax} OR (n * ${sampleRowsMax}) // total > ((n - 1) * ${sampleRowsMax}) // total`;
}

/** Chooses the keys that cut the sample into parts of equal size. */
function boundsSql(name: string, sliceCount: number): string {
  const sorted = `SELECT list(c0 ORDER BY c0) AS keys FROM "${name}"`;
  const cuts = `range(1, ${sliceCount})`;
  return `SELECT coalesce(list_transform(${cuts}, lambda cut: keys[cut * len(keys) // ${sliceCount} + 1]), []) FROM (${sorted})`;
}
