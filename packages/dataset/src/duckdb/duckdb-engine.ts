import { DatasetError } from "../base/dataset-error.ts";
import type { ExplainDetail, FrameEngine, QueryRun, SaveTarget, StagedRows } from "../frame/session/frame-engine.ts";
import type { ColumnBatch } from "../plan/column-batch.ts";
import { throwIfAborted } from "../base/aborted.ts";
import { deadlineOf } from "../frame/session/query-signal.ts";
import { checkDistinct } from "../plan/column-names.ts";
import type { Schema } from "../plan/data-type.ts";
import type { ScanNode } from "../plan/plan-node.ts";
import type { ResolvedPlan, TextPlan } from "../plan/resolved-plan.ts";
import { isBlocking, rowsMaxOf } from "../plan/row-bound.ts";
import { walkPlan } from "../plan/walk-plan.ts";
import { checkWhole, endsAtLimit } from "./scan/compressed-scans.ts";
import { compilePlan, compileSqlText, type LeafCompiler } from "./sql/compile-plan.ts";
import { connectEngine, lendRows, sqlName, sqlText } from "./connection/duckdb.ts";
import type { EngineConnection } from "./connection/engine-connection.ts";
import { fromEngine } from "./connection/engine-error.ts";
import type { FrameEngineOptions } from "./stages/engine-options.ts";
import { fromEngineType } from "./values/engine-type.ts";
import { fileFormOf } from "./write/file-form.ts";
import { followProgress } from "./connection/follow-progress.ts";
import { scanSql } from "./scan/scan.ts";
import type { FoundScan } from "./scan/scan-format.ts";
import { createTextCopies } from "./scan/text-copies.ts";
import type { Compile, CompileOptions, EngineHost } from "./stages/engine-host.ts";
import { createScanFinder } from "./scan/scan-finder.ts";
import { isRemote } from "../files/location.ts";
import { startOfScan } from "./scan/scan-start.ts";
import { locateError } from "./scan/locate-error.ts";
import { createPartitionedRuns } from "./stages/partitioned-runs.ts";
import { splitFrame } from "./stages/split-frame.ts";
import { explainStages } from "../plan/physical/explain-stages.ts";
import { batchesOf, openQuery } from "./connection/read-chunks.ts";
import { writeDirectory } from "../files/output-directory.ts";
import { writeFile } from "../files/output-file.ts";
import { createRemoteCopies } from "../files/remote-copies.ts";
import { attemptName } from "../files/attempt-name.ts";
import { copyTo, filesOfQuery, type CopiedFile, type CopyTarget, type WrittenFiles } from "./write/copy-files.ts";
import { stableParts } from "./connection/stable-dialect.ts";
import { createFileRelease } from "./scan/file-release.ts";
import { flowOfText } from "./connection/text-flow.ts";
import { checkSqlText } from "./connection/sql-text.ts";
import { jsFunctionIds, registerJsFunctions } from "./connection/js-plan-functions.ts";
import { withRoom } from "./sql/with-room.ts";
import { openSource, sourceOfScan } from "../frame/tables/source-scan.ts";
import { openTables, parallelismOf, plannedTableOf, type TableQuery } from "./tables/open-tables.ts";
import { removeStagedFiles } from "./tables/stage-files.ts";
import { stageRows, stagingOf, type Staging } from "./tables/stage-rows.ts";

