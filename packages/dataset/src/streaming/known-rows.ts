// Answers about the plans of a batch without a query, because even the smallest query takes milliseconds.
import type { ResolvedPlan } from "../plan/resolved-plan.ts";

/** Returns the number of rows of a leaf, with their values if they are in memory. undefined: they are not computed yet. */
export type RowsOfLeaf = (
  leaf: Extract<ResolvedPlan, { kind: "local" | "kept" }>,
) => { readonly rowCount: number; readonly columns?: readonly (readonly unknown[])[] } | undefined;

/** Returns the number of rows of a plan. undefined: only a query can tell. */
export function knownRowCount(plan: ResolvedPlan, rowsOf: RowsOfLeaf): number | undefined {
  const isEmpty = (input: ResolvedPlan): boolean => knownRowCount(input, rowsOf) === 0;
  const noneIf = (condition: boolean): 0 | undefined => (condition ? 0 : undefined);
  switch (plan.kind) {
    case "local":
    case "kept":
      return rowsOf(plan)?.rowCount;
    case "project":
      return knownRowCount(plan.input, rowsOf);
    case "filter":
    case "sort":
    case "distinct":
    case "limit":
    case "generate":
      return noneIf(isEmpty(plan.input));
    case "aggregate":
      return noneIf(plan.groupingSets.every((set) => set.length > 0) && plan.keys.length > 0 && isEmpty(plan.input));
    case "join":
      return noneIf(["inner", "cross", "semi"].includes(plan.how) && (isEmpty(plan.left) || isEmpty(plan.right)));
    case "setOperation":
      return noneIf(isEmpty(plan.left) && isEmpty(plan.right));
    default:
      return undefined;
  }
}

/** Returns the values of a column. undefined: only a query can tell. */
export function knownValues(plan: ResolvedPlan, column: number, rowsOf: RowsOfLeaf): readonly unknown[] | undefined {
  if (plan.kind === "local") return rowsOf(plan)?.columns?.[plan.columns[column] as number];
  const read = plan.kind === "project" ? plan.columns[column] : undefined;
  if (plan.kind === "project" && read?.kind === "column") return knownValues(plan.input, read.index, rowsOf);
  return knownRowCount(plan, rowsOf) === 0 ? [] : undefined;
}
