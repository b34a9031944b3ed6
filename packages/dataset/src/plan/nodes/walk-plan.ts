import { assert } from "@tutti/stdx";
import type { Resolved, ResolvedPlan } from "./resolved-plan.ts";
import { mapExpression, someExpression, walkExpression } from "./walk-expression.ts";

/** Returns the direct inputs of a node. Subqueries are in its expressions: see {@link expressionsOf}. */
export function inputsOf(plan: ResolvedPlan): readonly ResolvedPlan[] {
  switch (plan.kind) {
    case "scan":
    case "local":
    case "range":
    case "input":
      return [];
    case "join":
    case "setOperation":
      return [plan.left, plan.right];
    case "sql":
      return [
        ...plan.holes.flatMap((hole) => (hole.kind === "frame" ? [hole.plan] : [])),
        ...plan.views.map((view) => view.plan),
      ];
    // The input of a cached result is not read.
    case "kept":
      return [];
    default:
      return [plan.input];
  }
}

export type SetOperation = Extract<ResolvedPlan, { kind: "setOperation" }>;

/** True for a union that keeps all rows: unions of unions may be grouped in any way. */
export function isUnionAll(plan: ResolvedPlan): plan is SetOperation {
  return plan.kind === "setOperation" && plan.operation === "union" && plan.isAll;
}

/** Returns the expressions of a node, without those of its inputs. */
export function expressionsOf(plan: ResolvedPlan): readonly Resolved[] {
  switch (plan.kind) {
    case "project":
      return plan.columns;
    case "filter":
      return [plan.predicate];
    case "aggregate":
      return [...plan.keys, ...plan.aggregates];
    case "sort":
      return plan.keys.map((key) => key.input);
    case "join":
      return plan.condition === undefined ? [] : [plan.condition];
    case "generate":
      return [plan.generator];
    default:
      return [];
  }
}

/** Visits a plan and all its inputs, including those in subqueries. Visits a shared node once. */
export function walkPlan(plan: ResolvedPlan, visit: (node: ResolvedPlan) => void): void {
  // A list replaces recursion, because a plan can be deeper than the stack.
  const pending = [plan];
  const seen = new Set<ResolvedPlan>();
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (seen.has(node)) continue;
    seen.add(node);
    visit(node);
    pending.push(...[...inputsOf(node), ...subqueriesOf(node)].reverse());
  }
}

/**
 * Makes something of a plan from the leaves up: `make` is called once for each node, after all of its parts. A list
 * takes the place of recursion, since a plan may be deeper than the stack.
 */
export function foldPlan<T>(
  plan: ResolvedPlan,
  make: (node: ResolvedPlan, madeOf: (part: ResolvedPlan) => T) => T,
  partsOfNode: (node: ResolvedPlan) => readonly ResolvedPlan[] = partsOf,
): T {
  const all = new Map<ResolvedPlan, T>();
  const madeOf = (part: ResolvedPlan): T => {
    assert(all.has(part), "the parts of a node come before it");
    return all.get(part) as T;
  };
  const pending = [{ node: plan, isReady: false }];
  for (let top = pending.pop(); top !== undefined; top = pending.pop()) {
    const { node, isReady } = top;
    if (all.has(node)) continue;
    if (isReady) all.set(node, make(node, madeOf));
    else {
      pending.push({ node, isReady: true });
      for (const part of partsOfNode(node).toReversed()) pending.push({ node: part, isReady: false });
    }
  }
  return madeOf(plan);
}

/** Returns the inputs and the subqueries of a node. */
export function partsOf(plan: ResolvedPlan): readonly ResolvedPlan[] {
  return [...inputsOf(plan), ...subqueriesOf(plan)];
}

/** Returns the nodes of a plan, each after all of its parts. */
export function nodesOf(plan: ResolvedPlan): readonly ResolvedPlan[] {
  const nodes: ResolvedPlan[] = [];
  foldPlan(plan, (node) => nodes.push(node));
  return nodes;
}

