import type { QueryScope } from "../../base/queries/query-scope.ts";
import type { OutputCommitter } from "../../files/commits/output-committer.ts";
import type { SaveMode } from "../../files/save-mode.ts";
import type { ColumnBatch } from "../../plan/types/column-batch.ts";
import type { Schema } from "../../plan/types/data-type.ts";
import type { Expression } from "../../plan/nodes/expression.ts";
import type { FileFormat, RowLayout, ScanNode } from "../../plan/nodes/plan-node.ts";
import type { ResolvedPlan, TextFlow, TextPlan, Resolved } from "../../plan/nodes/resolved-plan.ts";
import type { TextFacts } from "../../plan/nodes/text-facts.ts";
import type { FrameJob } from "../../rdd/frame-sink.ts";
import type { FrameSplit } from "../../rdd/frame-split.ts";
import type { AsyncStep } from "../computed/map-async.ts";
import type { QueryOptions } from "../data-frame.ts";
import type { WriteOptions } from "../io/frame-writer.ts";
import type { AnyTableSink, TableWrite, WriteJob } from "../tables/table-sink.ts";
import type { WriteRules } from "../tables/write-rules.ts";
import type { RowsInMemory } from "../../values/rows-in-memory.ts";
import type { StringWarning } from "../../formats/text/string-columns.ts";
import type { EnginePlanning } from "./planner-passes.ts";

/** Rows from JavaScript that are too many for the heap. */
export interface StoredRows {
  readonly schema: Schema;
  readonly rowCount: number;
  readonly columns?: never;
  /** Their estimated size without compression. */
  readonly bytes: number;
  /** Returns Parquet files of this machine with the rows in their order. */
  readonly files: (scope: QueryScope) => Promise<readonly string[]>;
  /** Returns the outputs under which workers keep the rows. undefined: the driver has them. */
  readonly partitions?: (scope: QueryScope) => Promise<{ readonly key: string; readonly count: number }>;
  readonly release: () => Promise<void>;
}

/** The rows of a node of the kind `local`. */
export type LocalRows = RowsInMemory | StoredRows;

/** Checks and stores rows from JavaScript batch by batch. */
export interface RowStore {
  /** undefined: the store is on other machines, so it takes only rows that their tasks compute. */
  readonly storeBatches?: (
    schema: Schema,
    batches: AsyncIterable<readonly unknown[]>,
    scope: QueryScope,
  ) => Promise<LocalRows>;
  readonly storeRdd: (schema: Schema, job: FrameJob, scope: QueryScope) => Promise<LocalRows>;
  /** Runs an asynchronous step in tasks. Resolves to undefined if it cannot be sent there. */
  readonly storeMapped?: (
    mapped: {
      readonly schema: Schema;
      readonly step: AsyncStep;
      readonly split: (scope: QueryScope) => Promise<readonly FrameSplit[]>;
    },
    scope: QueryScope,
  ) => Promise<LocalRows | undefined>;
}

export interface EngineUsage {
  readonly memoryBytes: number;
  readonly spilledBytes: number;
}

export interface QueryRun {
  readonly scope: QueryScope;
  readonly onProgress?: QueryOptions["onProgress"] | undefined;
  /** The id of the `WriteJob` that gets the rows. */
  readonly writeId?: string | undefined;
  /** True if the caller keeps all rows, so that the engine need not hand them out as it computes them. */
  readonly keepsAllRows?: boolean;
  /** Returns the number of rows of a kept result. undefined: it is not known. */
  readonly keptRowCount?: (attachment: string) => number | undefined;
  /** Rows from JavaScript that the plan reads, by the ids of their attachments. */
  readonly local: ReadonlyMap<string, LocalRows>;
  /** True if the query runs only for its profile. Its batches then need no columns. */
  readonly isAnalyzed?: boolean;
  /** True if the rows of the result need a defined order. */
  readonly isOrdered?: boolean | undefined;
}

/** Returns the options for the transfers of a query. Stores and Spark's server need only its signal. */
export function transferOptionsOf({
  scope,
  onProgress,
}: QueryRun): Pick<QueryRun, "onProgress"> & Pick<QueryScope, "signal"> {
  return { signal: scope.signal, onProgress };
}

