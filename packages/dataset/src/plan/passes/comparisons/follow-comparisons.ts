import { isCorrelated } from "../../nodes/correlation.ts";
import { hasTrait } from "../../traits/plan-traits.ts";
import type { Resolved, ResolvedPlan } from "../../nodes/resolved-plan.ts";
import { mapExpression, someExpression, walkExpression } from "../../nodes/walk-expression.ts";
import { expressionsOf, foldPlan, inputsOf, mapNode } from "../../nodes/walk-plan.ts";
import { stringComparisons, type StringComparison } from "../../types/data-type.ts";
import { uuidRule } from "./compare-uuids.ts";
import type { ComparisonRule } from "./comparison-rule.ts";
import { paddingRule } from "./ignore-padding.ts";
import { markedColumnsIn, marksOf } from "./marked-columns.ts";
import { markVariables, type Marks, type MarkScope } from "./marked-values.ts";

interface Rewritten {
  readonly plan: ResolvedPlan;
  readonly marks: Marks;
  /** True if the plan reads a stream. */
  readonly isStream?: boolean;
}

interface Follower {
  readonly rule: ComparisonRule;
  /** The nodes that read no enclosing query. All uses of such a node must still share it afterward. */
  readonly known: WeakMap<ResolvedPlan, Rewritten>;
}

const followers: Readonly<Record<StringComparison, Follower>> = {
  padded: { rule: paddingRule, known: new WeakMap() },
  uuid: { rule: uuidRule, known: new WeakMap() },
  timeuuid: { rule: uuidRule, known: new WeakMap() },
};

/**
 * Makes a plan compare the string columns of sources as their stores do. The values stay as they are. Nodes without
 * such a comparison in or below them keep their identity.
 */
export function followComparisons(plan: ResolvedPlan): ResolvedPlan {
  return hasTrait(plan, "comparisons") ? followComparisonsOfStream(plan) : plan;
}

/** Like {@link followComparisons}, for a stream, whose sources name their comparisons only when a query starts. */
export function followComparisonsOfStream(plan: ResolvedPlan): ResolvedPlan {
  return stringComparisons.reduce((own, comparison) => rewrite(own, { comparison, outer: [] }).plan, plan);
}

interface Place {
  readonly comparison: StringComparison;
  /** The marks of the enclosing queries, from the innermost. */
  readonly outer: readonly Marks[];
}

function rewrite(plan: ResolvedPlan, place: Place): Rewritten {
  const { known } = followers[place.comparison];
  const partsOf = (node: ResolvedPlan): readonly ResolvedPlan[] =>
    node.kind === "kept" && node.isOfBatch !== true ? [node.input] : inputsOf(node);
  const make = (node: ResolvedPlan, madeOf: (part: ResolvedPlan) => Rewritten): Rewritten => {
    const made = known.get(node) ?? rewriteNode(node, partsOf(node).map(madeOf), place);
    if (place.outer.length === 0 || !isCorrelated(node)) known.set(node, made);
    return made;
  };
  return foldPlan(plan, make, (node) => (known.has(node) ? [] : partsOf(node)));
}

function rewriteNode(node: ResolvedPlan, inputs: readonly Rewritten[], { comparison, outer }: Place): Rewritten {
  const { rule } = followers[comparison];
  const ofInputs = inputs.map(({ marks }) => marks);
  const levels = [ofInputs.flat(1), ...outer];
  const subqueries = new Map<ResolvedPlan, Rewritten>();
  const subqueryOf = (plan: ResolvedPlan): Rewritten => {
    const made = subqueries.get(plan) ?? rewrite(plan, { comparison, outer: levels });
    subqueries.set(plan, made).set(made.plan, made);
    return made;
  };
  const scope: MarkScope = { comparison, levels, ofSubquery: (plan) => subqueryOf(plan).marks, variables: new Map() };
  if (comparison !== "padded")
    for (const expression of expressionsOf(node))
      walkExpression(expression, (one) => one.kind === "call" && markVariables(one, scope));
  const marks = marksOf(node, ofInputs, scope);
  if (node.kind === "sql")
    rule.checkText(
      node,
      markedColumnsIn(node, ofInputs).map(({ name }) => name),
    );
  if (node.kind === "kept") {
    // A cached query is planned when it is computed. A recursion is a part of its reader.
    const input = node.recursion === undefined ? node.input : (inputs[0] as Rewritten).plan;
    return { plan: input === node.input ? node : { ...node, input }, marks };
  }
  const change = (one: Resolved): Resolved => {
    const plan = "plan" in one ? subqueryOf(one.plan).plan : undefined;
    const own = "plan" in one && plan !== undefined && plan !== one.plan ? { ...one, plan } : one;
    return rule.changeExpression(own, scope);
  };
  const isChanged = (expression: Resolved): boolean => someExpression(expression, (one) => change(one) !== one);
  const given = inputsOf(node);
  const isSame = given.every((input, index) => inputs[index]?.plan === input) && !expressionsOf(node).some(isChanged);
  const mapped = isSame
    ? node
    : mapNode(
        node,
        (input) => (inputs[given.indexOf(input)] as Rewritten).plan,
        (expression) => mapExpression(expression, change),
      );
  const isStream = node.kind === "local" ? node.attachment.stream !== undefined : inputs.some((one) => one.isStream);
  return { plan: rule.changeNode(mapped, { marks, scope, isStream }), marks, isStream };
}
