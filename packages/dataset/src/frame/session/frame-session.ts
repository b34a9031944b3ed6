import type { QueryScope } from "../../base/queries/query-scope.ts";
import type { TableReads } from "../../base/queries/table-reads.ts";
import { createSpools, type Spools } from "../../files/spool.ts";
import type { Schema } from "../../plan/types/data-type.ts";
import { createAttachment, type Attachment } from "../../plan/nodes/attachment.ts";
import type { PlanNode } from "../../plan/nodes/plan-node.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import { ActiveStreams } from "./active-streams.ts";
import { AttachedRows, type ComputeRows } from "./attached-rows.ts";
import { FrameCaches } from "./frame-caches.ts";
import type { EngineUsage, FrameEngine, LocalRows, QueryRun } from "./frame-engine.ts";
import type { FrameHost } from "./frame-host.ts";
import { KeptResults } from "./kept-results.ts";
import { createPlanAnalysis, type PlanAnalysis } from "./plan-analysis.ts";
import { QueryPlanner } from "./query-planner.ts";
import { ReusedRows } from "./reused-rows.ts";
import { RunningQueries } from "./running-queries.ts";
import type { RunningQuery } from "./running-query.ts";
import { walkPlan } from "../../plan/nodes/walk-plan.ts";

/** A query that the engine can run now. */
export interface PreparedQuery {
  readonly engine: FrameEngine;
  readonly plan: ResolvedPlan;
  readonly run: QueryRun;
}

/** The state of the frames of a context: their plans, their rows and their running queries. */
export interface FrameSession extends PlanAnalysis {
  readonly host: FrameHost;
  readonly queries: RunningQueries;
  readonly caches: FrameCaches;
  readonly planner: QueryPlanner;
  readonly streams: ActiveStreams;
  /** Stores a buffer or a stream, and returns the paths of a scan for it. */
  readonly spool: Spools["add"];
  /** Computes the cached frames and deferred rows that a query reads. */
  readonly prepare: (query: RunningQuery, resolved: ResolvedPlan) => Promise<PreparedQuery>;
  /** True if `prepare` may have something to compute. */
  readonly needsPreparing: (plan: ResolvedPlan) => boolean;
  /** Like `prepare`, for a plan that runs later. */
  readonly keep: (plan: ResolvedPlan, scope: QueryScope) => Promise<void>;
  /** Returns the rows from JavaScript that a plan reads, without those that a query would compute first. */
  readonly presentRowsOf: (plan: ResolvedPlan) => ReadonlyMap<string, LocalRows>;
  /** Creates a plan for rows from JavaScript. The rows live as long as the plan. */
  readonly local: (rows: LocalRows, reads?: TableReads) => PlanNode;
  /** Like `local`, for rows that are computed when a query first needs them. */
  readonly later: (schema: Schema, compute: ComputeRows) => PlanNode;
  /** Returns the number of rows of a kept result. undefined: it is not computed yet, or the engine does not tell. */
  readonly keptRowCount: (attachment: string) => number | undefined;
  readonly release: (...attachments: readonly string[]) => Promise<void>;
  readonly usage: () => Promise<EngineUsage & { readonly cachedCount: number; readonly storedBytes: number }>;
  /** Ends the running queries, and releases everything. */
  readonly close: () => Promise<void>;
}

export function createFrameSession(host: FrameHost): FrameSession {
  const spools = createSpools();
  const rows = new AttachedRows();
  const caches = new FrameCaches((attachment) => kept.release([attachment]));
  const reused = new ReusedRows(caches, () => host.newKey());
  const planner = new QueryPlanner(host, caches);
  const kept: KeptResults = new KeptResults(host, rows, planner);
  const queries = new RunningQueries(host, (query) => host.sql.commands.turnOf(query));
  const analysis = createPlanAnalysis(host, {
    spools,
    planner,
    caches,
    withRows: (given, scope, use) => kept.use(given, scope, (plan) => use(plan, { scope, local: rows.allOf(plan) })),
  });
  const keptRowCount = (attachment: string): number | undefined => kept.rowCountOf(attachment);
  const newAttachment = (): Attachment => createAttachment(host.newKey());
  return {
    ...analysis,
    host,
    queries,
    caches,
    planner,
    streams: new ActiveStreams(host.observer),
    spool(content, options) {
      host.checkOpen();
      return spools.add(content, options);
    },
    async prepare(query, resolved) {
      const { scope, onProgress } = query;
      // Tasks get rows in memory without a copy in the engine.
      const engine = await host.engine();
      const isHere = engine.embedded !== undefined && !host.isRemote();
      const plan = await kept.compute(isHere ? reused.read(resolved, rows.presentOf(resolved)) : resolved, query);
      return {
        engine,
        plan,
        run: { scope, onProgress, local: rows.allOf(plan), keptRowCount },
      };
    },
    needsPreparing(plan) {
      let isPending = false;
      walkPlan(plan, (node) => {
        isPending ||=
          node.kind === "local"
            ? rows.isPending(node.attachment)
            : node.kind === "kept" && keptRowCount(node.attachment) === undefined;
      });
      return isPending;
    },
    keep: (plan, scope) => kept.use(plan, scope, () => Promise.resolve()),
    presentRowsOf: (plan) => rows.presentOf(plan),
    local(given, reads) {
      const attachment = newAttachment();
      rows.attach(attachment, given, reads);
      return analysis.node({ kind: "local", attachment, schema: given.schema, rowCount: given.rowCount });
    },
    later(schema, compute) {
      const attachment = newAttachment();
      rows.attachLater(attachment, compute);
      return analysis.node({ kind: "local", attachment, schema, rowCount: 0 });
    },
    keptRowCount,
    release: (...attachments) => kept.release(attachments),
    async usage() {
      const engine = queries.scope.signal.aborted ? undefined : await host.loadedEngine();
      const ofEngine = (await engine?.embedded?.usage()) ?? { memoryBytes: 0, spilledBytes: 0 };
      return { ...ofEngine, cachedCount: kept.count, storedBytes: rows.storedBytes };
    },
    async close() {
      await queries.close();
      await kept.close();
      await (await host.loadedEngine())?.embedded?.close();
      await Promise.all([rows.close(), spools.close()]);
    },
  };
}
