import { DatasetError } from "../../base/dataset-error.ts";
import { signatureOf, type JsSignature } from "../../plan/functions/user-functions.ts";
import type { Resolved, ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import type { QueryProfiler } from "../../base/queries/query-profiler.ts";
import { walkExpression } from "../../plan/nodes/walk-expression.ts";
import { expressionsOf, walkPlan } from "../../plan/nodes/walk-plan.ts";

export interface JsFunction {
  readonly signature: JsSignature;
  readonly fn: (...args: unknown[]) => unknown;
  /** Gets the time of the calls. */
  readonly profiler?: QueryProfiler | undefined;
}

/** JavaScript functions by their ids in plans. An entry lives as long as its `udf`. */
const functions = new Map<string, WeakRef<JsFunction>>();
const ended = new FinalizationRegistry<string>((id) => functions.delete(id));

export function registerJsFunction(made: JsFunction): void {
  functions.set(made.signature.id, new WeakRef(made));
  ended.register(made, made.signature.id);
}

function jsFunctionOf(id: string): JsFunction | undefined {
  return functions.get(id)?.deref();
}

export function requireJsFunction(id: string): JsFunction {
  const found = jsFunctionOf(id);
  if (found !== undefined) return found;
  throw new DatasetError("invalid-plan", "a JavaScript function of the query is not registered in this process");
}

/** Returns the ids of the JavaScript functions that a plan calls. */
export function jsFunctionIds(plan: ResolvedPlan): ReadonlySet<string> {
  const ids = new Set<string>();
  const visit = (expression: Resolved): void => {
    if (expression.kind === "call" && expression.name === "js_call") ids.add(signatureOf(expression.args[0]).id);
  };
  walkPlan(plan, (node) => expressionsOf(node).forEach((one) => walkExpression(one, visit)));
  return ids;
}
