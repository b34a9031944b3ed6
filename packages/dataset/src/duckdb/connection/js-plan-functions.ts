import { DatasetError } from "../../base/dataset-error.ts";
import { jsFunctionOf } from "../../frame/session/js-functions.ts";
import { signatureOf } from "../../plan/functions/js-call.ts";
import type { Resolved, ResolvedPlan } from "../../plan/resolved-plan.ts";
import { childrenOf } from "../../plan/walk-expression.ts";
import { expressionsOf, walkPlan } from "../../plan/walk-plan.ts";
import { registerFunction } from "./duckdb.ts";
import { scalarFunction } from "../functions/js-scalar.ts";

/** Registers the JavaScript functions that a plan calls. */
export async function registerJsFunctions(plan: ResolvedPlan): Promise<void> {
  for (const id of jsFunctionIds(plan)) {
    const made = jsFunctionOf(id);
    if (made === undefined)
      throw new DatasetError("invalid-plan", "a JavaScript function of the query is not registered in this process");
    await registerFunction(id, () => scalarFunction(made));
  }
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