/** Runs the frames of one context on DuckDB. */
export function createFrameEngine({
  timeZone,
  sqlReadsFiles,
  memoryBytesMax,
  spillDirectory,
  partitioned,
}: FrameEngineOptions): FrameEngine {
  const copies = createTextCopies();
  const remoteCopies = createRemoteCopies();
  const scans = createScanFinder({ copies, remoteCopies });
  const find: EngineHost["find"] = async (scan, connection) =>
    plannedTableOf(scan)?.found ?? (await scans.find(scan, connection));
  const { track, releaseFiles } = createFileRelease(scans, { copies, remoteCopies });

  let isBounded = memoryBytesMax === undefined && spillDirectory === undefined;

  const connect = async (): Promise<EngineConnection> => {
    const connection = track(await connectEngine(timeZone));
    if (isBounded) return connection;
    isBounded = true;
    if (memoryBytesMax !== undefined)
      await connection.run(`SET GLOBAL memory_limit = '${Math.floor(memoryBytesMax / 1024)}KiB'`);
    if (spillDirectory !== undefined) await connection.run(`SET GLOBAL temp_directory = ${sqlText(spillDirectory)}`);
    return connection;
  };

  const withConnection = async <T>(use: (connection: EngineConnection) => Promise<T>): Promise<T> => {
    const connection = await connect();
    try {
      return await use(connection);
    } catch (thrown) {
      throw fromEngine(thrown);
    } finally {
      connection.close();
    }
  };

  const leavesOf = async (
    plan: ResolvedPlan,
    connection: EngineConnection,
    run?: CompileOptions["run"],
  ): Promise<LeafCompiler> => {
    const found = new Map<ScanNode, FoundScan>();
    const loaded = new Map<ScanNode, string | undefined>();
    for (const [scan, columns] of columnsOfScans(plan)) {
      if (run !== undefined) loaded.set(scan, await plannedTableOf(scan)?.rows?.load(run));
      const one = await find(scan, connection);
      if (run !== undefined) await one.fetch?.([...columns], { ...run, engine: connection });
      found.set(scan, one);
    }
    return {
      leaf: (leaf) => {
        if (leaf.kind === "scan") {
          const scan = found.get(leaf.scan);
          if (scan === undefined) throw new DatasetError("invalid-plan", "the files of a scan were not resolved");
          return loaded.get(leaf.scan) ?? scanSql(leaf.scan, scan, { fields: leaf.schema });
        }
        if (leaf.kind === "input") return `SELECT * FROM "${leaf.name}"`;
        if (leaf.kind === "kept") return `SELECT * FROM "${leaf.attachment}"`;
        const indexes = leaf.columns;
        const names = indexes.map((index, position) => `c${index} AS c${position}`);
        return `SELECT ${names.join(", ")} FROM tutti_local('${leaf.attachment.id}', '${indexes.join(",")}')`;
      },
    };
  };

  const compile: Compile = async (plan, connection, { isWide = false, run } = {}) => {
    await registerJsFunctions(plan);
    return compilePlan(plan, { ...(await leavesOf(plan, connection, run)), isWide });
  };

  const access: Access = { connect, compile };
  const execute = <T>(
    plan: ResolvedPlan,
    use: (query: string, connection: EngineConnection) => Promise<T>,
    options: QueryRun,
  ): Promise<T> => executeWith(plan, use, { run: options, access });
  const host: EngineHost = {
    timeZone,
    withConnection,
    find,
    compile,
    execute,
    stream: async function* (query, schema, options) {
      yield* streamRows(() => Promise.resolve(query), schema, {
        run: options,
        connection: await connect(),
        isShort: false,
      });
    },
  };
  const cutting = partitioned === undefined ? undefined : createPartitionedRuns(partitioned, host);
  /** Checks compressed files before a result counts as complete, because the engine reads truncated ones without an error. */
  const checkFiles = async (plan: ResolvedPlan, run: QueryRun): Promise<void> => {
    const scans = scansIn(plan).filter((scan) => scan.format !== "parquet");
    if (scans.length === 0) return;
    await withConnection(async (connection) => {
      for (const scan of scans) await checkWhole(await find(scan, connection), { ...run, engine: connection });
    });
  };
  /** Adds the file and the line to errors of a read. */
  const located = (plan: ResolvedPlan, thrown: unknown): Promise<unknown> =>
    withConnection((connection) => locateError(thrown, { scans: scansIn(plan), find, connection }));
  /** Runs again if the engine can read a file after all, in a copy or with larger buffers. */
  const reading = async <T>(plan: ResolvedPlan, work: () => Promise<T>): Promise<T> => {
    try {
      return await work();
    } catch (thrown) {
      if (!copies.learnFrom(thrown)) throw await located(plan, thrown);
      scans.clear();
      return await reading(plan, work);
    }
  };
  const run = async function* (plan: ResolvedPlan, options: QueryRun): AsyncGenerator<ColumnBatch> {
    let rowCount = 0;
    try {
      const physical = await cutting?.cut(plan, options);
      const batches =
        cutting === undefined || physical === undefined
          ? runPlan(plan, options, access)
          : cutting.run(physical, options);
      for await (const batch of batches) {
        rowCount += batch.rowCount;
        yield batch;
      }
    } catch (thrown) {
      if (!copies.learnFrom(thrown) || rowCount > 0) throw await located(plan, thrown);
      scans.clear();
      yield* run(plan, options);
      return;
    }
    if (rowCount < rowsMaxOf(plan) || !endsAtLimit(plan)) await checkFiles(plan, options);
  };
  /** Writes a result with a single task. */
  const copyWhole = async (plan: ResolvedPlan, target: CopyTarget, options: QueryRun): Promise<CopiedFile> => {
    await checkFiles(plan, options);
    const attempt = attemptName({ partition: 0, attempt: 0 });
    return await execute(
      plan,
      (query, one) => copyTo(query, { ...target, attempt, signal: options.signal }, one),
      options,
    );
  };
  const copy = async (plan: ResolvedPlan, target: CopyTarget, options: QueryRun): Promise<WrittenFiles> => {
    const physical = await cutting?.cut(plan, options, target.form.hasOneWriter);
    if (cutting === undefined || physical === undefined) {
      return filesOfQuery(await copyWhole(plan, target, options), target.form);
    }
    await checkFiles(plan, options);
    return await cutting.copy(physical, target, options);
  };
  const save = async (plan: ResolvedPlan, target: SaveTarget, options: QueryRun): Promise<number> => {
    if (target.options.singleFile === true) {
      return await writeFile(
        target.directory,
        target.mode,
        (directory) =>
          reading(plan, () => copyWhole(plan, { form: fileFormOf(plan.schema, target), directory }, options)),
        options.signal,
      );
    }
    const written = await writeDirectory(
      target.directory,
      target.mode,
      (directory) => reading(plan, () => copy(plan, { form: fileFormOf(plan.schema, target), directory }, options)),
      options.signal,
    );
    return written?.rowCount ?? 0;
  };
  const stage = async (plan: ResolvedPlan, staging: Staging, options: QueryRun): Promise<StagedRows> => {
    await checkFiles(plan, options);
    const physical = await cutting?.cut(plan, options);
    if (cutting !== undefined && physical !== undefined) return await cutting.stage(physical, staging, options);
    const { signal } = options;
    return await execute(
      plan,
      (query, connection) => stageRows(query, staging, { connection, partition: 0, signal }),
      options,
    );
  };
  const tableTools = { withConnection, remoteCopies, spillDirectory, ...parallelismOf(partitioned) };
  /** Fixes the files and the versions of tables that one query reads. */
  const open = async (whole: ResolvedPlan, { signal }: QueryRun): Promise<TableQuery> =>
    await openTables(await scans.pin(whole, signal), tableTools, signal);
  const withQuery = async <T>(
    whole: ResolvedPlan,
    options: QueryRun,
    use: (query: TableQuery) => Promise<T>,
  ): Promise<T> => {
    const query = await open(whole, options);
    try {
      return await use(query);
    } finally {
      await query.close();
    }
  };
  const explain = async (
    { plan, descriptions }: TableQuery,
    detail: ExplainDetail,
    options: QueryRun,
  ): Promise<string | undefined> => {
    switch (detail) {
      case "tables":
        return descriptions.join("\n") || undefined;
      case "stages": {
        const physical = await cutting?.cut(plan, options);
        return physical && explainStages(physical);
      }
      case "text":
        return await withConnection((connection) => compile(plan, connection));
      case "profile":
        return await execute(plan, profiled, options);
    }
  };
  return {
    async schemaOf(source, { local, signal, conditions = [] }) {
      const table = source.kind === "scan" ? sourceOfScan(source) : undefined;
      if (table !== undefined) {
        const { schema, close } = await openSource(table, signal);
        await close();
        return schema;
      }
      return await withConnection(async (connection) =>
        source.kind === "scan"
          ? await scans.schemaOf(source, { conditions, signal, engine: connection })
          : await describeSql((await scans.pin(source, signal)) as TextPlan, {
              connection,
              leavesOf,
              readsFiles: sqlReadsFiles,
              local,
            }),
      );
    },
    forgetFiles: scans.forgetListing,
    partsOf: (text) => withConnection((connection) => stableParts(text, connection)),
    flowOf: (text, streams) => withConnection((connection) => flowOfText(text, streams, connection)),
    async *run(whole, options) {
      throwIfAborted(options.signal);
      if (whole.kind === "local" && options.local.get(whole.attachment.id)?.rowCount === 0) return;
      const { plan, close } = await open(whole, options);
      try {
        yield* (await rowsFromStart(plan, options, host)) ?? run(plan, options);
      } finally {
        await close();
      }
    },
    keep: (whole, id, options) =>
      withQuery(whole, options, async ({ plan }) => {
        await checkFiles(plan, options);
        const sql = (query: string): string => `CREATE TABLE ${sqlName(id)} AS ${query}`;
        return await reading(plan, () => execute(plan, (query, connection) => connection.run(sql(query)), options));
      }),
    drop: (ids) =>
      withConnection(async (connection) => {
        await connection.run(ids.map((id) => `DROP TABLE IF EXISTS ${sqlName(id)}`).join(";"));
      }),
    save: (whole, target, options) => withQuery(whole, options, ({ plan }) => save(plan, target, options)),
    async stage(whole, target, options) {
      const staging = stagingOf(whole.schema, target);
      try {
        return await withQuery(whole, options, ({ plan }) => stage(plan, staging, options));
      } catch (thrown) {
        // Files that cannot be removed are no part of the table.
        if ("files" in staging) await removeStagedFiles(staging.files).catch(() => undefined);
        throw thrown;
      }
    },
    explain: async (whole, detail, options) =>
      detail === "tables" && scansIn(whole).every(({ source }) => source === undefined)
        ? undefined
        : await withQuery(whole, options, (query) => explain(query, detail, options)),
    releaseFiles,
    split: (whole, count, options) =>
      withQuery(whole, options, async ({ plan }) => {
        await checkFiles(plan, options);
        return await reading(plan, () => splitFrame(plan, { count, run: options, host }));
      }),
    close: async () => {
      await Promise.all([copies.close(), remoteCopies.close()]);
    },
  };
}

