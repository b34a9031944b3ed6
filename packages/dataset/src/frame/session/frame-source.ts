import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import type { Rdd } from "../../rdd/rdd.ts";
import type { AnyFrame, Literal, Row, RowOf, Shape, ShapeOfRows } from "../columns/column-types.ts";
import type { Column } from "../columns/column.ts";
import type { Struct } from "../columns/schema.ts";
import { inBatches, storeBatches, storeRdd, type StoreParts } from "../computed/store-rows.ts";
import { createFrame, frameOfRdd } from "../data-frame-handle.ts";
import type { DataFrame } from "../data-frame.ts";
import { arrowInMemory, isArrowInput, type ArrowInput } from "../formats/arrow/arrow-rows.ts";
import { createFrameReader, type FrameReader } from "../io/frame-reader.ts";
import { rowsInMemory } from "../rows/rows-in-memory.ts";
import type { SqlResult, SqlScriptOptions } from "../sql/session/run-script.ts";
import { SqlSession, type SqlAccess } from "../sql/session/sql-session.ts";
import { sqlLookups, sqlMembers } from "../sql/sql-members.ts";
import type { FrameEngine, LocalRows } from "./frame-engine.ts";
import type { FrameHost, SqlDialect } from "./frame-host.ts";
import { createFrameSession, type FrameSession } from "./frame-session.ts";

/** The views of a context. */
export interface Catalog {
  /** Returns the names of the views. */
  listTables(): readonly string[];
  /** True if a view has this name. */
  tableExists(name: string): boolean;
  /** Removes a view. Returns false if it does not exist. */
  dropTempView(name: string): boolean;
}

/** Gives functions their names in Spark SQL. */
export interface UdfRegistration {
  /** Lets `sparkSql` and `expr` call a function of columns, such as the result of `udf`. It replaces one of the same name. */
  register(name: string, fn: (...columns: never[]) => Pick<Column<never>, "isNull">): void;
}

/** Values and frames of an SQL text, by name or in order. */
export type SqlParameters = Readonly<Record<string, SqlParameter>> | readonly SqlParameter[];

type SqlParameter = SqlValue | AnyFrame;
type SqlValue = Literal | readonly SqlValue[];

/** Creates frames. */
export interface FrameSource {
  /** Creates frames from files and tables. */
  readonly read: FrameReader;
  /** Lists and drops views. */
  readonly catalog: Catalog;
  /**
   * Creates a frame of rows of the program. With a struct, the rows are checked against it. Without one, their values
   * decide the types: numbers are doubles, bigints are 64-bit integers, and dates are instants. The call blocks the event loop while
   * it checks the rows; in a server, use `readRows` for many.
   */
  createDataFrame<S extends Shape>(rows: Iterable<RowOf<S>>, schema: Struct<S>): DataFrame<S>;
  /** Creates a frame of a table of `apache-arrow`. Its schema decides the types, unless a struct declares them. */
  createDataFrame<S extends Shape = Row>(table: ArrowInput, schema?: Struct<S>): DataFrame<S>;
  createDataFrame<R extends object>(rows: Iterable<R>): DataFrame<ShapeOfRows<R>>;
  /** Creates a frame of rows from an async source. It lets the event loop turn, and stores many rows in temporary files. */
  readRows<S extends Shape>(rows: AsyncIterable<RowOf<S>>, schema: Struct<S>): Promise<DataFrame<S>>;
  /** Runs a job and creates a frame of the elements of an RDD, which must be objects. Unlike `toDF`, it runs the job at once. */
  rddToFrame<S extends Shape>(rdd: Rdd<RowOf<S>>, schema: Struct<S>): Promise<DataFrame<S>>;
  /** Creates a frame with the column `id`: integers from `start` to `end`, without `end`. Default of `start`: 0. */
  rangeFrame(end: number | bigint): DataFrame<{ readonly id: bigint }>;
  rangeFrame(start: number | bigint, end: number | bigint, step?: number | bigint): DataFrame<{ readonly id: bigint }>;
  /** Returns a view by its name, or a table of the warehouse or of the option `catalog`, such as `db.sales`. */
  table(name: string): DataFrame;
  /**
   * Runs a statement in Spark SQL. It has the same meaning in this process, on workers, on streams and on Spark. `${frame}` inserts
   * a relation, and any other `${value}` inserts a value, never text of the query. The text can also name views and tables.
   * A command such as `INSERT` starts at the call and runs once; `collect` waits for it.
   *
   * ```ts
   * import { createContext } from "@tutti/dataset";
   *
   * const tutti = createContext();
   * const sales = tutti.createDataFrame([{ shop: "north", units: 2 }, { shop: "north", units: 3 }]);
   * const totals = tutti.sparkSql`select shop, sum(units) as units from ${sales} where units > ${1} group by shop`;
   * console.log(await totals.first()); // => { shop: 'north', units: 5 }
   * await tutti.close();
   * ```
   */
  sparkSql<S extends Shape = Row>(parts: TemplateStringsArray, ...holes: readonly SqlParameter[]): DataFrame<S>;
  /** The same for a string. `:name` is a value or a frame of `parameters`; with an array, each `?` is the next one. */
  sparkSql<S extends Shape = Row>(text: string, parameters?: SqlParameters): DataFrame<S>;
  /** Runs the statements of a script in Spark SQL in order, and stops at the first error. Returns the results of its queries. */
  runSqlScript(script: string | AsyncIterable<string>, options?: SqlScriptOptions): Promise<readonly SqlResult[]>;
  /** The JavaScript functions of Spark SQL. */
  readonly udf: UdfRegistration;
  /**
   * Runs SQL of the engine on frames, or Spark SQL if the context has `sqlDialect: "spark"`.
   * `${frame}` inserts a relation, and any other `${value}` inserts a value, never
   * text of the query. The text can also name views. It cannot read anything else.
   */
  sql<S extends Shape = Row>(parts: TemplateStringsArray, ...holes: readonly SqlParameter[]): DataFrame<S>;
  /**
   * The same for a text that the program holds. `:name` in it is a value or a frame of the second argument; with an array, each
   * `?` is the next one.
   */
  sql<S extends Shape = Row>(text: string, parameters: SqlParameters): DataFrame<S>;
}

