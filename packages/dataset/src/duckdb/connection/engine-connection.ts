import { JSDuckDBValueConverter, type DuckDBConnection, type DuckDBMaterializedResult } from "@duckdb/node-api";
import { runNative, runNativeSync } from "@tutti/runtime/internal";
import { throwIfAborted } from "../../base/aborted.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import type { QueryScope } from "../../base/queries/query-scope.ts";
import { localFiles } from "../../files/local-files.ts";
import type { QueryProgress } from "../../frame/data-frame.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";
import { loadXxhash64 } from "../functions/spark-hashes.ts";
import { admission } from "./admission.ts";
import { NativeResult, type EngineColumn, type EngineResult } from "./engine-result.ts";
import type { JsLoans } from "./js-registry.ts";
import type { MacroCatalog } from "./macro-catalog.ts";
import type { PreparedQueries } from "./prepared-queries.ts";

export interface ConnectionParts {
  readonly loans: JsLoans;
  readonly macros: MacroCatalog;
  readonly prepared: PreparedQueries;
  readonly scope: QueryScope;
  /** Takes the connection instead of closing it, if it has only run queries to their end, and so is as good as new. */
  readonly recycle: () => void;
  /** Called before the first statement. Its result is called when no statement can run any more. */
  readonly holdSpillDirectory: () => () => void;
}

export interface OpenOptions {
  /** True if the result is computed at once, which is faster for few rows. */
  readonly isShort?: boolean;
  /** True if a short query may stay on the connection as a prepared statement. */
  readonly mayPrepare?: boolean;
}

/**
 * How admission control treats a call.
 * - `brief`: it computes no rows, and needs no permit.
 * - `restartable`: an interrupt leaves no effects, so it may be preempted.
 * - `pinned`: it must run to its end.
 */
export type CallKind = "brief" | "restartable" | "pinned";

