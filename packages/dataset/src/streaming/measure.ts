import type { Shape } from "../frame/column-types.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import type { Timestamp } from "../frame/rows/values.ts";
import { longType, timestampType } from "../plan/data-type.ts";
import type { Resolved, ResolvedPlan } from "../plan/resolved-plan.ts";
import { columnAt } from "../plan/analyze/scope.ts";

/** A number about the rows of a plan: how many there are, or the first or last time in a column. */
export type Measure =
  | { readonly kind: "count"; readonly rows: ResolvedPlan }
  | { readonly kind: "earliest" | "latest"; readonly rows: ResolvedPlan; readonly column: number };

/** Computes all measures with one query. Times are in milliseconds; undefined: there is no time. */
export async function measure(
  measures: readonly Measure[],
  frameOf: (plan: ResolvedPlan) => DataFrame<Shape>,
): Promise<(number | undefined)[]> {
  const plans = measures.map(planOf);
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
  const [row = {}] = await frameOf({ kind: "project", input: all, columns, schema }).collect();
  return plans.map((_, index) => numberOf((row as Record<string, unknown>)[String(index)]));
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
  return typeof value === "bigint" ? Number(value) : Number((value as Timestamp).epochMicros / 1000n);
}
