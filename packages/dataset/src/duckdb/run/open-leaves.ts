import { inParallel } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { isRemote } from "../../files/location.ts";
import { transferOptionsOf, type QueryRun } from "../../frame/session/frame-engine.ts";
import type { ScanNode } from "../../plan/nodes/plan-node.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import { rowsMaxOf } from "../../plan/nodes/row-bound.ts";
import { inputsOf, nodesOf, walkPlan } from "../../plan/nodes/walk-plan.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { labeledName } from "../profile/column-labels.ts";
import type { FoundScan } from "../scan/scan-format.ts";
import { scanSql } from "../scan/scan.ts";
import type { LeafCompiler } from "../sql/compile-plan.ts";
import { emptySql } from "../sql/exchange-columns.ts";
import type { EngineHost } from "../stages/engine-host.ts";
import { storedRowsSql } from "../stored/stored-rows-sql.ts";
import { plannedTableOf } from "../tables/open-tables.ts";
import { endsAtLimit } from "../scan/compressed-scans.ts";
import type { Attempt } from "./attempt.ts";

interface LeafParts extends Pick<EngineHost, "find"> {
  readonly connection: EngineConnection;
  /** undefined: the query does not run on this connection, so nothing is loaded. */
  readonly run?: QueryRun | undefined;
  /** undefined: only the columns of the query are needed, so kept results and rows of the program need not exist. */
  readonly tableOf?: (id: string) => string;
  /** undefined: the query makes no guess. */
  readonly attempt?: Attempt | undefined;
}

/** Finds the data of the leaves of a plan, and makes it readable for a connection. */
export async function openLeaves(
  plan: ResolvedPlan,
  { connection, run, find, tableOf, attempt }: LeafParts,
): Promise<LeafCompiler & { readonly scans: ReadonlyMap<ScanNode, FoundScan> }> {
  const found = new Map<ScanNode, FoundScan>();
  const loaded = new Map<ScanNode, string | undefined>();
  const scans = columnsOfScans(plan);
  // Listings mostly wait, so they overlap. Other formats may probe or copy their files, and tables have names instead
  // of paths.
  const overlapping = [...scans.keys()].filter(
    ({ format, paths, source }) => format === "parquet" && source === undefined && !paths.some(isRemote),
  );
  const early = new Map(await inParallel(overlapping, async (scan) => [scan, await find(scan, connection)] as const));
  const readsAll = run?.keepsAllRows === true && scans.size > 0 && !endsAtLimit(plan);
  for (const [scan, columns] of scans) {
    if (run !== undefined) loaded.set(scan, await plannedTableOf(scan)?.rows?.load(run));
    const one = early.get(scan) ?? (await find(scan, connection));
    if (run !== undefined) await one.fetch?.([...columns], { ...transferOptionsOf(run), engine: connection, readsAll });
    found.set(scan, one);
  }
  const localIds = new Set(nodesOf(plan).flatMap((node) => (node.kind === "local" ? node.attachment.id : [])));
  const storedFiles = new Map<string, readonly string[]>();
  for (const id of localIds) {
    const rows = run?.local.get(id);
    if (rows?.columns !== undefined) connection.loans.lendRows(id, rows);
    else if (rows !== undefined) storedFiles.set(id, await rows.files((run ?? connection).scope));
  }
  return {
    scans: found,
    leaf(leaf, guard) {
      if (leaf.kind === "scan") {
        const scan = found.get(leaf.scan);
        if (scan === undefined) throw new DatasetError("invalid-plan", "the files of a scan were not resolved");
        // Copies are written only for queries that run.
        if (tableOf === undefined && scan.isCopied) return emptySql(leaf.schema);
        const guess = (): boolean => attempt?.guess("dataRows") === true;
        return loaded.get(leaf.scan) ?? scanSql(leaf.scan, scan, { fields: leaf.schema, guard, guess });
      }
      if (leaf.kind === "input") return `SELECT * FROM "${leaf.name}"`;
      if (tableOf === undefined) return emptySql(leaf.schema);
      if (leaf.kind === "kept") return `SELECT * FROM ${tableOf(leaf.attachment)}`;
      const files = storedFiles.get(leaf.attachment.id);
      if (files !== undefined) return storedRowsSql(leaf, files);
      const rows = `tutti_local('${leaf.attachment.id}', '${leaf.columns.join(",")}')`;
      // The profile does not tell which rows a scan reads, so the filters above it need the labels.
      const labels = run?.scope.profiler && leaf.schema.map(({ name }, position) => labeledName(position, name));
      const names = leaf.columns.map((index, position) => `${labels?.[position] ?? `c${index}`} AS c${position}`);
      return `SELECT ${names.join(", ")} FROM ${rows}${labels ? ` AS own(${labels.join(", ")})` : ""}`;
    },
  };
}

/** Returns the leaves of a plan, and its SQL texts, which may read anything. */
export function dataSourcesOf(plan: ResolvedPlan): readonly ResolvedPlan[] {
  return nodesOf(plan).filter((node) => node.kind === "sql" || inputsOf(node).length === 0);
}

/** Like `rowsMaxOf`, with the sizes of the rows in memory. */
export function rowsMaxIn(plan: ResolvedPlan, run: QueryRun): number {
  return rowsMaxOf(plan, (id) => run.local.get(id)?.rowCount ?? run.keptRowCount?.(id));
}

export function scansIn(plan: ResolvedPlan): readonly ScanNode[] {
  return [...columnsOfScans(plan).keys()];
}

/** Returns the scans of a plan with the columns that it reads. */
function columnsOfScans(plan: ResolvedPlan): ReadonlyMap<ScanNode, ReadonlySet<string>> {
  const scans = new Map<ScanNode, Set<string>>();
  walkPlan(plan, (node) => {
    if (node.kind !== "scan") return;
    const columns = scans.get(node.scan) ?? new Set();
    for (const { name } of node.schema) columns.add(name);
    scans.set(node.scan, columns);
  });
  return scans;
}
