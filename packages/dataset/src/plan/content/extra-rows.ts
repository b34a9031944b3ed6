import { memoize } from "../../base/memoize.ts";
import { mayFail } from "../failures.ts";
import { isCorrelated } from "../physical/correlation.ts";
import { needsOtherRows } from "../physical/other-rows.ts";
import { isUnseededRandom, isUserCall } from "../plan-traits.ts";
import type { Resolved, ResolvedPlan } from "../resolved-plan.ts";
import { isBlocking } from "../row-bound.ts";
import { someExpression } from "../walk-expression.ts";
import { expressionsOf, foldPlan, inputsOf, isUnionAll, nodesOf, partsOf, withParts } from "../walk-plan.ts";

/** Returns the nodes that stop later filters, so that they may compute rows that the result does not need. */
export function nodesWithExtraRows(plan: ResolvedPlan): readonly ResolvedPlan[] {
  return nodesOf(plan).filter(stopsFilters);
}

/** True if a node that stops filters may fail on an unneeded row after the query has returned its first rows. */
export function mayFailLate(plan: ResolvedPlan): boolean {
  return !isBlocking(plan) && nodesOf(plan).some(hasEarlyRows) && mayFailOnExtraRows(plan);
}

/** True if a node that stops filters may fail on an unneeded row. */
export function mayFailOnExtraRows(plan: ResolvedPlan): boolean {
  return nodesWithExtraRows(plan).some((node) => nodesOf(node).some(mayFailOnRow));
}

/**
 * Returns subplans that contain all nodes which may fail on an unneeded row. They include the cheap operators above
 * those nodes, because the engine needs them to skip columns and keys.
 */
export function partsToComputeFirst(plan: ResolvedPlan): readonly ResolvedPlan[] {
  const isPart: (node: ResolvedPlan) => boolean = memoize((node: ResolvedPlan) =>
    isCheap(node) ? inputsOf(node).every((input) => isPart(input)) : wholeKinds.has(node.kind),
  );
  const parts: ResolvedPlan[] = [];
  const reached = new Set([plan]);
  for (const node of reached) {
    if (!isPart(node) || isCorrelated(node)) for (const part of partsOf(node)) reached.add(part);
    else if (mayFailOnExtraRows(node)) parts.push(node);
  }
  return parts;
}

/** Moves projections and filters into the operands of unions, so that a part there computes no unused column. */
export function pushIntoUnions(plan: ResolvedPlan): ResolvedPlan {
  const push = (node: ResolvedPlan): ResolvedPlan => {
    if ((node.kind !== "project" && node.kind !== "filter") || !isCheap(node)) return node;
    const { input: union, schema } = node;
    if (union.kind !== "setOperation" || !isUnionAll(union)) return node;
    if (node.kind === "project" && node.isMaterialized === true) return node;
    if (expressionsOf(node).some((one) => someExpression(one, needsOtherRows))) return node;
    return {
      ...union,
      left: push({ ...node, input: union.left }),
      right: push({ ...node, input: union.right }),
      schema,
    };
  };
  return foldPlan<ResolvedPlan>(plan, (node, madeOf) => push(withParts(node, madeOf)));
}

/** The engine computes these nodes whole even for a reader that wants only their first rows. */
const wholeKinds: ReadonlySet<ResolvedPlan["kind"]> = new Set(["aggregate", "sort", "distinct", "shared"]);

/** True if a node usually costs no more than its inputs, and all its uses may see the same values. */
function isCheap(node: ResolvedPlan): boolean {
  const has = (test: (one: Resolved) => boolean): boolean =>
    expressionsOf(node).some((expression) => someExpression(expression, test));
  if (has(isUserCall) || has(isUnseededRandom)) return false;
  // Other joins can multiply their rows.
  if (node.kind === "join")
    return (node.how === "semi" || node.how === "anti") && has((one) => one.kind === "call" && one.name === "eq");
  return node.kind === "project" || node.kind === "filter" || node.kind === "limit" || isUnionAll(node);
}

/** True if a node can return rows before all operators below it have read their input. */
function hasEarlyRows(node: ResolvedPlan): boolean {
  return node.kind === "shared" || isUnionAll(node) || (node.kind === "sql" && /\bunion\b/i.test(node.parts.join(" ")));
}

function stopsFilters(node: ResolvedPlan): boolean {
  if (node.kind === "sort") return node.total !== undefined;
  return node.kind === "shared" || (node.kind === "distinct" && node.isFenced === true);
}

function mayFailOnRow(node: ResolvedPlan): boolean {
  // A scan converts the values of text files, and those of declared columns.
  if (node.kind === "scan") return node.scan.format !== "parquet" || node.scan.schema !== undefined;
  return node.kind === "sql" || expressionsOf(node).some(mayFail);
}