interface Access {
  readonly connect: () => Promise<EngineConnection>;
  readonly compile: Compile;
}

async function lendAll(run: Pick<QueryRun, "local">): Promise<() => void> {
  const takers = await Promise.all([...run.local].map(([id, rows]) => lendRows(id, rows)));
  return () => {
    for (const take of takers) take();
  };
}

/** Returns the result in batches, one for each chunk of the engine. Leaving the loop ends the query. */
async function* runPlan(plan: ResolvedPlan, run: QueryRun, { connect, compile }: Access): AsyncGenerator<ColumnBatch> {
  const connection = await connect();
  const query = (isWide: boolean): Promise<string> => compile(plan, connection, { isWide, run });
  const rowsMax = rowsMaxOf(plan, (id) => run.local.get(id)?.rowCount);
  const isShort = rowsMax < streamedRowsMin || (run.keepsAllRows === true && isBlocking(plan));
  yield* streamRows(query, plan.schema, { run, connection, isShort });
}

/** Answers a limit from the start of a large remote file. undefined: the query must read the whole files. */
async function rowsFromStart(
  plan: ResolvedPlan,
  run: QueryRun,
  host: EngineHost,
): Promise<readonly ColumnBatch[] | undefined> {
  const rowsMax = rowsMaxOf(plan);
  const [scan] = rowsMax < streamedRowsMin && endsAtLimit(plan) ? scansIn(plan) : [];
  // A JavaScript function would be called twice for the same rows.
  if (scan === undefined || scan.source !== undefined || jsFunctionIds(plan).size > 0) return undefined;
  if (scan.format === "parquet" || !scan.paths.some(isRemote)) return undefined;
  const found = await host.withConnection((connection) => host.find(scan, connection));
  const batches: ColumnBatch[] = [];
  try {
    const start = await startOfScan(scan, found, run);
    if (start === undefined) return undefined;
    const query = compilePlan(plan, { leaf: ({ schema }) => scanSql(scan, start, { fields: schema }) });
    for await (const batch of host.stream(query, plan.schema, run)) batches.push(batch);
  } catch {
    // The last row may be cut. The query on the whole files reports every other error again, with its line.
    throwIfAborted(run.signal);
    return undefined;
  }
  return batches.reduce((sum, { rowCount }) => sum + rowCount, 0) === rowsMax ? batches : undefined;
}

