import type { EngineConnection } from "../connection/engine-connection.ts";
import type { QueryRun } from "../../frame/session/frame-engine.ts";
import type { ColumnBatch } from "../../plan/column-batch.ts";
import type { Schema } from "../../plan/data-type.ts";
import type { ScanNode } from "../../plan/plan-node.ts";
import type { ResolvedPlan } from "../../plan/resolved-plan.ts";
import type { FoundScan } from "../scan/scan-format.ts";

export interface CompileOptions {
  /** True if decimals have room for large sums. */
  readonly isWide?: boolean;
  /** Set if the query runs next. Then the files that it reads are brought to this machine. */
  readonly run?: Pick<QueryRun, "signal" | "onProgress">;
}

export type Compile = (plan: ResolvedPlan, connection: EngineConnection, options?: CompileOptions) => Promise<string>;

/** Functions of the engine that runs in parts need. */
export interface EngineHost {
  readonly timeZone: string;
  readonly withConnection: <T>(use: (connection: EngineConnection) => Promise<T>) => Promise<T>;
  readonly find: (scan: ScanNode, connection: EngineConnection) => Promise<FoundScan>;
  readonly compile: Compile;
  readonly execute: <T>(
    plan: ResolvedPlan,
    use: (query: string, connection: EngineConnection) => Promise<T>,
    run: QueryRun,
  ) => Promise<T>;
  /** Runs a query whose columns have the types of this schema. */
  readonly stream: (query: string, schema: Schema, run: QueryRun) => AsyncGenerator<ColumnBatch>;
}
