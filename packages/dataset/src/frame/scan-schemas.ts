import type { Schema } from "../plan/data-type.ts";
import type { Expression } from "../plan/expression.ts";
import { filtersOfScan } from "../plan/filtered-scan.ts";
import type { PlanNode, ScanNode } from "../plan/plan-node.ts";

/** The conditions of scans that belong to one filter, and whose columns are inferred from the files that it keeps. */
export type ScanConditions = WeakMap<ScanNode, readonly Expression[]>;

interface SchemaState {
  readonly schemas: WeakMap<PlanNode, Schema>;
  readonly conditions: ScanConditions;
}

/**
 * Gives a filter on remote files a scan of its own, if their columns are not known yet. Other frames of the same scan then do not get
 * columns that were inferred from only some files.
 */
export function withOwnScan(plan: PlanNode, { schemas, conditions }: SchemaState): PlanNode {
  const found = plan.kind === "filter" ? filtersOfScan(plan) : undefined;
  if (found === undefined || found.scan.schema !== undefined || schemas.has(found.scan)) return plan;
  if (!found.scan.paths.some((name) => /^(?!file:)[a-z][a-z0-9]+:\//i.test(name))) return plan;
  const scan = Object.freeze({ ...found.scan });
  conditions.set(scan, found.conditions);
  return found.over(scan);
}