interface StreamParts {
  readonly run: QueryRun;
  /** Closed at the end of the stream. */
  readonly connection: EngineConnection;
  /** True if the result is computed at once. */
  readonly isShort: boolean;
}

/** Smaller results are not streamed, because the engine plans a stream twice, which takes milliseconds. */
const streamedRowsMin = 2048;

async function* streamRows(
  query: (isWide: boolean) => Promise<string>,
  schema: Schema,
  { run, connection, isShort }: StreamParts,
): AsyncGenerator<ColumnBatch> {
  const takeBack = await lendAll(run);
  const interrupt = (): void => connection.interrupt();
  run.signal?.addEventListener("abort", interrupt, { once: true });
  const stopTelling = await followProgress(connection, run.onProgress);
  try {
    throwIfAborted(run.signal);
    // Queries that group or sort overflow before their first rows, and run again. A later overflow is an error.
    const opened = await withRoom(async (isWide) => {
      const sql = await query(isWide);
      await setDeadline(sql, connection, run);
      return await openQuery(sql, schema, { connection, isShort });
    });
    yield* batchesOf(opened, run.signal);
  } catch (thrown) {
    throwIfAborted(run.signal);
    throw fromEngine(thrown);
  } finally {
    stopTelling();
    run.signal?.removeEventListener("abort", interrupt);
    takeBack();
    connection.close();
  }
}