function kindOf(sql: string): CallKind {
  if (/^(?:DROP |SET (?!VARIABLE \w+ = \())/.test(sql)) return "brief";
  // The engine rolls back tables, but not files. `copy` removes those.
  return sql.startsWith("COPY ") ? "pinned" : "restartable";
}

/** A query that still waits for a thread misses an interrupt, so it is repeated. */
const interruptEveryMs = 20;
/** A call is stuck if it has ignored this many interrupts after its end. */
const ignoredInterruptsMax = 5;
const reportEveryMs = 200;
/** Chunks that a stream fetches at its start if later fetches would have to wait for long calls. */
const prefetchedChunksMax = 8;

/**
 * Owns all that a query holds in the engine: the native connection, its open result, and the functions and rows that it
 * has borrowed. `close` releases them however the query has ended. Statements run in turn.
 */
export class EngineConnection {
  readonly loans: JsLoans;
  readonly scope: QueryScope;
  /** Called after each statement that has run to its end, before the next one starts. */
  onStatementEnd: ((sql: string) => void) | undefined;
  /** Called when no statement can run any more. `close` waits for it. */
  onClose: (() => Promise<void>) | undefined;
  readonly #native: DuckDBConnection;
  readonly #parts: ConnectionParts;
  readonly #ended: AbortController = new AbortController();
  readonly #closed: PromiseWithResolvers<void> = Promise.withResolvers();
  #result: NativeResult | undefined;
  #lastCall: Promise<unknown> = Promise.resolve();
  #isInCall: boolean = false;
  #isAsNew: boolean = true;
  #closing: Promise<void> | undefined;
  #releaseSpillDirectory: (() => void) | undefined;
  /** Set while the call in flight is being interrupted. */
  #interrupting: NodeJS.Timeout | undefined;
  #ignoredInterruptCount: number = 0;
  #reporting: NodeJS.Timeout | undefined;

  constructor(native: DuckDBConnection, parts: ConnectionParts) {
    this.#native = native;
    this.#parts = parts;
    this.scope = parts.scope;
    this.loans = parts.loans;
    if (parts.scope.signal.aborted) this.#end();
    else parts.scope.signal.addEventListener("abort", this.#end);
  }

  /** Resolves when the connection has released everything. */
  get closed(): Promise<void> {
    return this.#closed.promise;
  }

  /**
   * Runs statements. Returns how many rows the last one changed. Only these may change settings or create temporary
   * objects.
   */
  run(sql: string, kind: CallKind = kindOf(sql)): Promise<number> {
    this.#isAsNew = false;
    return this.#statement(sql, kind, (text) => this.#runWhole(text, ({ rowsChanged }) => rowsChanged));
  }

  /** Returns all rows of a small result. */
  rows(sql: string, kind: CallKind = kindOf(sql)): Promise<readonly (readonly unknown[])[]> {
    return this.#statement(sql, kind, (text) => this.#runWhole(text, rowsOf));
  }

  /**
   * Writes a query to a new file or directory, and returns the rows of the statement's result. A restart first removes
   * the target.
   */
  copy(query: string, target: string, options: string): Promise<readonly (readonly unknown[])[]> {
    let isRestart = false;
    return this.#statement(`COPY (${query}) TO ${sqlText(target)} (${options})`, "restartable", async (text) => {
      if (isRestart) await localFiles.remove(target);
      isRestart = true;
      return await this.#runWhole(text, rowsOf);
    });
  }

  /** Returns the columns of a query, which is planned and not run. */
  columns(sql: string): Promise<readonly EngineColumn[]> {
    return this.#statement(sql, "restartable", async (text) => {
      const statement = await this.#native.prepare(text);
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
  }

  /** Runs a query whose result is read chunk by chunk. */
  async open(sql: string, { isShort = false, mayPrepare = false }: OpenOptions = {}): Promise<EngineResult> {
    const runner = mayPrepare ? this.#parts.prepared : this.#native;
    const result = await this.#statement(sql, "restartable", async (text) =>
      isShort ? (this.#result = new NativeResult(await runner.run(text))) : await this.#stream(text),
    );
    if (isShort) this.onStatementEnd?.(sql);
    return {
      columns: () => this.#call("brief", () => Promise.resolve(result.columns())),
      next: (read) =>
        this.#call(result.mustCompute ? "pinned" : "brief", async () => {
          const chunk = await result.next();
          this.throwIfEnded();
          if (!chunk && !isShort) this.onStatementEnd?.(sql);
          return chunk && read(chunk);
        }),
    };
  }

  /** Reports the progress of statements until the connection closes. `countsRows`: the engine's unit is a row. */
  async followProgress(onProgress: (progress: QueryProgress) => void, countsRows: boolean): Promise<void> {
    // The engine tracks progress only with its progress bar enabled.
    await this.run("SET enable_progress_bar = true; SET enable_progress_bar_print = false; SET progress_bar_time = 0");
    this.throwIfEnded();
    this.#reporting ??= setInterval(() => {
      const progress = runNativeSync(() => progressOf(this.#native));
      if (progress !== undefined) onProgress(countsRows ? progress : { ...progress, rowsDone: 0, rowsTotal: 0 });
    }, reportEveryMs);
  }

  /** Code that tolerates failed statements must call this before it trusts their outcome. */
  throwIfEnded(): void {
    throwIfAborted(this.scope.signal);
    if (this.#ended.signal.aborted) throw new DatasetError("canceled", "the connection to the engine is closed");
  }

  /** Ends the query, and resolves when the engine has stopped working on it. */
  close(): Promise<void> {
    return (this.#closing ??= this.#release().finally(this.#closed.resolve));
  }

  async #release(): Promise<void> {
    this.scope.signal.removeEventListener("abort", this.#end);
    this.#end();
    await this.#lastCall;
    // This fails only in a thread that is ending, which takes the engine with it.
    if (this.#result !== undefined) await this.#enter(() => this.#closeResult()).catch(() => undefined);
    this.loans.takeBack();
    runNativeSync(this.#isAsNew ? this.#parts.recycle : () => this.#native.closeSync());
    this.#releaseSpillDirectory?.();
    if (this.onClose !== undefined) await this.onClose();
  }

  /**
   * Computes the first rows within the restartable call. Later fetches are pinned, because the caller has seen rows by
   * then.
   */
  async #stream(sql: string): Promise<NativeResult> {
    this.#isAsNew = false;
    const result = (this.#result = new NativeResult(await this.#native.stream(sql)));
    try {
      await result.prefetch(admission?.blocksPinnedCalls === true ? prefetchedChunksMax : 1);
      // An interrupt that came too late for these rows would end the next fetch.
      if (this.#interrupting !== undefined) throw new DatasetError("canceled", "the query was interrupted");
      return result;
    } catch (thrown) {
      await this.#closeResult();
      throw thrown;
    }
  }

  async #runWhole<T>(text: string, read: (result: DuckDBMaterializedResult) => T | Promise<T>): Promise<T> {
    const result = await this.#native.run(text);
    try {
      this.onStatementEnd?.(text);
      return await read(result);
    } finally {
      result.closeSync();
    }
  }

  #statement<T>(sql: string, kind: CallKind, run: (text: string) => Promise<T>): Promise<T> {
    // `setseed` is the only function that changes its connection.
    if (/setseed/i.test(sql)) this.#isAsNew = false;
    const text = this.#ended.signal.aborted ? sql : this.loans.prepare(sql);
    return this.#call(kind, async () => {
      this.#releaseSpillDirectory ??= this.#parts.holdSpillDirectory();
      if (this.#result !== undefined) await this.#closeResult();
      await this.#parts.macros.provide(text);
      if (text.includes("tutti_js_xxhash")) await loadXxhash64();
      this.throwIfEnded();
      return await run(text);
    });
  }

  #call<T>(kind: CallKind, run: () => Promise<T>): Promise<T> {
    const attempt = (): Promise<T> => {
      this.throwIfEnded();
      return this.#enter(run);
    };
    const preempt = kind === "restartable" ? this.#keepInterrupting : undefined;
    const onWait = (): (() => void) => this.scope.beginWait();
    const call = this.#lastCall.then(() =>
      kind === "brief" || admission === undefined
        ? attempt()
        : admission.run({ attempt, preempt, onWait, isStuck: this.#isStuck, signal: this.#ended.signal }),
    );
    this.#lastCall = call.then(
      () => undefined,
      () => (this.#isAsNew = false),
    );
    return call.catch((thrown: unknown) => {
      this.throwIfEnded();
      throw thrown;
    });
  }

  /** All native calls go through here, because a thread must not end in the middle of one. */
  async #enter<T>(run: () => Promise<T>): Promise<T> {
    this.#isInCall = true;
    try {
      return await runNative(run, { interrupt: this.#interrupt, callsBack: this.loans.callsBack() });
    } finally {
      this.#isInCall = false;
      clearInterval(this.#interrupting);
      this.#interrupting = undefined;
    }
  }

  async #closeResult(): Promise<void> {
    await this.#result?.close(this.#interrupt);
    this.#result = undefined;
  }

  readonly #interrupt = (): void => {
    this.#isAsNew = false;
    this.#native.interrupt();
  };

  readonly #keepInterrupting = (): void => {
    if (!this.#isInCall) return;
    this.#interrupt();
    this.#interrupting ??= setInterval(() => {
      this.#interrupt();
      if (this.#ended.signal.aborted) this.#ignoredInterruptCount += 1;
      if (this.#isStuck()) this.scope.reportStuck();
    }, interruptEveryMs);
  };

  readonly #isStuck = (): boolean => this.#ignoredInterruptCount >= ignoredInterruptsMax;

  readonly #end = (): void => {
    clearInterval(this.#reporting);
    // The default reason would cost a stack trace for each query.
    this.#ended.abort("ended");
    this.#keepInterrupting();
  };
}

function progressOf(native: DuckDBConnection): QueryProgress | undefined {
  const { percentage, rows_processed: rowsDone, total_rows_to_process: rowsTotal } = native.progress;
  // The engine reports a negative percentage if it does not know the progress.
  if (percentage < 0) return undefined;
  return { share: Math.min(1, percentage / 100), rowsDone: Number(rowsDone), rowsTotal: Number(rowsTotal) };
}

/** Most of these results have only primitive values, which need none of the library's converters to be compiled. */
function rowsOf(result: DuckDBMaterializedResult): Promise<readonly (readonly unknown[])[]> {
  return result.convertRows<unknown>((value, type) =>
    typeof value === "object" && value !== null ? JSDuckDBValueConverter(value, type, JSDuckDBValueConverter) : value,
  );
}
