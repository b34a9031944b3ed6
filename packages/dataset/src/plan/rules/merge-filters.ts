import { callWith } from "../analyze/resolve-call.ts";
import type { Rule } from "./rule.ts";

/** Filter(Filter(x)) becomes one filter. Always valid, because both conditions read the same columns. */
export const mergeFilters: Rule = {
  name: "mergeFilters",
  rewrite(plan) {
    if (plan.kind !== "filter" || plan.input.kind !== "filter") return undefined;
    const predicate = callWith("and", [plan.input.predicate, plan.predicate]);
    return { ...plan, input: plan.input.input, predicate };
  },
};
