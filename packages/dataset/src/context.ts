import {
  createExecutor,
  createInProcessExecutor,
  type Broadcast,
  type EventSource,
  type Executor,
  type JobEvents,
  type MonitorOptions,
  type StateOptions,
  type WebAddress,
} from "@tutti/runtime";
import { openMonitor } from "@tutti/runtime/internal";
import { kinds } from "@tutti/stdx";
import { contextClosed } from "./base/aborted.ts";
import { checkArguments } from "./base/call-checks.ts";
import { ContextWarnings } from "./base/warnings/context-warnings.ts";
import { DatasetError, invalidArgument } from "./base/dataset-error.ts";
import { keepingCallSite } from "./base/queries/job-label.ts";
import type { Logger } from "./base/warnings/logger.ts";
import { optionChecker, type OptionChecker } from "./base/option-checker.ts";
import { shorten } from "./base/shorten.ts";
import type { WarningCode } from "./base/warnings/warning-code.ts";
import { assembleContext } from "./context-handle.ts";
import { openEmbeddedEngine, sharePinnedSlots } from "./embedded-engine.ts";
import { engineSettings, type PartitionedPlans } from "./engine-settings.ts";
import { absoluteName } from "./files/directory-tree.ts";
import { checkConventions } from "./frame/session/create-frame-source.ts";
import type { SqlDialect } from "./frame/session/frame-host.ts";
import type { FrameSource } from "./frame/session/frame-source.ts";
import { checkSetting, settingsOf, warehouseKey } from "./frame/sql/session/settings.ts";
import type { SqlAccess } from "./frame/sql/session/sql-session.ts";
import type { AnyTableSource, TableCatalog } from "./frame/tables/table-source.ts";
import { timeZoneKey } from "./plan/parse/commands/parse-session.ts";
import type { Accumulator } from "./rdd/accumulator.ts";
import type { Rdd } from "./rdd/api/rdd.ts";

/** Options of a context: the place where jobs and queries run, and their memory. */
export interface ContextOptions extends StateOptions, MonitorOptions {
  /** Number of worker threads that run jobs. Default: 0, jobs run in this thread. Spark: `local[N]`. */
  readonly threads?: number;
  /** With `threads`: memory for rows between stages. More rows are spilled to files. See `createThreadExecutor`. */
  readonly memoryBytesMax?: number;
  /**
   * With `threads`: heap size of each thread. A task that needs more fails with `task-failed`. See
   * `createThreadExecutor`.
   */
  readonly heapBytesMax?: number;
  /**
   * Directory for the rows that the engine, frames and `threads` spill. Default: the system's temporary directory.
   *
   * A frame of `toDF`, `mapBatches`, `mapAsync` or `readRows` keeps up to 16 MB of rows in the heap. A larger one has
   * its rows in `spillDirectory` until it is garbage collected, or until `close()`. Exclude that directory from
   * cleaners of temporary files. On a cluster, the rows of `toDF` and `mapBatches` stay on the workers; only detached
   * jobs send them to the driver.
   *
   * `mapBatches` after a join, a sort, a UDF or a cache holds its compressed input in the driver's memory.
   */
  readonly spillDirectory?: string;
  /** Runs jobs on this executor instead. */
  readonly executor?: Executor;
  /** True if `close()` also closes that executor. Default: true. */
  readonly ownsExecutor?: boolean;
  /**
   * Memory for queries on frames. Queries that need more spill to files, or fail with `out-of-memory` if they cannot
   * spill. A context with this option, `engineThreads` or `spillDirectory` has an engine of its own, and all others
   * share one. Default: 80 % of the memory that the process may use.
   */
  readonly engineMemoryBytesMax?: number;
  /** Number of threads that compute one query on frames. Default: the number of cores. */
  readonly engineThreads?: number;
  /**
   * Receives the warnings of the context and the failures of queries on frames as `warn`, and other ends of queries as
   * `debug`. Default: none.
   */
  readonly logger?: Logger;
  /**
   * Codes of warnings that fail their call with `warning-as-error`, each time and before it commits. `"data"` stands
   * for those which mean that rows or values may be lost, repeated or misread. Default: none.
   */
  readonly failOnWarnings?: readonly WarningCode[];
  /** Time zone of timestamps, such as `Europe/Berlin`. Default: `UTC`. Spark: `spark.sql.session.timeZone`. */
  readonly timeZone?: string;
  /**
   * Decides whether queries on frames are split into stages that run on the executor.
   * - `auto`: only if tasks run in other processes and the query reads more than `partitionedBytesMin`. Threads count,
   *   too, for the splits of a `TableSource`.
   * - `always`: whenever the query allows it. On a single machine this is slower than `never`.
   * - `never`: each query runs as a whole in this process.
   * Default: `auto`.
   */
  readonly partitionedPlans?: PartitionedPlans;
  /**
   * For split queries: number of partitions of files and shuffles. Default: the number of tasks that run at once, at
   * least 2.
   */
  readonly partitionCount?: number;
  /** With `auto`: smaller queries are not split, and neither is a query on a cluster with one slot. Default: 1 GiB. */
  readonly partitionedBytesMin?: number;
  /** For split queries: a side of a join up to this size is broadcast to all tasks. Default: 10 MiB, as in Spark. */
  readonly broadcastBytesMax?: number;
  /**
   * For split queries: a join partition with more rows than this, and more than twice the median, is skewed. Several
   * tasks then share it. Default: 500 000.
   */
  readonly skewedRowsMin?: number;
  /** True if SQL texts may read files. By default they can read only frames and views. */
  readonly sqlReadsFiles?: boolean;
  /** True if Spark SQL may write and delete files outside the warehouse. Default: false. */
  readonly sqlWritesFiles?: boolean;
  /**
   * The settings of Spark SQL at the start. `spark.sql.warehouse.dir` names a directory for tables, and allows
   * statements to write there.
   */
  readonly settings?: Readonly<Record<string, string>>;
  /**
   * For `USING delta` in a bundled program: `deltaTable` of `@tutti/connectors/delta`. Default: that package is
   * imported when it is needed.
   */
  readonly deltaTable?: (directory: string) => AnyTableSource;
  /**
   * The SQL that `sql`, `selectExpr` and `filter("…")` take. `sparkSql` and `expr` always take Spark SQL. Default:
   * `spark`.
   */
  readonly sqlDialect?: SqlDialect;
  /**
   * With `spark`, readers infer Spark's types and order of columns, and columns take the implicit casts of Spark SQL.
   * `drop` ignores a missing name. Default: integers are `bigint`, and unlikely casts are rejected.
   */
  readonly conventions?: "spark";
  /** The tables that `table("db.sales")` and Spark SQL find besides views. Default: none. */
  readonly catalog?: TableCatalog;
}

