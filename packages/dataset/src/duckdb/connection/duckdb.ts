import { availableParallelism } from "node:os";
import { isMainThread } from "node:worker_threads";
import type { DuckDBConnection, DuckDBInstance, DuckDBScalarFunction } from "@duckdb/node-api";
import { nativeMemoryBytes, runNative } from "@tutti/runtime";
import { stableMathMacros } from "../functions/stable-math.ts";
import { engineDirectory } from "../../files/fragment-directory.ts";
import { builtInsOf, createBuiltIn } from "../functions/built-in-functions.ts";
import { dialectSettings } from "./stable-dialect.ts";
import { createEngineConnection, type EngineConnection } from "./engine-connection.ts";
import { fromEngine } from "./engine-error.ts";
import { macros } from "../functions/macros.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";
import type { LocalRows } from "../values/local-rows.ts";

interface Engine {
  readonly instance: DuckDBInstance;
  /** Rows in memory that `tutti_local` reads, by id. */
  readonly local: Map<string, LocalRows>;
  /** Number of running queries that read each of them. */
  readonly readerCounts: Map<string, number>;
  /** Ids of the registered JavaScript functions. */
  readonly functions: Set<string>;
  /** Connections that no query has changed, the latest last. Opening one takes a round trip to the thread pool. */
  readonly idle: { readonly timeZone: string; readonly connection: DuckDBConnection }[];
}

/**
 * The engine instance of this thread. Tasks share it, because an instance takes 14 ms to open and holds a buffer pool. It neither
 * downloads nor loads extensions.
 */
let opening: Promise<Engine> | undefined;

function openedEngine(): Promise<Engine> {
  return (opening ??= runNative(openEngine));
}

async function openEngine(): Promise<Engine> {
  const { DuckDBInstance } = await import("@duckdb/node-api");
  const { createLocalRowsFunction } = await import("../values/local-rows.ts");
  const { keepByteOrderMarks } = await import("../values/keep-byte-order-marks.ts");
  keepByteOrderMarks();
  const instance = await DuckDBInstance.create(":memory:", {
    ...limits(),
    ...dialectSettings,
    temp_directory: engineDirectory(),
    // This rule drops `r.b IS NULL` from `LEFT JOIN r ON … AND r.b IS NULL WHERE r.a IS NULL`, which loses rows.
    disabled_optimizers: "outer_join_simplification",
    autoinstall_known_extensions: "false",
    autoload_known_extensions: "false",
  });
  const local = new Map<string, LocalRows>();
  // Registered before any stream is open, because a registration during a stream is lost.
  const connection = await instance.connect();
  try {
    await connection.run(["SET GLOBAL TimeZone = 'UTC'", ...macros, ...stableMathMacros].join(";\n"));
    connection.registerTableFunction(createLocalRowsFunction(local));
  } finally {
    connection.closeSync();
  }
  return { instance, local, readerCounts: new Map(), functions: new Set(), idle: [] };
}

const engineBytesMin = 64 * 1024 * 1024;

/**
 * The engine spills above a share of the memory that its thread may use. Its limit does not count all that it holds: on a task thread
 * that is up to a half more. The main thread's engine may use all cores.
 */
function limits(): Record<string, string> {
  const bytes = nativeMemoryBytes() * (isMainThread ? 0.8 : 0.6);
  return {
    threads: String(isMainThread ? availableParallelism() : 1),
    memory_limit: `${Math.floor(Math.max(engineBytesMin, bytes) / 1024)}KiB`,
    // Returns freed memory to the system while a worker counts what its process holds.
    allocator_background_threads: String(!isMainThread),
  };
}

const idleMax = 8;

/**
 * Opens a connection. Each open stream needs its own, because the engine rejects a second statement on the same connection.
 */
export async function connectEngine(timeZone: string = "UTC"): Promise<EngineConnection> {
  const { instance, local, functions, idle } = await openedEngine();
  const at = idle.findLastIndex((one) => one.timeZone === timeZone);
  const [reused] = at < 0 ? [] : idle.splice(at, 1);
  const connection = reused?.connection ?? (await runNative(() => openConnection(instance, timeZone)));
  return createEngineConnection(connection, {
    callsBack: () => local.size > 0 || functions.size > 0,
    prepare: async (sql) => {
      for (const name of builtInsOf(sql)) await registerFunction(name, () => createBuiltIn(name));
    },
    recycle() {
      idle.push({ timeZone, connection });
      if (idle.length > idleMax) idle.shift()?.connection.closeSync();
    },
  });
}

async function openConnection(instance: DuckDBInstance, timeZone: string): Promise<DuckDBConnection> {
  const connection = await instance.connect();
  try {
    if (timeZone !== "UTC") await connection.run(`SET TimeZone = ${sqlText(timeZone)}`);
    return connection;
  } catch (thrown) {
    connection.closeSync();
    throw fromEngine(thrown);
  }
}

/** Registers a function once. Uses a separate connection, because a registration is lost if a stream is open on the same one. */
export async function registerFunction(id: string, make: () => DuckDBScalarFunction): Promise<void> {
  const { instance, functions } = await openedEngine();
  if (functions.has(id)) return;
  await runNative(async () => {
    const connection = await instance.connect();
    try {
      connection.registerScalarFunction(make());
      functions.add(id);
    } finally {
      connection.closeSync();
    }
  });
}

/**
 * Lets a query read rows in memory as `tutti_local(id, columns)`. Returns the function that ends this. The rows stay until
 * their last query has ended.
 */
export async function lendRows(id: string, rows: LocalRows): Promise<() => void> {
  const { local, readerCounts } = await openedEngine();
  local.set(id, rows);
  readerCounts.set(id, (readerCounts.get(id) ?? 0) + 1);
  return () => {
    const otherCount = (readerCounts.get(id) ?? 1) - 1;
    readerCounts.set(id, otherCount);
    if (otherCount > 0) return;
    readerCounts.delete(id);
    local.delete(id);
  };
}

export { sqlName, sqlText } from "../../plan/functions/sql-type.ts";
