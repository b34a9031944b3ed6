// Lets each action choose the same rows among ties.
//
// The engine's threads deliver rows in any order, so two runs of `clicks.dropDuplicates("user")` could keep different
// rows of a user. If one write takes the valid rows and another the rest, some users would be in both outputs. So the
// keys of rows (`row-keys.ts`) decide in `dropDuplicates`, `first`, `last`, `max_by`, `min_by`, lists, windows and
// limits.
//
// Each node is rewritten in the same way, whoever reads it. Steps that follow a sort of the program are left to
// `define-order.ts`.
import { memoize } from "../../../base/memoize.ts";
import { callWith, resolveTerm } from "../../functions/calls/resolve-call.ts";
import { canVary } from "../content/varying-rows.ts";
import { call, cast, when } from "../../functions/term.ts";
import { isCorrelated } from "../../nodes/correlation.ts";
import { dependsOnTies, hasTrait, isExtreme, isOrderSensitive, isUnorderedWindow } from "../../traits/plan-traits.ts";
import type { PlanOf, Resolved, ResolvedCall, ResolvedPlan, ResolvedSortKey } from "../../nodes/resolved-plan.ts";
import { columnsOf, grouped, narrowed } from "../../lower/nodes.ts";
import { factsOfText } from "../../nodes/text-facts.ts";
import { mapChildren, mapExpression, someExpression } from "../../nodes/walk-expression.ts";
import { foldPlan, inputsOf, isUnionAll, mapNode, nodesOf, withParts } from "../../nodes/walk-plan.ts";
import { ignoresPeers, rowNumberOf, withTiesBy, type Window } from "./agree-on-ties.ts";
import { byPosition } from "./define-order.ts";
import { isUnique } from "./is-unique.ts";
import { createOrderer, RowKeys, type FactsOf } from "./row-keys.ts";
import { createOrderAnalysis, mixesRows } from "./row-order.ts";
import { ascending, lastColumnOf, withColumn } from "./row-orderer.ts";
import { dependsOnlyOnRow } from "../../traits/other-rows.ts";
import { inKeyOrder, takesArbitraryRows } from "./order-limits.ts";
import { orderedColumnsOf, orderedPartsOf } from "./orderless-lists.ts";

/** True if {@link breakTies} may change a plan. */
export function mayHaveTies(plan: ResolvedPlan): boolean {
  if (hasTrait(plan, "picks") || hasTrait(plan, "ties") || hasTrait(plan, "extremes")) return true;
  if (!hasTrait(plan, "limits")) return false;
  const limits = nodesOf(plan).filter((node) => node.kind === "limit");
  const orderOf = createOrderAnalysis();
  return limits.some((limit) => hasTrait(limit, "sorts") || takesArbitraryRows(limit, orderOf));
}

export function breakTies(plan: ResolvedPlan, factsOf: FactsOf): ResolvedPlan {
  const keys = new RowKeys(factsOf, "ties");
  const inTotalOrder = createTotalOrder(factsOf);
  const orderedColumns = hasTrait(plan, "picks") ? orderedColumnsOf(plan) : undefined;
  return foldPlan<ResolvedPlan>(plan, (node, madeOf) => {
    const made = withParts(node, madeOf);
    // The engine turns a correlated subquery into a join, in which positions have no meaning.
    if (!("input" in made) || made.kind === "kept" || isCorrelated(node) || hasTrait(node, "state")) return made;
    switch (made.kind) {
      case "limit":
        if (takesArbitraryRows(made, keys.orderOf)) return { ...made, input: inKeyOrder(made.input, factsOf) };
        return made.count === 0 ? made : { ...made, input: inTotalOrder(made.input) };
      case "project":
        return withDecidedExtremes(withDecidedWindows(made, keys), keys);
      case "distinct":
        return canVary(made) && !keys.orderOf(made.input).isSorted ? firstOfDuplicates(made, keys) : made;
      case "aggregate":
        return withDecidedGroups(made, keys, orderedColumns?.get(node));
      default:
        return made;
    }
  });
}

