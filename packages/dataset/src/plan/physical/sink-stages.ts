// A job that has given rows to a sink cannot fall back. These functions let it fail before it does so.
import { mayFailOnExtraRows } from "../content/extra-rows.ts";
import type { Resolved, ResolvedPlan } from "../resolved-plan.ts";
import { someExpression } from "../walk-expression.ts";
import { expressionsOf, nodesOf } from "../walk-plan.ts";
import type { Branch, PhysicalPlan, PhysicalStage } from "./physical-plan.ts";

/** Adds a stage that only reads the result if the last one may fail on an unneeded row, so that a sink starts later. */
export function withSafeLastStage({ stages }: PhysicalPlan): PhysicalPlan {
  const { branches, schema, output } = stages.at(-1) as PhysicalStage;
  if (!branches.some(({ plan }) => mayFailOnExtraRows(plan))) return { stages };
  const read = { name: "tutti_input_result", stage: stages.length - 1, schema };
  const plan: ResolvedPlan = { kind: "input", name: read.name, schema };
  const reader: Branch = { plan, source: { kind: "tasks", read }, broadcasts: [] };
  return { stages: [...stages, { branches: [reader], schema, output }] };
}

/** Returns the same stages, of which the last one computes nothing. */
export function withoutResult({ stages }: PhysicalPlan): PhysicalPlan {
  const last = stages.at(-1) as PhysicalStage;
  const branches = last.branches.map((branch): Branch => ({
    ...branch,
    plan: { kind: "limit", input: branch.plan, count: 0, offset: 0, schema: last.schema },
  }));
  return { stages: stages.with(-1, { ...last, branches }) };
}

/**
 * True if a declared type may cut a value that the fallback would skip. No filter moves through a shuffle, so only the
 * stages count that have a fence, or whose output is stored whole, as that of a shared node is.
 */
export function mayCutExtraRows({ stages }: PhysicalPlan): boolean {
  const mayCut = ({ branches, output }: PhysicalStage): boolean =>
    branches.some(({ plan }) => hasDeclaredCast(plan) && (output.kind === "gather" || mayFailOnExtraRows(plan)));
  return stages.slice(0, -1).some(mayCut);
}

function hasDeclaredCast(plan: ResolvedPlan): boolean {
  const isDeclared = (one: Resolved): boolean => one.kind === "cast" && one.declaredColumn !== undefined;
  return nodesOf(plan).some((node) => expressionsOf(node).some((expression) => someExpression(expression, isDeclared)));
}
