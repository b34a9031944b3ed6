import { isNondeterministic } from "../physical/other-rows.ts";
import { columnsOf, filtered, narrowed, projected } from "../rewrites/nodes.ts";
import { someExpression } from "../walk-expression.ts";
import { holdsSubquery } from "./merge-projects.ts";
import type { Rule } from "./rule.ts";

/**
 * Filter(Sort(x)) becomes Sort(Filter(x)) if the condition has a subquery, also if columns are selected in between. The
 * engine moves other conditions itself, but turns a subquery into a join, which loses the order. Valid unless the
 * condition depends on the positions of rows.
 */
export const filterBeforeSort: Rule = {
  name: "filterBeforeSort",
  rewrite(plan) {
    if (plan.kind !== "filter") return undefined;
    const { input, predicate } = plan;
    const sort = input.kind === "project" ? input.input : input;
    if (sort.kind !== "sort" || !holdsSubquery(predicate)) return undefined;
    const columns = input.kind === "project" ? input.columns : columnsOf(sort.schema);
    if (columns.some(({ kind }) => kind !== "column")) return undefined;
    if (someExpression(predicate, (one) => isNondeterministic(one) || one.kind === "window")) return undefined;
    const keyed = projected(sort.input, [...columns, ...sort.keys.map((key) => key.input)]);
    const keyColumns = columnsOf(keyed.schema).slice(columns.length);
    const keys = sort.keys.map((key, index) => ({ ...key, input: keyColumns[index] ?? key.input }));
    return narrowed({ ...sort, keys, input: filtered(keyed, [predicate]), schema: keyed.schema }, plan.schema);
  },
};
