import { columnAt } from "../../plan/analyze/scope.ts";
import type { Resolved, ResolvedPlan } from "../../plan/resolved-plan.ts";
import { isPlain } from "../../plan/rules/merge-projects.ts";
import { mapExpression } from "../../plan/walk-expression.ts";

type Project = Extract<ResolvedPlan, { kind: "project" }>;

/**
 * Moves the computed keys of windows into a projection below. The engine rejects a volatile key, and each expression that can raise an
 * error is volatile, such as a division.
 */
export function withPlainWindowKeys(plan: Project): Project {
  const schema = [...plan.input.schema];
  const below = schema.map((_, index) => columnAt(schema, index));
  const plain = (key: Resolved): Resolved => {
    if (isPlain(key)) return key;
    below.push(key);
    return columnAt(schema, schema.push({ name: "key", type: key.type, nullable: key.nullable }) - 1);
  };
  const change = (one: Resolved): Resolved =>
    one.kind === "window"
      ? {
          ...one,
          partitionBy: one.partitionBy.map(plain),
          orderBy: one.orderBy.map((key) => ({ ...key, input: plain(key.input) })),
        }
      : one;
  const columns = plan.columns.map((column) => mapExpression(column, change));
  if (schema.length === plan.input.schema.length) return plan;
  return { ...plan, columns, input: { kind: "project", input: plan.input, columns: below, schema } };
}
