import { throwIfAborted } from "../../base/aborted.ts";
import { ContextWarnings } from "../../base/context-warnings.ts";
import { isRemote } from "../../files/location.ts";
import { transferOptionsOf, type QueryRun } from "../../frame/session/frame-engine.ts";
import { jsFunctionIds } from "../../frame/session/js-functions.ts";
import type { ColumnBatch } from "../../plan/column-batch.ts";
import type { ResolvedPlan } from "../../plan/resolved-plan.ts";
import { rowsMaxOf } from "../../plan/row-bound.ts";
import { streamedRowsMin } from "../connection/read-chunks.ts";
import { endsAtLimit } from "../scan/compressed-scans.ts";
import { startOfScan } from "../scan/scan-start.ts";
import { scanSql } from "../scan/scan.ts";
import { compilePlan } from "../sql/compile-plan.ts";
import type { EngineHost } from "../stages/engine-host.ts";
import { scansIn } from "./open-leaves.ts";

/** Answers a limit from the start of a large remote file. undefined: the query must read the whole files. */
export async function rowsFromStart(
  plan: ResolvedPlan,
  run: QueryRun,
  host: EngineHost,
): Promise<readonly ColumnBatch[] | undefined> {
  const rowsMax = rowsMaxOf(plan);
  const [scan] = rowsMax < streamedRowsMin && endsAtLimit(plan) && !ContextWarnings.failsOnData ? scansIn(plan) : [];
  // A JavaScript function would be called twice for the same rows.
  if (scan === undefined || scan.source !== undefined || jsFunctionIds(plan).size > 0) return undefined;
  if (scan.format === "parquet" || !scan.paths.some(isRemote)) return undefined;
  const found = await host.withConnection((connection) => host.find(scan, connection), run.scope);
  const batches: ColumnBatch[] = [];
  try {
    const start = await startOfScan(scan, found, transferOptionsOf(run));
    if (start === undefined) return undefined;
    const sql = compilePlan(plan, { leaf: ({ schema }) => scanSql(scan, start, { fields: schema }) });
    for await (const batch of host.stream({ sql, schema: plan.schema }, run)) batches.push(batch);
  } catch {
    // The last row may be cut. The query on the whole files reports every other error again, with its line.
    throwIfAborted(run.scope.signal);
    return undefined;
  }
  return batches.reduce((sum, { rowCount }) => sum + rowCount, 0) === rowsMax ? batches : undefined;
}
