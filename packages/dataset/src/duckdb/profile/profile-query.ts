import type { PlanLine } from "@tutti/runtime";
import { warnLate } from "@tutti/stdx";
import { planLinesMax, type QueryProfiler } from "../../base/queries/query-profiler.ts";
import { openFragmentDirectory } from "../../files/fragment-directory.ts";
import { nodeText } from "../../plan/nodes/explain-plan.ts";
import type { ScanNode } from "../../plan/nodes/plan-node.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import { inputsOf, nodesOf } from "../../plan/nodes/walk-plan.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import type { FoundScan } from "../scan/scan-format.ts";
import { profileStatements } from "./engine-profile.ts";
import { columnsOfTable, cutLine, planLinesOf, type PlanSource } from "./plan-lines.ts";

export interface ProfiledQuery {
  readonly plan: ResolvedPlan;
  readonly scans: ReadonlyMap<ScanNode, FoundScan>;
  readonly profiler: QueryProfiler;
  readonly spillDirectory: string | undefined;
}

/** Profiles the statements of a connection that run a query of the driver. */
export async function profileQuery(connection: EngineConnection, query: ProfiledQuery): Promise<void> {
  const { plan, scans, profiler } = query;
  profiler.setPlanned(plannedLines(plan));
  const sources = sourcesOf(plan, scans);
  const directory = await openFragmentDirectory(query.spillDirectory).catch((thrown: unknown) => {
    // A query that needs no files must not fail because somebody watches it.
    const remedy = "set spillDirectory or TMPDIR to a writable directory";
    warnLate("TUTTI_OPERATION", `queries have no profiles (${(thrown as NodeJS.ErrnoException).code}); ${remedy}`);
  });
  if (directory === undefined) return;
  connection.onClose = () => directory.remove();
  await profileStatements(connection, directory.path, (profile, sql) => {
    if (!sql.includes(" AS labeled(")) return;
    const title = sql.startsWith("CREATE ") ? "rows that the driver keeps" : "in the driver";
    profiler.addPart(title, planLinesOf(profile, { sources, functions: connection.loans.userNames() }));
  });
}

/** Returns the operators of a plan that has not run. */
export function plannedLines(plan: ResolvedPlan): readonly PlanLine[] {
  const lines: PlanLine[] = [];
  const pending = [{ node: plan, depth: 1 }];
  for (let top = pending.pop(); top !== undefined && lines.length <= planLinesMax; top = pending.pop()) {
    lines.push({ depth: top.depth, text: cutLine(nodeText(top.node)) });
    for (const node of inputsOf(top.node).toReversed()) pending.push({ node, depth: top.depth + 1 });
  }
  return lines;
}

/** Returns the names of the scans and kept results of a plan. */
export function sourcesOf(plan: ResolvedPlan, scans: ProfiledQuery["scans"]): readonly PlanSource[] {
  return nodesOf(plan).flatMap((node): PlanSource | [] => {
    if (node.kind === "kept")
      return { keys: [node.attachment], text: nodeText(node), columns: columnsOfTable(node.schema) };
    const found = node.kind === "scan" ? scans.get(node.scan) : undefined;
    if (found === undefined) return [];
    const fields = found.columns.map(({ name, sql }) => [/\bv\d+\b/.exec(sql)?.[0] ?? "", name] as const);
    return {
      keys: found.listed.map(({ source }) => source),
      text: nodeText(node),
      columns: Object.fromEntries(fields),
    };
  });
}
