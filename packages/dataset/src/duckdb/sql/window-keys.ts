import type { Resolved, ResolvedPlan } from "../../plan/resolved-plan.ts";
import { isPlain } from "../../plan/rules/merge-projects.ts";
import { mapExpression } from "../../plan/walk-expression.ts";
import { columnsBelow } from "./columns-below.ts";

type Project = Extract<ResolvedPlan, { kind: "project" }>;

/**
 * Moves the computed keys of windows into a projection below. The engine rejects a volatile key, and each expression that can raise an
 * error is volatile, such as a division.
 */
export function withPlainWindowKeys(plan: Project): Project {
  const below = columnsBelow(plan.input);
  const plain = (key: Resolved): Resolved => (isPlain(key) ? key : below.add(key));
  const change = (one: Resolved): Resolved =>
    one.kind === "window"
      ? {
          ...one,
          partitionBy: one.partitionBy.map(plain),
          orderBy: one.orderBy.map((key) => ({ ...key, input: plain(key.input) })),
        }
      : one;
  const columns = plan.columns.map((column) => mapExpression(column, change));
  const input = below.input();
  return input === plan.input ? plan : { ...plan, columns, input };
}