/** Options of sources that are split into partitions. */
export interface SourceOptions {
  /**
   * Minimum number of partitions. Default: the number of tasks that run at once. Spark: `numSlices`, `minPartitions`.
   */
  readonly partitionCount?: number;
}

/** How text files are read. */
export interface TextFileOptions extends SourceOptions {
  /**
   * Encoding of the files, such as `windows-1252`. Default: UTF-8. Invalid bytes are an error. A byte-order mark
   * in a file is stronger than this option. Files in other encodings than UTF-8 have one partition each.
   */
  readonly encoding?: string;
}

export interface RangeOptions extends SourceOptions {
  /** Default: 1. Can be negative, but not 0. */
  readonly step?: number;
}

/** Options for reading Parquet files into an RDD. */
export interface ParquetOptions extends SourceOptions {
  /** Columns of the rows, in this order. Default: all columns. Other columns are not read. */
  readonly columns?: readonly string[];
}

const checkContextOptions: OptionChecker<ContextOptions> = optionChecker<ContextOptions>(
  {
    threads: true,
    memoryBytesMax: true,
    heapBytesMax: true,
    spillDirectory: kinds.text,
    setup: true,
    env: true,
    executor: true,
    ownsExecutor: kinds.flag,
    engineMemoryBytesMax: true,
    engineThreads: true,
    logger: kinds.logger,
    failOnWarnings: true,
    timeZone: kinds.text,
    partitionedPlans: true,
    partitionCount: true,
    partitionedBytesMin: true,
    broadcastBytesMax: true,
    skewedRowsMin: true,
    sqlReadsFiles: kinds.flag,
    sqlWritesFiles: kinds.flag,
    settings: kinds.object,
    deltaTable: kinds.callback,
    sqlDialect: true,
    conventions: true,
    catalog: true,
    web: true,
    eventLog: kinds.text,
  },
  { bare: "threads", aliases: { master: "threads" } },
);

