import { jsFunctionIds, requireJsFunction, type JsFunction } from "../../frame/session/js-functions.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import type { EngineConnection } from "./engine-connection.ts";

/** Lets the statements of a connection call the JavaScript functions of a plan. */
export function lendJsFunctions(plan: ResolvedPlan, { loans, scope: { profiler } }: EngineConnection): void {
  for (const one of jsFunctionsOf([plan])) loans.lendFunction(profiler ? { ...one, profiler } : one);
}

/** Returns each JavaScript function that the plans call, once. */
export function jsFunctionsOf(plans: readonly ResolvedPlan[]): readonly JsFunction[] {
  return Array.from(new Set(plans.flatMap((plan) => [...jsFunctionIds(plan)])), requireJsFunction);
}
