import { availableParallelism } from "node:os";
import path from "node:path";
import { isMainThread } from "node:worker_threads";
import { DuckDBInstance, type DuckDBConnection } from "@duckdb/node-api";
import { nativeMemoryBytes } from "@tutti/runtime";
import { runNative, runNativeSync } from "@tutti/runtime/internal";
import { contextClosed } from "../../base/aborted.ts";
import { QueryScope } from "../../base/queries/query-scope.ts";
import { sweepOnce } from "../../files/fragment-directory.ts";
import { localFiles } from "../../files/local-files.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";
import { dialectSettings } from "../dialect/stable-dialect.ts";
import type { EngineLimits, TaskOptions } from "../stages/engine-options.ts";
import { keepByteOrderMarks } from "../values/keep-byte-order-marks.ts";
import { EngineConnection } from "./engine-connection.ts";
import { fromEngine } from "./engine-error.ts";
import { JsRegistry } from "./js-registry.ts";
import { MacroCatalog } from "./macro-catalog.ts";
import { PreparedQueries } from "./prepared-queries.ts";
import { wrongOptimizers } from "./wrong-optimizers.ts";
import { SpillDirectory } from "../../files/spill-directory.ts";

export interface ConnectOptions extends Partial<TaskOptions> {
  /** Aborting its signal ends the statement in flight, and rejects later ones. */
  readonly scope?: QueryScope;
}

interface OpenedInstance {
  readonly database: DuckDBInstance;
  readonly registry: JsRegistry;
  readonly macros: MacroCatalog;
}

interface IdleConnection {
  readonly timeZone: string;
  readonly native: DuckDBConnection;
  readonly prepared: PreparedQueries;
}

const idleMax = 8;

/**
 * A database in memory, with its own memory limit, threads and spill directory. It opens at the first connection, which
 * takes 14 ms.
 */
class EngineInstance {
  readonly #limits: EngineLimits;
  readonly #directory: SpillDirectory;
  /** Connections that no query has changed, the latest last. Opening one takes a round trip to the thread pool. */
  readonly #idle: IdleConnection[] = [];
  #opening: Promise<OpenedInstance> | undefined;
  #isClosed: boolean = false;

  constructor(limits: EngineLimits) {
    this.#limits = limits;
    this.#directory = new SpillDirectory(limits.spillDirectory);
  }