export interface SchemaRun extends QueryRun {
  /**
   * Conditions that hold for all rows that are used of a scan. The engine may infer the columns without the files that
   * they exclude.
   */
  readonly conditions?: readonly Expression[];
  /** Gets the columns of a scan that stay strings, although they look like numbers or dates. */
  readonly onStrings?: ((columns: readonly StringWarning[]) => void) | undefined;
  /** True if the query probably needs only the first rows of a scan, or their number. */
  readonly isShort?: boolean | undefined;
}

/** The destination of a written result. */
export interface SaveTarget {
  /** The output directory. It appears whole or not at all. */
  readonly directory: string;
  readonly mode: SaveMode;
  readonly format: FileFormat;
  readonly options: Omit<WriteOptions, keyof QueryOptions>;
  /** Columns whose values name the folders of the files, outermost first. Empty: no folders. */
  readonly partitionBy: readonly string[];
  /** Default: that of the store, which commits whole outputs. */
  readonly committer?: OutputCommitter;
  /** undefined: the engine decides the number of files. */
  readonly layout?: RowLayout | undefined;
}

/** A table of the engine's catalog. */
export interface TableTarget {
  /** The name with its catalog and schema, such as `prod.sales.daily`. */
  readonly table: string;
  readonly mode: SaveMode;
  /** The format of a new table. undefined: the engine's own choice. */
  readonly format: string | undefined;
  readonly partitionBy: readonly string[];
  readonly layout?: RowLayout | undefined;
  /** True if the table must exist. Columns then go to its columns by position. */
  readonly isInsert: boolean;
}

/** A write that a sink has begun. */
export interface SinkTarget {
  readonly sink: AnyTableSink;
  readonly job: WriteJob;
  readonly write: TableWrite<unknown, unknown>;
  readonly rules: WriteRules;
}

/** The outcome of the tasks of a write. */
export interface StagedRows {
  /** The argument of the commit. */
  readonly results: readonly unknown[];
  readonly rowCount: number;
}

/** Replaces some rows of a table in one transaction. */
export interface TableUpdate {
  /** Removes the rows for which this is true, and those whose `column` has one of the values of `among`. */
  readonly where: Resolved;
  readonly among?: { readonly column: number; readonly values: ResolvedPlan } | undefined;
  /** Returns the new rows for the removed ones. */
  readonly rows: (removed: ResolvedPlan) => ResolvedPlan;
}

/** A table of a query on a stream. Plans read it as this leaf, but cannot be cut into stages then. */
export type StreamTable = Extract<ResolvedPlan, { kind: "input" }>;

/**
 * The connection and the tables of one query on a stream. Calls must not overlap, and their plans must not read files.
 */
export interface StreamEngine {
  /** Returns all rows of a small result, with the values that `schema` describes. */
  readonly rows: (plan: ResolvedPlan, schema: Schema) => Promise<RowsInMemory>;
  /** Creates a table, or replaces all its rows. Like the next two, it returns the number of new rows. */
  readonly replace: (table: StreamTable, rows: ResolvedPlan) => Promise<number>;
  readonly insert: (table: StreamTable, rows: ResolvedPlan) => Promise<number>;
  readonly update: (table: StreamTable, update: TableUpdate) => Promise<number>;
  /** Ends the statement in flight, and drops the tables. */
  readonly close: () => Promise<void>;
}

/** Details of a plan that {@link FrameEngine.explain} can show. */
export type ExplainDetail = "tables" | "stages" | "text";

