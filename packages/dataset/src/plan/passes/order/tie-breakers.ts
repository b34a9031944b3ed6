import { columnAt } from "../../nodes/scope.ts";
import { isNested, type DataType } from "../../types/data-type.ts";
import { volatilityOf } from "../../functions/registry.ts";
import { columnsIn } from "../../nodes/input-columns.ts";
import { isUnseededRandom, isOrderSensitive, isUserCall, partsWithCached } from "../../traits/plan-traits.ts";
import { isDraw } from "../../traits/draws.ts";
import type { Resolved, ResolvedPlan } from "../../nodes/resolved-plan.ts";
import { drawnName, factsOfText, pickedName, sourcesOfColumn } from "../../nodes/text-facts.ts";
import { someExpression } from "../../nodes/walk-expression.ts";
import { expressionsOf, foldPlan, inputsOf } from "../../nodes/walk-plan.ts";

/** How much the values of a column can differ between two runs. */
const variation = {
  none: 0,
  /** An exact aggregate, or a random value that its frame keeps. The keys decide before it. */
  aggregated: 1,
  /** A sum of floats depends on the order of its terms, and a window or a JavaScript function may vary. */
  possible: 2,
  /** The value of any row of a group. */
  picked: 3,
  /** A random value that is drawn in each run. */
  random: 4,
  clock: 5,
} as const;

/**
 * Returns columns that order the rows of a plan completely. Those that can differ between runs come last, so that they
 * decide only between rows that are equal otherwise.
 */
export function tieBreakersOf(plan: ResolvedPlan): readonly Resolved[] {
  const variations = foldPlan(plan, variationsOf, partsWithCached);
  return identifyingColumns(plan)
    .toSorted((a, b) => (variations[a] ?? 0) - (variations[b] ?? 0))
    .map((index) => columnAt(plan.schema, index));
}

/** Returns the columns of a plan whose values are the same in each run, and the others. */
export function columnsByStability(plan: ResolvedPlan): Record<"stable" | "varying", readonly Resolved[]> {
  const variations = foldPlan(plan, variationsOf, partsWithCached);
  const columnsWith = (test: (level: number) => boolean): readonly Resolved[] =>
    plan.schema.flatMap((_, index) => (test(variations[index] ?? 0) ? columnAt(plan.schema, index) : []));
  return {
    stable: columnsWith((level) => level <= variation.aggregated),
    varying: columnsWith((level) => level > variation.aggregated && level < variation.random),
  };
}

function identifyingColumns(plan: ResolvedPlan): readonly number[] {
  if (plan.kind === "aggregate" && plan.groupingSets.length === 1) return [...plan.keys.keys()];
  return (plan.kind === "distinct" ? plan.on : undefined) ?? [...plan.schema.keys()];
}

function variationsOf(node: ResolvedPlan, madeOf: (part: ResolvedPlan) => readonly number[]): readonly number[] {
  const given = inputsOf(node).flatMap(madeOf);
  const ofValue = (value: Resolved): number =>
    Math.max(ownVariation(value), ...columnsIn([value]).map((index) => given[index] ?? 0));
  switch (node.kind) {
    case "kept":
      // Stored random values are the same in each action, and may be all that tells two rows apart.
      return madeOf(node.input).map((one) =>
        one === variation.random && node.isTemporary !== true ? variation.aggregated : one,
      );
    case "project":
      return expressionsOf(node).map(ofValue);
    case "aggregate":
      return [
        ...node.keys.map(ofValue),
        ...node.aggregates.map((one) => Math.max(ofValue(one), ofAggregate(one.type))),
      ];
    case "generate":
      return node.schema.map((_, index) => given[index] ?? ofValue(node.generator));
    case "distinct":
      return given.map((one, index) => (node.on?.includes(index) === false ? Math.max(one, variation.picked) : one));
    case "setOperation":
      return node.schema.map((_, index) => Math.max(given[index] ?? 0, given[node.schema.length + index] ?? 0));
    case "sql": {
      const facts = factsOfText(node);
      const names = inputsOf(node).flatMap(({ schema }) => schema.map(({ name }) => name.toLowerCase()));
      return node.schema.map(({ name, type }) => {
        const sources = sourcesOfColumn(node, facts, name);
        if (sources.has(drawnName)) return variation.random;
        const isCopy = names.includes(name.toLowerCase()) && !facts.sources.has(name.toLowerCase());
        const own = isCopy || facts.order === "inputs" ? variation.none : ofAggregate(type);
        const ofPicks = (facts.sources.get(name.toLowerCase()) ?? [...sources]).includes(pickedName)
          ? variation.picked
          : variation.none;
        return Math.max(own, ofPicks, ...given.filter((_, index) => sources.has(names[index] as string)));
      });
    }
    default:
      return node.schema.map((_, index) => given[index] ?? variation.none);
  }
}

function ofAggregate(type: DataType): number {
  return type.kind === "double" || type.kind === "float" || isNested(type) ? variation.possible : variation.aggregated;
}

function ownVariation(value: Resolved): number {
  if (someExpression(value, (one) => volatilityOf(one) === "clock")) return variation.clock;
  if (someExpression(value, (one) => isUnseededRandom(one) && !isDraw(one))) return variation.random;
  if (someExpression(value, isOrderSensitive)) return variation.picked;
  const mayVary = (one: Resolved): boolean => one.kind === "window" || "plan" in one || isUserCall(one);
  if (someExpression(value, mayVary)) return variation.possible;
  // The query of a cache still has its draws, which get their keys when it is computed.
  const isDrawn = (one: Resolved): boolean => isDraw(one) || (one.kind === "call" && one.name.startsWith("keyed_"));
  return someExpression(value, isDrawn) ? variation.aggregated : variation.none;
}
