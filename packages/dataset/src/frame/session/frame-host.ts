import type { StreamReport } from "@tutti/runtime";
import type { ContextWarnings } from "../../base/warnings/context-warnings.ts";
import type { Query, QueryInput } from "../../plan/nodes/syntax-tree.ts";
import type { PlanNode } from "../../plan/nodes/plan-node.ts";
import type { Lineage } from "../../rdd/planning/lineage.ts";
import type { Rdd } from "../../rdd/api/rdd.ts";
import type { StreamOptions, StreamQuery } from "../streams/stream-query.ts";
import type { DataFrame } from "../data-frame.ts";
import type { TextNames } from "../sql/session/link-text.ts";
import type { SqlSession } from "../sql/session/sql-session.ts";
import type { FrameEngine } from "./frame-engine.ts";
import type { FrameSession } from "./frame-session.ts";
import type { FrameSource } from "./frame-source.ts";
import type { QueryObserver } from "./running-queries.ts";
import type { QueryScope } from "../../base/queries/query-scope.ts";
import type { DetachedProgram } from "../../base/detached/detached-program.ts";

export type StartStream = (
  session: FrameSession,
  plan: PlanNode,
  call: { readonly target: unknown; readonly options: StreamOptions },
) => Promise<StreamQuery>;

/**
 * The SQL that `sql`, `selectExpr` and `filter("…")` take. `duckdb` is the SQL of the engine, which on Spark is
 * Spark's.
 */
export type SqlDialect = "duckdb" | "spark";

/** Shows the progress of streams to those who watch the executor. */
export interface StreamWatch {
  readonly report: (report: StreamReport) => void;
  /** True if a page or a listener shows the reports, so that asking the sources for their lag is worth it. */
  readonly isShown: () => boolean;
}

/** A temporary view. */
export interface View {
  readonly name: string;
  /** The current plan. It can change if the view reads other views. */
  readonly plan: PlanNode;
  /** Names of the views whose replacement it follows, in lower case. */
  readonly reads?: readonly string[];
  /** Records its columns before later commands change its tables. undefined: no table can change them. */
  readonly fixColumns?: ((scope: QueryScope) => Promise<void>) | undefined;
}

/** The parts of the context that frames use. */
export interface FrameHost {
  readonly frames: () => FrameSource;
  /** Loads the engine at the first call. Throws `executor-closed` if the context is closed. */
  readonly engine: () => Promise<FrameEngine>;
  /** Returns the engine if it is loaded, also while the context is closing. */
  readonly loadedEngine: () => Promise<FrameEngine> | undefined;
  readonly checkOpen: () => void;
  readonly newKey: () => string;
  readonly sql: SqlSession;
  readonly frameOf: (plan: PlanNode) => DataFrame;
  /** undefined: the program has not chosen one, so its text is Spark SQL. */
  readonly sqlDialect: SqlDialect | undefined;
  /** `spark`: readers infer Spark's types, and columns take its implicit casts. */
  readonly conventions?: "spark" | undefined;
  /** Returns the plan of a relation that a text in Spark SQL names. */
  readonly planOfInput: (input: QueryInput, sql: string) => PlanNode;
  /** Returns the plan of a `filter` or a `selectExpr` in Spark SQL. The frame is the first input of the text. */
  readonly planOfClause: (input: PlanNode, clause: { readonly text: TextNames; readonly query: Query }) => PlanNode;
  readonly toRdd: (rows: readonly unknown[]) => Rdd<unknown>;
  readonly createRdd: (lineage: Lineage) => Rdd<unknown>;
  /** True if an RDD belongs to this context. */
  readonly ownsRdd?: (rdd: unknown) => boolean;
  readonly observer?: QueryObserver;
  /** undefined: the executor is not detached. */
  readonly detached?: DetachedProgram | undefined;
  readonly warnings: ContextWarnings;
  /** Number of tasks that run at once. */
  readonly slotCount: () => number;
  /** True if tasks run in other processes. */
  readonly isRemote: () => boolean;
  /** The zone of dates and local times, which `SET TIME ZONE` changes. undefined: the engine has its own setting. */
  timeZone?: string;
  /** True if the engine is Spark, where JavaScript needs an upload and expressions do not. */
  readonly isOnSpark?: true;
  /** Starts a query on a stream. Loads the code for it at the first call. */
  readonly startStream: StartStream;
  /** Describes the state of a query on a stream. undefined: the engine does not keep it in this process. */
  readonly explainStream?: (session: FrameSession, plan: PlanNode) => Promise<readonly string[]>;
  readonly streamWatch: StreamWatch;
}