/** Returns a function that gives a sorted plan an order without ties. Other plans stay as they are. */
function createTotalOrder(factsOf: FactsOf): (plan: ResolvedPlan) => ResolvedPlan {
  const rowKeys = new RowKeys(factsOf, "pages");
  const orderer = createOrderer(factsOf);
  const isOpen = (plan: ResolvedPlan): boolean => orderer.orderOf(plan).isSorted && !orderer.orderOf(plan).isDefined;
  const passesOrder = (plan: ResolvedPlan): boolean =>
    plan.kind === "sql"
      ? factsOfText(plan).order === "inputs"
      : plan.kind === "project" || plan.kind === "filter" || plan.kind === "generate";
  const order = memoize((plan: ResolvedPlan): ResolvedPlan => {
    if (combinesRows(plan)) return orderer.ordered(plan);
    if (plan.kind !== "sort") {
      const made = mapNode(plan, inTotalOrder, (expression) => expression);
      return mixesRows(plan) ? orderer.ordered(made) : made;
    }
    if (
      isUnique(
        plan.input,
        plan.keys.map(({ input }) => input),
      )
    )
      return { ...plan, total: "sorted" };
    const { rows, keys } = tieKeysOf(plan.input, rowKeys);
    const sort = { ...plan, input: rows, keys: [...plan.keys, ...keys], total: "sorted", schema: rows.schema } as const;
    return rows === plan.input ? { ...sort, schema: plan.schema } : narrowed(sort, plan.schema);
  });
  const isChanged = (plan: ResolvedPlan): boolean =>
    isOpen(plan) && (plan.kind === "sort" || passesOrder(plan) || combinesRows(plan));
  const inTotalOrder = (plan: ResolvedPlan): ResolvedPlan => (isChanged(plan) ? order(plan) : plan);
  // A chain can be deeper than the stack, so its lower nodes come first.
  return (plan) => foldPlan(plan, inTotalOrder, (node) => (isOpen(node) && passesOrder(node) ? inputsOf(node) : []));
}

/** True for a step after which the rows of a sort come in any order. `define-order.ts` orders `dropDuplicates`. */
function combinesRows(plan: ResolvedPlan): boolean {
  return plan.kind === "join" || isUnionAll(plan) || (plan.kind === "distinct" && plan.on === undefined);
}

/** Returns sort keys that leave no ties. They follow a sort directly below. */
function tieKeysOf(plan: ResolvedPlan, rowKeys: RowKeys): { rows: ResolvedPlan; keys: readonly ResolvedSortKey[] } {
  const { rows, keys } = rowKeys.of(plan);
  const earlier = plan.kind === "sort" && plan.keys.every(({ input }) => dependsOnlyOnRow(input)) ? plan.keys : [];
  return { rows, keys: [...earlier, ...keys.map(ascending)] };
}

function firstOfDuplicates({ input, on = [], schema }: PlanOf<"distinct">, rowKeys: RowKeys): ResolvedPlan {
  const rows = rowKeys.numberOf(input);
  const columns = columnsOf(input.schema);
  const indexes = [...new Set(on)];
  const others = [...columns.keys()].filter((index) => !indexes.includes(index));
  const groups = grouped(rows, {
    keys: indexes.map((index) => columns[index] as Resolved),
    aggregates: others.map((index) => callWith("min_by", [columns[index] as Resolved, lastColumnOf(rows)])),
  });
  const order = [...indexes, ...others];
  const results = columnsOf(groups.schema);
  const restored = schema.map(({ nullable }, index) => ({ ...(results[order.indexOf(index)] as Resolved), nullable }));
  return { kind: "project", input: groups, columns: restored, schema };
}

function withDecidedWindows(step: PlanOf<"project">, rowKeys: RowKeys): PlanOf<"project"> {
  const { isSorted, isDefined } = rowKeys.orderOf(step.input);
  const hasTies = (one: Resolved): one is Window =>
    one.kind === "window" &&
    dependsOnTies(one) &&
    !(isSorted && isUnorderedWindow(one)) &&
    !isUnique(step.input, [...one.partitionBy, ...one.orderBy.map(({ input }) => input)]);
  const has = (test: (one: Resolved) => boolean): boolean =>
    step.columns.some((column) => someExpression(column, test));
  if (!has(hasTies)) return step;
  // One thread computes a window over all rows anyway, so it can as well number them.
  const byNumber = isDefined && has((one) => hasTies(one) && one.partitionBy.length === 0);
  const numbered = byNumber ? withColumn(step.input, callWith("row_position", [])) : undefined;
  const decided = numbered
    ? { rows: numbered, keys: [ascending(lastColumnOf(numbered))] }
    : tieKeysOf(step.input, rowKeys);
  let input = decided.rows;
  const change = (one: Resolved): Resolved => {
    if (!hasTies(one)) return one;
    if (numbered !== undefined && isPosition(one))
      return resolveTerm(cast(call("add", lastColumnOf(numbered), 1), one.type));
    const sorted = withSortKeys(one, decided.keys);
    if (sorted !== undefined) return sorted;
    input = withColumn(input, rowNumberOf({ ...one, orderBy: [...one.orderBy, ...decided.keys] }));
    return withTiesBy(one, lastColumnOf(input));
  };
  const columns = step.columns.map((column) => mapExpression(column, change));
  return { ...step, input, columns };
}