  async connect({ timeZone = "UTC", scope = QueryScope.root() }: ConnectOptions): Promise<EngineConnection> {
    const { database, registry, macros } = await (this.#opening ??= runNative(() => this.#open()));
    if (this.#isClosed) throw contextClosed();
    const at = this.#idle.findLastIndex((one) => one.timeZone === timeZone);
    const [reused] = at < 0 ? [] : this.#idle.splice(at, 1);
    const native = reused?.native ?? (await runNative(() => openConnection(database, timeZone)));
    const prepared = reused?.prepared ?? new PreparedQueries(native);
    const recycle = (): void => {
      this.#idle.push({ timeZone, native, prepared });
      if (this.#isClosed || this.#idle.length > idleMax) this.#idle.shift()?.native.closeSync();
    };
    const holdSpillDirectory = (): (() => void) => this.#directory.use();
    const loans = registry.openLoans();
    return new EngineConnection(native, { loans, macros, prepared, scope, recycle, holdSpillDirectory });
  }

  removeIdleDirectory(): void {
    this.#directory.removeIfIdle();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const opened = await this.#opening?.catch(() => undefined);
    runNativeSync(() => {
      for (const { native } of this.#idle.splice(0)) native.closeSync();
      opened?.registry.close();
      opened?.database.closeSync();
    });
    await this.#directory.remove();
  }

  /** The engine neither downloads nor loads extensions. */
  async #open(): Promise<OpenedInstance> {
    keepByteOrderMarks();
    const parent = path.dirname(this.#directory.path);
    await sweepOnce(parent);
    // The engine reports a directory that it cannot use when a query has to spill.
    await localFiles.makeDirectory(parent).catch(() => undefined);
    const database = await DuckDBInstance.create(":memory:", {
      ...settingsOf(this.#limits),
      ...dialectSettings,
      temp_directory: this.#directory.path,
      disabled_optimizers: wrongOptimizers.join(","),
      // This cache holds no data of local files, but keeps an entry for each one that was read, also after its removal.
      enable_external_file_cache: "false",
      // A damaged file can cause an internal error, after which the engine would reject all statements. It does so only
      // if the calling thread has met the error (`ClientContext::ExecuteTaskInternal`), and continues if one of its own
      // has. The query is rolled back.
      disable_database_invalidation: "true",
      autoinstall_known_extensions: "false",
      autoload_known_extensions: "false",
    });
    const native = await database.connect();
    (await native.run("SET GLOBAL TimeZone = 'UTC'")).closeSync();
    return { database, registry: new JsRegistry(native), macros: new MacroCatalog((sql) => runAlone(database, sql)) };
  }
}

const engineBytesMin = 64 * 1024 * 1024;

/**
 * The engine spills above a share of the memory that its thread may use. Its limit does not count all that it holds: on
 * a task thread that is up to a half more. The main thread's engine may use all cores.
 */
function settingsOf({ memoryBytesMax, threads }: EngineLimits): Record<string, string> {
  const bytes = memoryBytesMax ?? Math.max(engineBytesMin, nativeMemoryBytes() * (isMainThread ? 0.8 : 0.6));
  return {
    threads: String(threads ?? (isMainThread ? availableParallelism() : 1)),
    // A failed or canceled write of Parquet waits for these threads while it holds a lock that they need.
    async_threads: "0",
    memory_limit: `${Math.floor(bytes / 1024)}KiB`,
    // Returns freed memory to the system while a worker counts what its process holds.
    allocator_background_threads: String(!isMainThread),
  };
}

async function runAlone(database: DuckDBInstance, sql: string): Promise<void> {
  const native = await database.connect();
  try {
    (await native.run(sql)).closeSync();
  } finally {
    native.closeSync();
  }
}

async function openConnection(database: DuckDBInstance, timeZone: string): Promise<DuckDBConnection> {
  const native = await database.connect();
  try {
    if (timeZone !== "UTC") (await native.run(`SET TimeZone = ${sqlText(timeZone)}`)).closeSync();
    return native;
  } catch (thrown) {
    native.closeSync();
    throw fromEngine(thrown);
  }
}

/** Tasks, and contexts without limits of their own, share this instance and so its memory. */
let shared: EngineInstance | undefined;
const ownInstances = new Map<string | undefined, EngineInstance>();

/** Adds an instance with its own limits to this thread. Returns the function that closes it. */
export function addInstance(id: string, limits: EngineLimits): () => Promise<void> {
  const instance = new EngineInstance(limits);
  ownInstances.set(id, instance);
  return async () => {
    ownInstances.delete(id);
    await instance.close();
  };
}

/** Removes the spill directory of the shared instance unless a query uses it, so that a closed context leaves none. */
export function leaveSharedInstance(): void {
  shared?.removeIdleDirectory();
}

/**
 * Opens a connection. Each open stream needs its own, because the engine rejects a second statement on the same
 * connection.
 */
export function connectEngine(options: ConnectOptions = {}): Promise<EngineConnection> {
  return (ownInstances.get(options.instanceId) ?? (shared ??= new EngineInstance({}))).connect(options);
}

/** Closes a connection after its use, and converts the errors of the engine. */
export async function useConnection<T>(
  connecting: Promise<EngineConnection>,
  use: (connection: EngineConnection) => Promise<T>,
): Promise<T> {
  const connection = await connecting;
  try {
    return await use(connection);
  } catch (thrown) {
    connection.throwIfEnded();
    throw fromEngine(thrown);
  } finally {
    await connection.close();
  }
}