/** Tells regular expressions in JavaScript when they must stop. */
async function setDeadline(sql: string, connection: EngineConnection, { signal }: QueryRun): Promise<void> {
  const deadline = sql.includes("tutti_deadline()") ? deadlineOf(signal) : undefined;
  if (deadline !== undefined) await connection.run(`SET VARIABLE tutti_deadline = ${Math.ceil(deadline)}`);
}

/** Runs a statement around the query, such as `COPY (query) TO …`. */
async function executeWith<T>(
  plan: ResolvedPlan,
  execute: (query: string, connection: EngineConnection) => Promise<T>,
  { run, access: { connect, compile } }: { readonly run: QueryRun; readonly access: Access },
): Promise<T> {
  const connection = await connect();
  const takeBack = await lendAll(run);
  const interrupt = (): void => connection.interrupt();
  run.signal?.addEventListener("abort", interrupt, { once: true });
  const stopTelling = await followProgress(connection, run.onProgress);
  try {
    throwIfAborted(run.signal);
    return await withRoom(async (isWide) => {
      const sql = await compile(plan, connection, { isWide, run });
      await setDeadline(sql, connection, run);
      return await execute(sql, connection);
    });
  } catch (thrown) {
    throwIfAborted(run.signal);
    throw fromEngine(thrown);
  } finally {
    stopTelling();
    run.signal?.removeEventListener("abort", interrupt);
    takeBack();
    connection.close();
  }
}

async function profiled(query: string, connection: EngineConnection): Promise<string> {
  const rows = await connection.rows(`EXPLAIN ANALYZE ${query}`);
  return rows.map((row) => row[1] as string).join("\n");
}

interface DescribeParts {
  readonly connection: EngineConnection;
  readonly leavesOf: (plan: ResolvedPlan, connection: EngineConnection) => Promise<LeafCompiler>;
  readonly readsFiles: boolean;
  readonly local: QueryRun["local"];
}

/** Returns the columns of an SQL text around frames. Refuses a text that reads anything but those frames. */
async function describeSql(
  plan: TextPlan,
  { connection, leavesOf, readsFiles, local }: DescribeParts,
): Promise<Schema> {
  const takeBack = await lendAll({ local });
  try {
    await checkSqlText(plan, { connection, readsFiles });
    const columns = await connection.columns(compileSqlText(plan, await leavesOf(plan, connection)));
    const schema = columns.map(({ name, type }) => ({ name, type: fromEngineType(type), nullable: true }));
    checkDistinct(schema.map(({ name }) => name));
    return schema;
  } finally {
    takeBack();
  }
}

function scansIn(plan: ResolvedPlan): readonly ScanNode[] {
  return [...columnsOfScans(plan).keys()];
}

/** Returns the scans of a plan with the columns that it reads. */
function columnsOfScans(plan: ResolvedPlan): ReadonlyMap<ScanNode, ReadonlySet<string>> {
  const scans = new Map<ScanNode, Set<string>>();
  walkPlan(plan, (node) => {
    if (node.kind !== "scan") return;
    const columns = scans.get(node.scan) ?? new Set();
    for (const { name } of node.schema) columns.add(name);
    scans.set(node.scan, columns);
  });
  return scans;
}