export interface SourceParts extends Pick<
  FrameHost,
  | "checkOpen"
  | "newKey"
  | "toRdd"
  | "createRdd"
  | "ownsRdd"
  | "observer"
  | "warnings"
  | "slotCount"
  | "isRemote"
  | "startStream"
  | "explainStream"
  | "reportStream"
  | "timeZone"
  | "isOnSpark"
> {
  /** Called once, when a frame first needs the engine. */
  readonly openEngine: () => Promise<FrameEngine>;
  readonly sqlDialect: SqlDialect | undefined;
  readonly sqlAccess: SqlAccess;
}

/** The frames of a context, and what the context must call. */
export interface Frames {
  readonly source: FrameSource;
  readonly session: FrameSession;
  readonly rddToFrame: (rdd: Pick<Rdd<unknown>, "collect">, schema: Struct<unknown>) => unknown;
  readonly close: () => Promise<void>;
}

/** Creates the frames of one context. */
export function createFrameSource({ openEngine, sqlDialect, sqlAccess, ...parts }: SourceParts): Frames {
  const sql: SqlSession = new SqlSession(sqlAccess, () => session);
  let loading: Promise<FrameEngine> | undefined;
  const engine = async (): Promise<FrameEngine> => {
    parts.checkOpen();
    return await (loading ??= openEngine());
  };
  const session: FrameSession = createFrameSession({
    ...parts,
    engine,
    loadedEngine: () => loading,
    frames: () => source,
    sql,
    sqlDialect,
    ...sqlLookups(() => session),
  });
  const fromRows = <F>(rows: Iterable<unknown> | ArrowInput, schema: Struct<unknown> | undefined): F => {
    if (rows === null || typeof rows !== "object" || !(Symbol.iterator in rows)) {
      throw new DatasetError(
        "invalid-argument",
        `createDataFrame: rows must be an array or another iterable, got ${shorten(rows)}`,
      );
    }
    if (isArrowInput(rows)) return createFrame<F>(session, session.local(arrowInMemory(rows, schema?.schema)));
    const list = Array.isArray(rows) ? (rows as readonly Row[]) : ([...rows] as Row[]);
    return createFrame<F>(session, session.local(rowsInMemory(list, schema?.schema)));
  };
  const store = <F>(
    name: string,
    struct: Struct<unknown>,
    read: (parts: StoreParts) => Promise<LocalRows>,
  ): Promise<F> =>
    session.queries.run({ name, options: {} }, async (query) => {
      const reads = query.scope.collectReads({ isRetained: true });
      const rows = await read({ host: session.host, schema: struct?.schema, scope: query.scope });
      query.rowCount = rows.rowCount;
      return createFrame<F>(session, session.local(rows, reads));
    });
  const source: FrameSource = {
    read: createFrameReader(session),
    ...sqlMembers(session),
    createDataFrame: <F>(rows: Iterable<unknown> | ArrowInput, schema?: Struct<unknown>): F =>
      fromRows<F>(rows, schema),
    readRows: (rows, struct) =>
      store("readRows", struct, (parts) => storeBatches(inBatches(rows, parts.scope.signal), parts)),
    rddToFrame: (rdd, struct) => store("rddToFrame", struct, (parts) => storeRdd(rdd, parts)),
    rangeFrame(first: number | bigint, second?: number | bigint, step: number | bigint = 1) {
      const [start, end] = second === undefined ? [0, first] : [first, second];
      const [from, to, by] = [start, end, step].map(wholeText);
      if (by === "0") throw new DatasetError("invalid-argument", "rangeFrame: step must not be 0");
      return createFrame(session, session.node({ kind: "range", start: from ?? "", end: to ?? "", step: by ?? "" }));
    },
  };
  return {
    source,
    session,
    rddToFrame: (rdd, schema) => frameOfRdd(session, rdd, schema),
    close: () => session.close(),
  };
}

/** Throws `invalid-argument` unless the option `sqlDialect` is valid or missing. */
export function checkSqlDialect(dialect: unknown): void {
  if (dialect === undefined || dialect === "duckdb" || dialect === "spark") return;
  throw new DatasetError("invalid-argument", `sqlDialect must be "duckdb" or "spark", got ${shorten(dialect)}`);
}

function wholeText(value: number | bigint): string {
  if (typeof value === "bigint" || Number.isSafeInteger(value)) return String(value);
  throw new DatasetError("invalid-argument", `rangeFrame: start, end and step must be integers, got ${shorten(value)}`);
}
