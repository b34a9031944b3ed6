import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import type { Rdd } from "../../rdd/api/rdd.ts";
import type { Row } from "../../values/row.ts";
import type { Struct } from "../columns/schema.ts";
import { inBatches, storeBatches, storeRdd, type StoreParts } from "../computed/store-rows.ts";
import { createFrame, frameOfRdd } from "../data-frame-handle.ts";
import type { ArrowInput } from "../../formats/arrow/arrow-input.ts";
import { arrowInMemory, isArrowInput } from "../../formats/arrow/arrow-rows.ts";
import { createFrameReader } from "../io/frame-reader-handle.ts";
import { namesOf } from "../frame-arguments.ts";
import { rowsInMemory, tuplesInMemory } from "../../values/rows-in-memory.ts";
import { SqlSession, type SqlAccess } from "../sql/session/sql-session.ts";
import { sqlLookups, sqlMembers } from "../sql/sql-members.ts";
import type { FrameEngine, LocalRows } from "./frame-engine.ts";
import type { FrameHost, SqlDialect } from "./frame-host.ts";
import { createFrameSession, type FrameSession } from "./frame-session.ts";
import type { FrameSource } from "./frame-source.ts";

export interface SourceParts extends Pick<
  FrameHost,
  | "checkOpen"
  | "newKey"
  | "toRdd"
  | "createRdd"
  | "ownsRdd"
  | "observer"
  | "detached"
  | "warnings"
  | "slotCount"
  | "isRemote"
  | "startStream"
  | "explainStream"
  | "streamWatch"
  | "timeZone"
  | "isOnSpark"
  | "conventions"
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
    // The engine's own SQL on Spark is Spark SQL, with all functions of the cluster.
    sqlDialect: sqlDialect ?? parts.conventions ?? (parts.isOnSpark && "duckdb"),
    ...sqlLookups(() => session),
  });
  const fromRows = <F>(
    rows: Iterable<unknown> | ArrowInput,
    given: Struct<unknown> | readonly string[] | undefined,
  ): F => {
    const schema = given as Partial<Struct<unknown>> | undefined;
    if (rows === null || typeof rows !== "object" || !(Symbol.iterator in rows)) {
      throw new DatasetError(
        "invalid-argument",
        `createDataFrame: rows must be an array or another iterable, got ${shorten(rows)}`,
      );
    }
    if (isArrowInput(rows)) return createFrame<F>(session, session.local(arrowInMemory(rows, schema?.schema)));
    const list = Array.isArray(rows) ? (rows as readonly Row[]) : ([...rows] as Row[]);
    const hasNames = Array.isArray(given) && Array.isArray(list[0]);
    const held = hasNames
      ? tuplesInMemory(list, namesOf("createDataFrame", [given]))
      : rowsInMemory(list, schema?.schema);
    return createFrame<F>(session, session.local(held));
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
    createDataFrame: <F>(rows: Iterable<unknown> | ArrowInput, schema?: Struct<unknown> | readonly string[]): F =>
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

/** Throws `invalid-argument` unless the options `conventions` and `sqlDialect` are valid or missing. */
export function checkConventions({
  conventions,
  sqlDialect: dialect,
}: Partial<Record<"conventions" | "sqlDialect", unknown>>): void {
  if (conventions !== undefined && conventions !== "spark")
    throw new DatasetError("invalid-argument", `conventions must be "spark", got ${shorten(conventions)}`);
  if (dialect === undefined || dialect === "duckdb" || dialect === "spark") return;
  throw new DatasetError("invalid-argument", `sqlDialect must be "duckdb" or "spark", got ${shorten(dialect)}`);
}

function wholeText(value: number | bigint): string {
  if (typeof value === "bigint" || Number.isSafeInteger(value)) return String(value);
  throw new DatasetError("invalid-argument", `rangeFrame: start, end and step must be integers, got ${shorten(value)}`);
}
