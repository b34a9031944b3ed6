import type { QueryScope } from "../../base/queries/query-scope.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import type { QueryRun } from "../../frame/session/frame-engine.ts";
import type { ColumnBatch } from "../../plan/types/column-batch.ts";
import type { Schema } from "../../plan/types/data-type.ts";
import type { ScanNode } from "../../plan/nodes/plan-node.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import type { Attempt, AttemptRun } from "../run/attempt.ts";
import type { FoundScan } from "../scan/scan-format.ts";
import type { TaskOptions } from "./engine-options.ts";

export interface CompileOptions {
  /** undefined: the SQL makes no guess. */
  readonly attempt?: Attempt;
  /** Is called if the query only selects from small files. */
  readonly onSmallResult?: () => void;
  /** Sets the width of decimals for a task, which runs its own attempts. */
  readonly isWide?: boolean;
  /** True if the SQL of a task is for a profile. A query that runs next has one if its scope has a profiler. */
  readonly isLabeled?: boolean;
  /** Set if the query runs next. Then the files that it reads are brought to this machine. */
  readonly run?: QueryRun;
}

export type Compile = (plan: ResolvedPlan, connection: EngineConnection, options?: CompileOptions) => Promise<string>;

/** A plan, or a query with the types of its columns. */
export type SqlSource = ResolvedPlan | { readonly sql: string; readonly schema: Schema };

/** Runs SQL on the engine of a context. */
export interface EngineHost {
  readonly taskOptions: TaskOptions;
  /** True if tasks run in other processes. */
  readonly isRemote: boolean;
  readonly withConnection: <T>(use: (connection: EngineConnection) => Promise<T>, scope: QueryScope) => Promise<T>;
  readonly find: (scan: ScanNode, connection: EngineConnection) => Promise<FoundScan>;
  readonly compile: Compile;
  readonly execute: <T>(
    plan: ResolvedPlan,
    use: (query: string, connection: EngineConnection) => Promise<T>,
    run: AttemptRun,
  ) => Promise<T>;
  /** Stores the rows of a plan for the `kept` nodes with this attachment. Returns their number. */
  readonly keep: (plan: ResolvedPlan, id: string, run: AttemptRun) => Promise<number>;
  readonly drop: (ids: readonly string[]) => Promise<void>;
  /** Leaving the loop ends the query. `isShort`: the result is computed at once. */
  readonly stream: (source: SqlSource, run: AttemptRun, isShort?: boolean) => AsyncGenerator<ColumnBatch>;
}
