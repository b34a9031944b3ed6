import type { Resolved, ResolvedPlan } from "../resolved-plan.ts";
import { childrenOf, someExpression } from "../walk-expression.ts";
import { expressionsOf, inputsOf } from "../walk-plan.ts";

/** True if the plan of a subquery reads columns of the query around it. `depth` counts the subqueries in between. */
export function isEscaping(plan: ResolvedPlan, depth: number = 0): boolean {
  return (
    expressionsOf(plan).some((one) => escapes(one, depth)) || inputsOf(plan).some((input) => isEscaping(input, depth))
  );
}

/** True if a subquery in the expression may read the columns that the expression reads. */
export function holdsCorrelatedSubquery(expression: Resolved): boolean {
  return someExpression(
    expression,
    (one) => (one.kind === "subquery" || one.kind === "inSubquery") && isEscaping(one.plan),
  );
}

function escapes(expression: Resolved, depth: number): boolean {
  if (expression.kind === "column") return expression.level > depth;
  const isBelow =
    (expression.kind === "subquery" || expression.kind === "inSubquery") && isEscaping(expression.plan, depth + 1);
  return isBelow || childrenOf(expression).some((child) => escapes(child, depth));
}
