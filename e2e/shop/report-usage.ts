// Loaded into each instance by soak-shop.ts. At SIGUSR2, it collects the garbage, and logs the heap, the CPU time and the number of
// entries in DuckDB's eviction queues, which the engine does not count as its memory.
import { createRequire, Module } from "node:module";
import path from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

// This flag changes no limit. `queryObjects` needs none, but takes a heap snapshot, during which sessions can expire.
setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/** The calls of DuckDB's addon that this file needs. Its objects are opaque. */
interface Addon {
  open: (...args: unknown[]) => Promise<object>;
  close_sync: (database: object) => void;
}
interface EngineApi {
  readonly DuckDBInstance: new (database: object) => {
    connect(): Promise<{ runAndReadAll(sql: string): Promise<{ getRows(): unknown[][] }>; closeSync(): void }>;
  };
}

const requireInstalled = createRequire(path.resolve("package.json"));
const addonFile = requireInstalled.resolve("@duckdb/node-bindings");
const addon = requireInstalled(addonFile) as Addon;
/** The open databases, with the times of their opening. */
const databases = new Map<object, number>();
const tracking: Addon = {
  async open(...args) {
    const database = await addon.open(...args);
    databases.set(database, performance.now());
    return database;
  },
  close_sync(database) {
    databases.delete(database);
    addon.close_sync(database);
  },
};
// The functions of the addon are read-only, so its users get an object that inherits from it.
Object.setPrototypeOf(tracking, addon);
requireInstalled.cache[addonFile] = Object.assign(new Module(addonFile), { exports: tracking, loaded: true });

async function queuedIn(database: object): Promise<number> {
  const { DuckDBInstance } = requireInstalled("@duckdb/node-api") as EngineApi;
  const connection = await new DuckDBInstance(database).connect();
  const result = await connection.runAndReadAll("SELECT sum(approximate_size) FROM duckdb_eviction_queues()");
  connection.closeSync();
  return Number(result.getRows()[0]?.[0]);
}

async function report(): Promise<void> {
  // A young database may belong to a script, which closes it at any moment.
  const lasting = [...databases].filter(([, openedMs]) => performance.now() - openedMs > 10_000);
  const queued = (await Promise.all(lasting.map(([one]) => queuedIn(one)))).reduce((sum, count) => sum + count, 0);
  collectGarbage();
  // Only the second collection subtracts the buffers that the first has freed.
  collectGarbage();
  const { user, system } = process.cpuUsage();
  const { heapUsed, external } = process.memoryUsage();
  console.error(`usage ${heapUsed} ${external} ${user + system} ${queued}`);
}

process.on("SIGUSR2", () => void report());
