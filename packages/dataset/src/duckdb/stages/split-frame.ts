import type { QueryRun } from "../../frame/session/frame-engine.ts";
import { cutPlan } from "../../plan/physical/cut-plan.ts";
import type { ResolvedPlan } from "../../plan/resolved-plan.ts";
import type { FrameSplit } from "../../rdd/frame-split.ts";
import type { LeafPlan } from "../../plan/physical/physical-plan.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { cutRows } from "./cut-rows.ts";
import type { EngineHost } from "./engine-host.ts";
import { jsFunctionIds } from "../connection/js-plan-functions.ts";
import { splitRange, splitScan } from "./split-leaf.ts";
import type { QuerySplit, SplitWork } from "./split-work.ts";

interface SplitFrameOptions {
  readonly count: number;
  readonly run: QueryRun;
  readonly host: EngineHost;
}

/**
 * Cuts a frame into parts for tasks. If each row depends on one row of files or of a range, tasks run the query on their parts of
 * those. All other queries run here first.
 */
export async function splitFrame(plan: ResolvedPlan, options: SplitFrameOptions): Promise<readonly FrameSplit[]> {
  const { timeZone } = options.host;
  const { schema } = plan;
  const queries = await rowByRow(plan, options);
  const split = (rows: SplitWork["rows"]): FrameSplit => ({ kind: "work", schema, work: { timeZone, rows } });
  if (queries !== undefined) return queries.map(split);
  const parts = await options.host.execute(plan, cutRows(schema, options.count), options.run);
  return parts.map((pieces) => split({ kind: "pieces", pieces }));
}

async function rowByRow(plan: ResolvedPlan, { count, host }: SplitFrameOptions): Promise<QuerySplit[] | undefined> {
  if (jsFunctionIds(plan).size > 0) return undefined;
  const { stages } = cutPlan(plan, { broadcastBytesMax: 0, bytesOf: () => Infinity });
  const [stage, ...others] = stages;
  const [branch, ...more] = stage?.branches ?? [];
  if (branch === undefined || others.length > 0 || more.length > 0 || branch.source.kind !== "leaf") return undefined;
  const { leaf, name } = branch.source;
  if (leaf.kind !== "scan" && leaf.kind !== "range") return undefined;
  // The table is closed before the tasks of the RDD run.
  if (leaf.kind === "scan" && leaf.scan.format === "table") return undefined;
  return await host.withConnection(async (connection) => {
    const parts = leaf.kind === "range" ? splitRange(leaf, count) : await splitFiles(leaf, { connection, count, host });
    if (parts === undefined) return undefined;
    const [query, wideQuery] = [
      await host.compile(branch.plan, connection, { isWide: false }),
      await host.compile(branch.plan, connection, { isWide: true }),
    ];
    return parts.map((part): QuerySplit => ({ kind: "query", query, wideQuery, leaf: { name, query: part } }));
  });
}

interface SplitFilesOptions {
  readonly connection: EngineConnection;
  readonly count: number;
  readonly host: EngineHost;
}

/** undefined: the engine reads copies of the files, which other machines do not see. */
async function splitFiles(
  leaf: Extract<LeafPlan, { kind: "scan" }>,
  { connection, count, host }: SplitFilesOptions,
): Promise<string[] | undefined> {
  const found = await host.find(leaf.scan, connection);
  if (found.isCopied) return undefined;
  return (await splitScan(leaf, found, { connection, count, isFine: false })).map(({ query }) => query);
}
