import { epochMicrosOf, type Timestamp } from "../frame/rows/values.ts";
import { longType, timestampType } from "../plan/data-type.ts";
import type { Resolved, ResolvedPlan } from "../plan/resolved-plan.ts";
import { columnAt } from "../plan/analyze/scope.ts";
import type { BatchPlans } from "./batch-plans.ts";
import { knownRowCount, knownValues, type RowsOfLeaf } from "./known-rows.ts";

/** A number about the rows of a plan: how many there are, or the first or last time in a column. */
export type Measure =
  | { readonly kind: "count"; readonly rows: ResolvedPlan }
  | { readonly kind: "earliest" | "latest"; readonly rows: ResolvedPlan; readonly column: number };

/** Computes all measures with at most one query. Times are in milliseconds; undefined: there is no time. */
export async function measure(measures: readonly Measure[], plans: BatchPlans): Promise<(number | undefined)[]> {
  const known = measures.map((one) => knownMeasure(one, plans.rowsOf));
  const queried = await query(measures.filter((_, index) => known[index] === undefined).map(planOf), plans);
  return known.map((one) => (one === undefined ? queried.shift() : one.value));
}

/** undefined: the measure needs a query. */
function knownMeasure(one: Measure, rowsOf: RowsOfLeaf): { readonly value: number | undefined } | undefined {
  if (one.kind === "count") {
    const value = knownRowCount(one.rows, rowsOf);
    return value === undefined ? undefined : { value };
  }
  const values = knownValues(one.rows, one.column, rowsOf);
  if (values === undefined || (values.length > 0 && one.rows.schema[one.column]?.type.kind !== "timestamp"))
    return undefined;
  const choose = one.kind === "latest" ? Math.max : Math.min;
  const times = values.flatMap((time) => numberOf(time) ?? []);
  return { value: times.length === 0 ? undefined : times.reduce((a, b) => choose(a, b)) };
}

async function query(plans: readonly ResolvedPlan[], batch: BatchPlans): Promise<(number | undefined)[]> {
  const [first, ...others] = plans;
  if (first === undefined) return [];
  const all = others.reduce(
    (left, right): ResolvedPlan => ({
      kind: "join",
      how: "cross",
      left,
      right,
      schema: [...left.schema, ...right.schema],
    }),
    first,
  );
  const schema = all.schema.map((field, index) => ({ ...field, name: String(index) }));
  const columns = schema.map((_, index) => columnAt(all.schema, index));
  const row: ResolvedPlan = { kind: "project", input: all, columns, schema };
  // The limit tells the engine that the result is short.
  const [found = {}] = await batch.frame({ kind: "limit", input: row, count: 1, offset: 0, schema }).collect();
  return plans.map((_, index) => numberOf((found as Record<string, unknown>)[String(index)]));
}

function planOf(one: Measure): ResolvedPlan {
  const isCount = one.kind === "count";
  const type = isCount ? longType : timestampType;
  const aggregate: Resolved = {
    kind: "call",
    name: isCount ? "count" : one.kind === "latest" ? "max" : "min",
    args: isCount ? [] : [columnAt(one.rows.schema, one.column)],
    isDistinct: false,
    type,
    nullable: !isCount,
  };
  const schema = [{ name: "value", type, nullable: !isCount }];
  return { kind: "aggregate", input: one.rows, keys: [], groupingSets: [[]], aggregates: [aggregate], schema };
}

function numberOf(value: unknown): number | undefined {
  if (value === null || value === undefined) return undefined;
  return typeof value === "bigint" ? Number(value) : Number(epochMicrosOf(value as Timestamp) / 1000n);
}
