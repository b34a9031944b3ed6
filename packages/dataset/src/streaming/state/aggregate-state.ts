import { isSplittable, splitAggregate } from "../../plan/physical/split-aggregate.ts";
import type { Schema } from "../../plan/data-type.ts";
import type { Resolved, ResolvedPlan } from "../../plan/resolved-plan.ts";
import { columnAt } from "../../plan/analyze/scope.ts";

type AggregatePlan = Extract<ResolvedPlan, { kind: "aggregate" }>;

/** The form in which an aggregate keeps the rows of earlier batches. */
export interface AggregateState {
  readonly schema: Schema;
  /** The keys of the aggregate, as expressions over the state. */
  readonly keys: readonly Resolved[];
  /** Converts new rows into state. */
  readonly partial: (rows: ResolvedPlan) => ResolvedPlan;
  /** Combines old and new state. */
  readonly combined: (states: ResolvedPlan) => ResolvedPlan;
  /** Computes the result from state. */
  readonly final: (state: ResolvedPlan) => ResolvedPlan;
}

/**
 * Keeps one row of partial results per group, such as the sum and the count of an average. Aggregates without partial
 * results, such as `collectList`, keep all rows of their groups.
 */
export function stateFormOf(plan: AggregatePlan): AggregateState {
  const split = isSplittable(plan) ? splitAggregate(plan) : undefined;
  if (split !== undefined) return { ...split, keys: plan.keys.map((_, index) => columnAt(split.schema, index)) };
  return {
    schema: plan.input.schema,
    keys: plan.keys,
    partial: (rows) => rows,
    combined: (states) => states,
    final: (input) => ({ ...plan, input }),
  };
}