/** Creates RDDs and frames. */
export interface Context extends FrameSource, AsyncDisposable {
  /** Events of queries, jobs, stages and tasks, for progress and logs. */
  readonly events: EventSource<JobEvents>;
  /** Address of the web page of this context or of its executor. undefined: neither has the option `web`. */
  readonly webAddress?: WebAddress | undefined;
  /** Creates an RDD from a copy of the elements, in partitions of equal size. */
  parallelize<T>(elements: Iterable<T>, options?: SourceOptions): Rdd<T>;
  /**
   * Reads lines from a file, from all files of a directory, or from all files that match a glob. A compressed file
   * (`.gz`, `.zst`) is one partition; other files are split between lines. Files are looked up when an action runs.
   */
  textFile(path: string, options?: TextFileOptions): Rdd<string>;
  /**
   * Reads the rows of Parquet files as objects. 64-bit integers are `bigint`, dates and timestamps are `Date`, and NULL
   * is `null`. Decimals, nested values, and a column with fractions of milliseconds have the values of frames. Files
   * are looked up when an action runs.
   */
  parquetRows<Row extends object>(path: string, options?: ParquetOptions): Rdd<Row>;
  /**
   * Returns the numbers from `start` to `end`, without `end`. Default of `start`: 0. Tasks create the numbers while
   * they run, so a long range takes no memory.
   */
  range(end: number, options?: RangeOptions): Rdd<number>;
  range(start: number, end: number, options?: RangeOptions): Rdd<number>;
  /** Returns an RDD without elements and partitions. */
  emptyRdd<T>(): Rdd<T>;
  /** Returns the elements of all RDDs, in order. */
  union<T>(rdds: readonly Rdd<T>[]): Rdd<T>;
  /** Reads the output of `saveAsObjectFile`. Each part file is one partition. */
  objectFile<T>(path: string): Rdd<T>;
  /** Reads each file of a directory or glob as `[path, text]`, in a partition of its own. */
  wholeTextFiles(path: string, options?: Pick<TextFileOptions, "encoding">): Rdd<readonly [string, string]>;
  /** Reads each file of a directory or glob as `[path, bytes]`, in a partition of its own. */
  binaryFiles(path: string): Rdd<readonly [string, Uint8Array]>;
  /**
   * Gives a key to the writes that `work` makes on a detached executor, as Delta's `txnAppId` does. A write is skipped
   * if one with the same key was committed to its output, in this run or an earlier one, for as long as the name of the
   * program lives. Its rows and functions are not compared. Several writes to one output count in their order, and an
   * inner call replaces the key. Other executors keep no receipts: they run each write, and warn.
   *
   * ```ts no-run
   * import { statSync } from "node:fs";
   * import type { Context } from "@tutti/dataset";
   *
   * declare const tutti: Context;
   * const file = "inbox/orders.csv";
   * const { size, mtimeMs } = statSync(file);
   * await tutti.withWriteKey(`${file} ${size} ${mtimeMs}`, () =>
   *   tutti.read.csv(file).write.mode("append").parquet("orders"),
   * );
   * ```
   */
  withWriteKey<T>(key: string, work: () => PromiseLike<T>): Promise<T>;
  /** Creates a value that tasks add to: a sum, or the result of any associative and commutative function. */
  accumulator(zero: number): Accumulator<number>;
  accumulator<T>(zero: T, merge: (left: T, right: T) => T): Accumulator<T>;
  /**
   * Sends a value to each thread once instead of with every job. Functions read it as `.value`. It may hold plain data
   * and instances of registered classes, and must not change.
   */
  broadcast<T>(value: T): Broadcast<T>;
  /** Returns metrics of the queries on frames and streams, and of their engine, in Prometheus' text format. */
  metrics(): Promise<string>;
  /**
   * Waits for the commands of Spark SQL, and stops the streams: a batch that is being written or committed finishes
   * first. Then ends running queries and jobs with `executor-closed` and stops the threads. Further calls have no
   * effect.
   */
  close(): Promise<void>;
}

/**
 * A context: cheap, lazy, the owner of its executor.
 *
 * ```ts
 * import { createContext } from "@tutti/dataset";
 *
 * const tutti = createContext();
 * const sum = await tutti.parallelize([1, 2, 3, 4, 5]).map((x) => x * 2).reduce((a, b) => a + b);
 * console.log(sum); // => 30
 * await tutti.close();
 * ```
 */
export function createContext(options: ContextOptions = {}): Context {
  checkArguments("createContext", arguments, 1);
  options ??= {};
  const warnings = new ContextWarnings(options);
  return warnings.around(() => openContext(options, warnings));
}