/** True for a row number over all rows in a constant order, which needs no sort. */
function isPosition(window: Window): boolean {
  const { input, partitionBy } = window;
  return input.kind === "call" && input.name === "row_number" && partitionBy.length === 0 && isUnorderedWindow(window);
}

/** undefined: further sort keys would change the frame of the window. */
function withSortKeys(window: Window, keys: readonly ResolvedSortKey[]): Window | undefined {
  const { bounds, orderBy } = window;
  const sorted = { ...window, orderBy: [...orderBy, ...keys] };
  if (ignoresPeers(window)) return sorted;
  const isWhole = bounds === undefined ? orderBy.length === 0 : bounds.start === -Infinity && bounds.end === Infinity;
  return isWhole ? { ...sorted, bounds: { unit: "rows", start: -Infinity, end: Infinity } } : undefined;
}

/** Decides `max_by` and `min_by` as functions of windows. */
function withDecidedExtremes(step: PlanOf<"project">, rowKeys: RowKeys): ResolvedPlan {
  if (!hasTrait(step, "extremes")) return step;
  const isOpen = (one: Resolved): boolean => hasTiedKeys(one, step.input);
  if (!step.columns.some((column) => someExpression(column, isOpen))) return step;
  const input = rowKeys.numberOf(step.input);
  const change = (one: Resolved): Resolved =>
    isExtreme(one) && isOpen(one) ? withTiesTo(one, [lastColumnOf(input)]) : one;
  return { ...step, input, columns: step.columns.map((column) => mapExpression(column, change)) };
}

function hasTiedKeys(one: Resolved, input: ResolvedPlan): boolean {
  return isExtreme(one) && !isUnique(input, one.args.slice(1));
}

/** Lets the row with the smallest `keys` win among those with the same extreme. */
function withTiesTo(extreme: ResolvedCall, keys: readonly Resolved[]): Resolved {
  const [value, by] = extreme.args as readonly [Resolved, Resolved];
  const direction = extreme.name === "max_by" ? "desc" : "asc";
  const key = call("tutti_sort_key", by, `${direction} NULLS last`, ...keys.flatMap((one) => [one, "asc NULLS first"]));
  return {
    ...extreme,
    name: "min_by",
    args: [value, resolveTerm(by.nullable ? when(call("isnotnull", by), key) : key)],
  };
}

/**
 * Decides the windows over groups by the keys of those, and the aggregates by the keys of rows. `orderedColumns` are
 * the columns whose order within a list can show. undefined: all.
 */
function withDecidedGroups(
  node: PlanOf<"aggregate">,
  rowKeys: RowKeys,
  orderedColumns: ReadonlySet<number> | undefined,
): ResolvedPlan {
  const mayChange = (one: Resolved): boolean => dependsOnTies(one) || isOrderSensitive(one) || isExtreme(one);
  if (!node.aggregates.some((one) => someExpression(one, mayChange))) return node;
  const ofGroups = node.keys.every(dependsOnlyOnRow) ? node.keys : [];
  const { isSorted } = rowKeys.orderOf(node.input);
  const isShown = (one: Resolved, index: number): boolean =>
    !isList(one) || orderedColumns?.has(node.keys.length + index) !== false;
  const ordered = orderedPartsOf(node.aggregates.filter(isShown));
  let numbered: ResolvedPlan | undefined;
  const position = (): Resolved => lastColumnOf((numbered ??= rowKeys.numberOf(node.input)));
  const change = memoize((one: Resolved): Resolved => {
    if (one.kind === "window") {
      // The function of a window reads groups, not rows.
      const inner = mapChildren(one.input, change);
      const input = isExtreme(inner) ? withTiesTo(inner, ofGroups) : inner;
      const made = mapChildren(one, (part) => (part === one.input ? input : change(part))) as Window;
      return (dependsOnTies(one) && withSortKeys(made, ofGroups.map(ascending))) || made;
    }
    if (isExtreme(one) && hasTiedKeys(one, node.input)) return withTiesTo(one, [position()]);
    const needsOrder = !isSorted && isOrderSensitive(one) && (!isList(one) || ordered.has(one));
    return needsOrder ? byPosition(one, position()) : mapChildren(one, change);
  });
  const aggregates = node.aggregates.map((one) => (someExpression(one, mayChange) ? change(one) : one));
  return { ...node, input: numbered ?? node.input, aggregates };
}

function isList(one: Resolved): boolean {
  return one.kind === "call" && one.name === "collect_list";
}
