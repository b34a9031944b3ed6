import { DatasetError } from "../../base/dataset-error.ts";
import { jsFunctionOf, type JsFunction } from "../../frame/session/js-functions.ts";
import { signatureOf } from "../../plan/functions/user-functions.ts";
import type { Resolved, ResolvedPlan } from "../../plan/resolved-plan.ts";
import { childrenOf } from "../../plan/walk-expression.ts";
import { expressionsOf, walkPlan } from "../../plan/walk-plan.ts";
import type { EngineConnection } from "./engine-connection.ts";

/** Lets the statements of a connection call the JavaScript functions of a plan. */
export function lendJsFunctions(plan: ResolvedPlan, { loans }: EngineConnection): void {
  for (const one of jsFunctionsOf([plan])) loans.lendFunction(one);
}

/** Returns each JavaScript function that the plans call, once. */
export function jsFunctionsOf(plans: readonly ResolvedPlan[]): readonly JsFunction[] {
  return Array.from(new Set(plans.flatMap((plan) => [...jsFunctionIds(plan)])), (id) => {
    const found = jsFunctionOf(id);
    if (found !== undefined) return found;
    throw new DatasetError("invalid-plan", "a JavaScript function of the query is not registered in this process");
  });
}

/** Returns the ids of the JavaScript functions that a plan calls. */
export function jsFunctionIds(plan: ResolvedPlan): ReadonlySet<string> {
  const ids = new Set<string>();
  const visit = (expression: Resolved): void => {
    if (expression.kind === "call" && expression.name === "js_call") ids.add(signatureOf(expression.args[0]).id);
    childrenOf(expression).forEach(visit);
  };
  walkPlan(plan, (node) => expressionsOf(node).forEach(visit));
  return ids;
}