/** Returns all nodes that some of these nodes read, directly or not. */
export function nodesBelow(nodes: readonly ResolvedPlan[]): ReadonlySet<ResolvedPlan> {
  const below = new Set(nodes.flatMap(partsOf));
  for (const node of below) for (const part of partsOf(node)) below.add(part);
  return below;
}

/** Each pass asks for the parts of each node, and a node may have thousands of expressions. */
const subqueries = new WeakMap<ResolvedPlan, readonly ResolvedPlan[]>();

/** Returns the plans of the subqueries in a node's own expressions. */
export function subqueriesOf(plan: ResolvedPlan): readonly ResolvedPlan[] {
  const known = subqueries.get(plan);
  if (known !== undefined) return known;
  const found: ResolvedPlan[] = [];
  const look = (expression: Resolved): void => {
    if (expression.kind === "subquery" || expression.kind === "inSubquery") found.push(expression.plan);
  };
  for (const expression of expressionsOf(plan)) if (expression.kind !== "column") walkExpression(expression, look);
  subqueries.set(plan, found);
  return found;
}

/** Returns the node with changed inputs and expressions. Plans of subqueries are changed like inputs. */
export function mapPlan(
  plan: ResolvedPlan,
  change: (input: ResolvedPlan) => ResolvedPlan,
  changeExpression: (expression: Resolved) => Resolved = (expression) => expression,
): ResolvedPlan {
  const inner = (expression: Resolved): Resolved => changeExpression(overSubqueries(expression));
  const overSubqueries = (expression: Resolved): Resolved => {
    if (!someExpression(expression, ({ kind }) => kind === "subquery" || kind === "inSubquery")) return expression;
    return mapExpression(expression, (one) =>
      one.kind === "subquery" || one.kind === "inSubquery" ? { ...one, plan: change(one.plan) } : one,
    );
  };
  return mapNode(plan, change, inner);
}

/** Like {@link mapPlan}, but returns the node itself if none of its inputs and subqueries changes. */
export function withParts(plan: ResolvedPlan, madeOf: (part: ResolvedPlan) => ResolvedPlan): ResolvedPlan {
  const isSame = [...inputsOf(plan), ...subqueriesOf(plan)].every((part) => madeOf(part) === part);
  return isSame ? plan : mapPlan(plan, madeOf);
}

/** Like {@link mapPlan}, but leaves the plans of subqueries to `inner`, which changes each expression. */
export function mapNode(
  plan: ResolvedPlan,
  change: (input: ResolvedPlan) => ResolvedPlan,
  inner: (expression: Resolved) => Resolved,
): ResolvedPlan {
  switch (plan.kind) {
    case "scan":
    case "local":
    case "range":
    case "input":
    // The input of a cached result is optimised when it is computed.
    case "kept":
      return plan;
    case "sql":
      return {
        ...plan,
        holes: plan.holes.map((hole) => (hole.kind === "frame" ? { ...hole, plan: change(hole.plan) } : hole)),
        views: plan.views.map((view) => ({ ...view, plan: change(view.plan) })),
      };
    case "join":
      return {
        ...plan,
        left: change(plan.left),
        right: change(plan.right),
        ...(plan.condition === undefined ? {} : { condition: inner(plan.condition) }),
      };
    case "setOperation":
      return { ...plan, left: change(plan.left), right: change(plan.right) };
    case "project":
      return { ...plan, input: change(plan.input), columns: plan.columns.map(inner) };
    case "filter":
      return { ...plan, input: change(plan.input), predicate: inner(plan.predicate) };
    case "aggregate":
      return { ...plan, input: change(plan.input), keys: plan.keys.map(inner), aggregates: plan.aggregates.map(inner) };
    case "sort":
      return {
        ...plan,
        input: change(plan.input),
        keys: plan.keys.map((key) => ({ ...key, input: inner(key.input) })),
      };
    case "generate":
      return { ...plan, input: change(plan.input), generator: inner(plan.generator) };
    case "limit":
    case "distinct":
    case "sample":
    case "shared":
      return { ...plan, input: change(plan.input) };
  }
}