export function openContext(options: ContextOptions, warnings: ContextWarnings): Context {
  checkContextOptions("createContext", options);
  checkConventions(options);
  const sqlAccess = sqlAccessOf(options);
  sharePinnedSlots();
  const executor = executorFor(options);
  const ownsExecutor = options.ownsExecutor ?? true;
  let isClosed = false;
  const openExecutor = (): Executor => {
    if (isClosed) throw contextClosed();
    return executor;
  };
  const settings = engineSettings({ ...options, timeZone: sqlAccess.settings.get(timeZoneKey) ?? "UTC" }, openExecutor);
  const { members, release, afterCommands } = assembleContext(executor, {
    logger: options.logger,
    warnings,
    checkOpen: () => void openExecutor(),
    openEngine: () => openEmbeddedEngine(settings),
    timeZone: settings.timeZone,
    sqlDialect: options.sqlDialect,
    conventions: options.conventions,
    sqlAccess,
    startStream: (...call) =>
      keepingCallSite(async () => (await import("./streaming/start-query.ts")).startQuery(...call)),
    explainStream: async (...call) => (await import("./streaming/explain-state.ts")).explainState(...call),
  });
  const monitor = monitorFor(executor, options);
  const close = afterCommands(async () => {
    isClosed = true;
    try {
      await release();
      if (ownsExecutor) await executor.close();
    } finally {
      await monitor?.close();
    }
  });
  return { ...members, webAddress: monitor?.webAddress ?? executor.webAddress, close, [Symbol.asyncDispose]: close };
}

function monitorFor(executor: Executor, options: ContextOptions): ReturnType<typeof openMonitor> {
  try {
    return openMonitor(executor, options);
  } catch (thrown) {
    throw DatasetError.from(thrown);
  }
}

function sqlAccessOf({
  sqlReadsFiles = false,
  sqlWritesFiles,
  timeZone,
  catalog,
  deltaTable,
  ...options
}: ContextOptions): SqlAccess {
  const settings = settingsOf("createContext: settings", options.settings);
  for (const [key, value] of settings) checkSetting(key, value, { isOnSpark: false });
  const zone = settings.get(timeZoneKey) ?? timeZone;
  const warehouse = settings.get(warehouseKey);
  if (zone !== (timeZone ?? zone))
    throw new DatasetError(
      "invalid-argument",
      `createContext: timeZone and the setting ${timeZoneKey} must not differ`,
    );
  if (warehouse?.trim() === "")
    throw new DatasetError("invalid-argument", `createContext: the setting ${warehouseKey} must not be empty`);
  settings.set(timeZoneKey, zone ?? "UTC");
  if (warehouse !== undefined) settings.set(warehouseKey, absoluteName(warehouse));
  const openRunner: SqlAccess["openRunner"] = async (session) =>
    (await import("./warehouse/warehouse-runner.ts")).createWarehouseRunner(session, deltaTable);
  return {
    readsFiles: sqlReadsFiles,
    writesFiles: sqlWritesFiles === true,
    settings,
    catalog: checkCatalog(catalog),
    openRunner,
  };
}

function checkCatalog(catalog: TableCatalog | undefined): TableCatalog | undefined {
  if (catalog === undefined || typeof catalog?.table === "function") return catalog;
  throw new DatasetError(
    "invalid-argument",
    `createContext: catalog must be an object with a method table, got ${shorten(catalog)}`,
  );
}

function executorFor({
  executor,
  logger,
  setup,
  env,
  threads,
  memoryBytesMax,
  heapBytesMax,
  spillDirectory,
}: ContextOptions): Executor {
  if (executor !== undefined && threads !== undefined) {
    throw new DatasetError("invalid-argument", "createContext: threads and executor cannot be used together");
  }
  if (threads === undefined && (memoryBytesMax !== undefined || heapBytesMax !== undefined)) {
    const what = "createContext: memoryBytesMax and heapBytesMax require the option threads";
    throw new DatasetError("invalid-argument", what);
  }
  if (executor instanceof Promise) {
    throw new DatasetError("invalid-argument", "createContext: executor must be an executor, got a promise; await it");
  }
  if (executor !== undefined && (setup ?? env) !== undefined)
    throw invalidArgument(
      "createContext: setup and env cannot be used with the option executor; pass them to that executor",
    );
  if (executor !== undefined) return executor;
  try {
    if (threads === undefined) return createInProcessExecutor({ setup, env, ...(logger && { logger }) });
    return createExecutor({
      setup,
      env,
      threads,
      ...(logger && { logger }),
      ...(memoryBytesMax === undefined ? {} : { memoryBytesMax }),
      ...(heapBytesMax === undefined ? {} : { heapBytesMax }),
      ...(spillDirectory === undefined ? {} : { spillDirectory }),
    });
  } catch (thrown) {
    throw DatasetError.from(thrown);
  }
}