/** The port behind which an engine runs analysed plans. An engine refuses the nodes and functions that it lacks. */
export interface FrameEngine {
  /** Returns the columns of files, or of a text in the engine's own language. Runs a text only if it is a command. */
  readonly schemaOf: (source: ScanNode | TextPlan, run: SchemaRun) => Promise<Schema>;
  readonly run: (plan: ResolvedPlan, run: QueryRun) => AsyncGenerator<ColumnBatch>;
  /**
   * Computes a result once and keeps it. Nodes of the kind `kept` read it by this id. Returns its number of rows, if
   * that is known.
   */
  readonly keep: (plan: ResolvedPlan, id: string, run: QueryRun) => Promise<number | undefined>;
  /** Releases kept results. Ignores unknown ids. */
  readonly drop: (ids: readonly string[]) => Promise<void>;
  /** Writes a result and returns its number of rows. */
  readonly save: (plan: ResolvedPlan, target: SaveTarget, run: QueryRun) => Promise<number>;
  /** Throws if `save` would reject its target. False if it would write nothing. */
  readonly checkSave: (schema: Schema, target: SaveTarget, scope: QueryScope) => Promise<boolean>;
  /**
   * Describes how the engine runs a plan. undefined: the engine has no such detail, or runs the plan as a single stage.
   */
  readonly explain: (plan: ResolvedPlan, detail: ExplainDetail, run: QueryRun) => Promise<string | undefined>;
  readonly planning: EnginePlanning;
  /** The quote around names in the engine's SQL. */
  readonly nameQuote: '"' | "`";
  /** Heading of the detail `text`. */
  readonly textTitle: string;
  /** Cuts a result into about `count` parts for the tasks of an RDD. */
  readonly split: (plan: ResolvedPlan, count: number, run: QueryRun) => Promise<readonly FrameSplit[]>;
  readonly rowStore: RowStore;
  readonly sinks: StagingSinks | DescribedSinks;
  /** undefined: the engine's SQL is Spark's. */
  readonly dialect?: EngineDialect;
  /** undefined: the engine does not run the batches of streams. */
  readonly streams?: EngineStreams;
  /** undefined: the engine is a server. */
  readonly embedded?: EmbeddedResources;
  /** undefined: the warehouse keeps the tables. */
  readonly catalog?: EngineCatalog;
}

/** The engine calls the sinks in its tasks. */
interface StagingSinks {
  readonly kind: "staging";
  /** Runs the tasks of a write to a sink, without committing it. */
  readonly stage: (plan: ResolvedPlan, target: SinkTarget, run: QueryRun) => Promise<StagedRows>;
  /** Throws if `stage` would reject these columns. */
  readonly check: (schema: Schema, target: SinkTarget) => void;
}

/** The sinks describe their writes to the engine, by their member `spark`. */
interface DescribedSinks {
  readonly kind: "described";
  /** Runs a whole write, and returns the number of rows. */
  readonly write: (
    plan: ResolvedPlan,
    target: Pick<SinkTarget, "sink" | "job"> & Pick<SaveTarget, "layout">,
    run: QueryRun,
  ) => Promise<number>;
}

export interface EngineDialect {
  readonly factsOf: (text: TextPlan, scope: QueryScope) => Promise<TextFacts>;
  /** Returns the parts of a text as the engine must run them. */
  readonly partsOf: (text: TextPlan, scope: QueryScope) => Promise<readonly string[]>;
}

export interface EngineStreams {
  /** Parses a text, and finds out how it uses the inputs that are streams. */
  readonly flowOf: (text: TextPlan, streams: readonly number[]) => Promise<TextFlow>;
  /** `localOf` returns the rows from JavaScript that a plan reads. */
  readonly open: (localOf: (plan: ResolvedPlan) => QueryRun["local"]) => StreamEngine;
  /** Removes the local copies of files that will not be read again. */
  readonly releaseFiles: (names: readonly string[]) => Promise<void>;
}

/** The state of an engine in this process. */
export interface EmbeddedResources {
  /**
   * Called unless a query on the scan directly follows `schemaOf`. Until then, the engine may keep its listing for that
   * query.
   */
  readonly forgetFiles: (scan: ScanNode) => void;
  /** Changes the zone of later queries. */
  readonly setTimeZone: (timeZone: string) => void;
  readonly usage: () => Promise<EngineUsage>;
  /** Ends all statements, and removes temporary files. Called when the context closes. */
  readonly close: () => Promise<void>;
}

/** The engine has its own tables, and runs the commands on them. */
interface EngineCatalog {
  /** True if `schemaOf` needs the rows and kept results that a text reads. */
  readonly needsRows: (text: TextPlan) => boolean;
  /** Writes a result to a table and returns its number of rows. */
  readonly saveTable: (plan: ResolvedPlan, target: TableTarget, run: QueryRun) => Promise<number>;
}
