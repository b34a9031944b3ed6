import { callWith, resolveTerm } from "../../plan/analyze/resolve-call.ts";
import { resolveWindow } from "../../plan/analyze/resolve-window.ts";
import { intType } from "../../plan/data-type.ts";
import type { Arguments } from "../../plan/functions/function-entry.ts";
import { functionOf } from "../../plan/functions/registry.ts";
import { when, type Term } from "../../plan/functions/term.ts";
import { isNondeterministic } from "../../plan/physical/other-rows.ts";
import type { Resolved, ResolvedPlan } from "../../plan/resolved-plan.ts";
import { holdsWindow } from "../../plan/sql/resolved-expressions.ts";
import { mapExpression, someExpression } from "../../plan/walk-expression.ts";
import { columnsBelow } from "./columns-below.ts";

type Project = Extract<ResolvedPlan, { kind: "project" }>;

/** Replaces aggregates over running windows by the `running` forms of their entries. */
export function withRunningForms(plan: Project): Project {
  const below = columnsBelow(plan.input);
  const change = (window: Resolved): Resolved => {
    if (window.kind !== "window" || window.input.kind !== "call" || window.orderBy.length === 0) return window;
    const {
      input: { name, args, filter, isDistinct },
      bounds,
    } = window;
    const form = functionOf(name)?.running;
    const isRunning = bounds === undefined || (bounds.start === -Infinity && bounds.end === 0);
    if (form === undefined || !isRunning || isDistinct || someExpression(window, isNondeterministic)) return window;
    // The form sorts several times. In a frame of rows, all of these sorts must agree on the order of ties.
    const number: Resolved = { ...window, input: callWith("row_number", []), type: intType, nullable: false };
    const orderBy =
      bounds?.unit === "rows"
        ? [{ input: below.add(number), direction: "asc", nulls: "first" } as const]
        : window.orderBy;
    const over = (call: Term, ...keys: readonly Resolved[]): Resolved =>
      resolveWindow(resolveTerm(call), { partitionBy: [...window.partitionBy, ...keys], orderBy }, "planner");
    const values = args.map((arg, index) =>
      index === 0 && filter !== undefined ? resolveTerm(when(filter, arg)) : arg,
    );
    return resolveTerm(form(values as readonly Resolved[] as Arguments, over) ?? window);
  };
  if (!plan.columns.some(holdsWindow)) return plan;
  const columns = plan.columns.map((column) => mapExpression(column, change));
  return { ...plan, columns, input: below.input() };
}
