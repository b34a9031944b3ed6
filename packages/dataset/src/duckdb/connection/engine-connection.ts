import type { DuckDBConnection, DuckDBType } from "@duckdb/node-api";
import { runNative, runNativeSync } from "@tutti/runtime";
import { openResult, type EngineResult } from "./engine-result.ts";

/** A column of a result, in the engine's own type. */
export interface EngineColumn {
  readonly name: string;
  readonly type: DuckDBType;
}

/**
 * A connection to the engine. All queries go through it, because a thread must not end in the middle of a native call. An
 * open result owns its connection: the engine rejects a second statement.
 */
export interface EngineConnection {
  /** Runs statements. Returns how many rows the last one changed. Only these may change settings or create temporary objects. */
  run(sql: string): Promise<number>;
  /** All rows of a small result. */
  rows(sql: string): Promise<readonly (readonly unknown[])[]>;
  /** The columns of a query, which is planned and not run. */
  columns(sql: string): Promise<readonly EngineColumn[]>;
  /**
   * Runs a query whose result is read chunk by chunk. `isShort`: the result is computed at once, which is faster for few rows.
   */
  open(sql: string, options?: { readonly isShort: boolean }): Promise<EngineResult>;
  /** Ends the query in flight, and rejects all later ones. */
  interrupt(): void;
  /** undefined: the engine does not know. */
  progress(): EngineProgress | undefined;
  close(): void;
}

export interface EngineProgress {
  /** From 0 to 1. */
  readonly share: number;
  readonly rowsDone: number;
  readonly rowsTotal: number;
}

export interface ConnectionOptions {
  /** True if queries may call JavaScript functions of this thread now. */
  readonly callsBack: () => boolean;
  /** Registers the functions that an SQL text calls. Awaited before the text runs. */
  readonly prepare: (sql: string) => Promise<void>;
  /** Takes the connection instead of closing it, if it has only run queries to their end, and so is as good as new. */
  readonly recycle: () => void;
}

/** A query that still waits for its turn misses an interrupt, so it is repeated. */
const interruptEveryMs = 20;

export function createEngineConnection(
  connection: DuckDBConnection,
  { callsBack, prepare, recycle }: ConnectionOptions,
): EngineConnection {
  let isInterrupted = false;
  let isClosed = false;
  let isAsNew = true;
  let inFlight = 0;
  let timer: NodeJS.Timeout | undefined;

  const interrupt = (): void => connection.interrupt();
  const keepInterrupting = (): void => {
    interrupt();
    timer ??= setInterval(interrupt, interruptEveryMs);
  };
  const native = async <T>(run: () => Promise<T>): Promise<T> => {
    if (isInterrupted) throw new Error("INTERRUPT Error: Interrupted!");
    if (isClosed) throw new Error("Connection Error: the connection is closed");
    inFlight += 1;
    try {
      return await runNative(run, { interrupt, callsBack: callsBack() });
    } catch (thrown) {
      isAsNew = false;
      throw thrown;
    } finally {
      inFlight -= 1;
      if (inFlight === 0) clearInterval(timer);
    }
  };
  const begin = async (sql: string, { leavesState }: { readonly leavesState: boolean }): Promise<void> => {
    // `setseed` is the only function that changes its connection.
    if (leavesState || /setseed/i.test(sql)) isAsNew = false;
    await prepare(sql);
  };

  return {
    async run(sql) {
      await begin(sql, { leavesState: true });
      return await native(async () => (await connection.run(sql)).rowsChanged);
    },
    async rows(sql) {
      await begin(sql, { leavesState: false });
      return await native(async () => (await connection.runAndReadAll(sql)).getRowsJS());
    },
    async columns(sql) {
      await begin(sql, { leavesState: false });
      return await native(async () => {
        const statement = await connection.prepare(sql);
        try {
          return Array.from({ length: statement.columnCount }, (_, index) => ({
            name: statement.columnName(index),
            type: statement.columnType(index),
          }));
        } finally {
          // A statement's finalizer locks the connection, so it would deadlock with a query that waits for JavaScript.
          statement.destroySync();
        }
      });
    },
    async open(sql, { isShort } = { isShort: false }) {
      await begin(sql, { leavesState: !isShort });
      const result = await native(() => (isShort ? connection.run(sql) : connection.stream(sql)));
      return openResult({ result, native });
    },
    interrupt() {
      isInterrupted = true;
      if (inFlight > 0) keepInterrupting();
    },
    progress: () => runNativeSync(() => progressOf(connection)),
    close() {
      if (isClosed) return;
      isClosed = true;
      runNativeSync(isAsNew && !isInterrupted && inFlight === 0 ? recycle : () => connection.closeSync());
    },
  };
}

function progressOf(connection: DuckDBConnection): EngineProgress | undefined {
  const { percentage, rows_processed: rowsDone, total_rows_to_process: rowsTotal } = connection.progress;
  // The engine reports a negative percentage if it does not know the progress.
  if (percentage < 0) return undefined;
  return { share: Math.min(1, percentage / 100), rowsDone: Number(rowsDone), rowsTotal: Number(rowsTotal) };
}
