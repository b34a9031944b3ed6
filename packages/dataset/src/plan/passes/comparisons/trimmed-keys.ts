// Operators that compare whole rows or keys. They compare the trimmed strings, and return the stored ones.
import { memoize } from "../../../base/memoize.ts";
import { callWith, joinConditions, resolveTerm } from "../../functions/calls/resolve-call.ts";
import { columnAt } from "../../nodes/scope.ts";
import { keyOf } from "../../nodes/expression-key.ts";
import { call, when } from "../../functions/term.ts";
import type { PlanOf, Resolved, ResolvedPlan } from "../../nodes/resolved-plan.ts";
import { columnsOf, grouped, narrowed, projected } from "../../lower/nodes.ts";
import { mapChildren } from "../../nodes/walk-expression.ts";
import type { Marks } from "./marked-values.ts";
import { readsSeveralRows } from "../../traits/aggregates.ts";

/** Returns a string without its trailing spaces. */
export function trimmed(value: Resolved): Resolved {
  if (value.type.kind !== "string") return value;
  if (value.kind !== "literal") return callWith("rtrim", [value]);
  return typeof value.value === "string" ? { ...value, value: withoutPadding(value.value) } : value;
}

/** Removes the trailing spaces of a string, but no other whitespace. */
export function withoutPadding(text: string): string {
  let end = text.length;
  while (text[end - 1] === " ") end -= 1;
  return text.slice(0, end);
}

function trimmedIf(values: readonly Resolved[], padding: Marks): readonly Resolved[] {
  return values.map((one, index) => (padding[index] === true ? trimmed(one) : one));
}

/** Returns rows with these values after their columns. */
function extended(input: ResolvedPlan, values: readonly Resolved[]): ResolvedPlan {
  return projected(input, [...columnsOf(input.schema), ...values]);
}

/** A group shows the longest spelling of a padded key among its rows. `padding`: that of the keys. */
export function groupByTrimmed(node: PlanOf<"aggregate">, padding: Marks): ResolvedPlan {
  const { keys, aggregates, schema } = node;
  const input = extended(node.input, trimmedIf(keys, padding));
  const newKeys = columnsOf(input.schema).slice(node.input.schema.length);
  const positions = new Map(keys.map((key, index) => [keyOf(key), index]));
  const newKeyOf = (key: Resolved): Resolved => newKeys[positions.get(keyOf(key)) ?? -1] ?? key;
  const shown = memoize((one: Resolved): Resolved => {
    if (one.kind === "call" && one.name.startsWith("grouping")) return { ...one, args: one.args.map(newKeyOf) };
    if (readsSeveralRows(one)) return one;
    const index = one.kind === "column" ? positions.get(keyOf(one)) : undefined;
    if (index === undefined) return mapChildren(one, shown);
    if (padding[index] !== true) return newKeyOf(one);
    // The key is NULL in the totals of a rollup.
    return resolveTerm(when(call("isnotnull", newKeyOf(one)), call("max", one)));
  });
  const paddedKeys = keys.filter((_, index) => padding[index]);
  const results = [...aggregates, ...paddedKeys].map(shown);
  const resultFields = results.map(({ type, nullable }) => ({ name: "value", type, nullable }));
  const groups = {
    ...node,
    input,
    keys: newKeys,
    aggregates: results,
    schema: [...schema.slice(0, keys.length), ...resultFields],
  };
  const columns = schema.map((_, index) => {
    const position = paddedKeys.indexOf(keys[index] as Resolved);
    return columnAt(groups.schema, position === -1 ? index : schema.length + position);
  });
  return { kind: "project", input: groups, columns, schema };
}

export function distinctByTrimmed(node: PlanOf<"distinct">, padding: Marks): ResolvedPlan {
  const { on, schema } = node;
  const columns = columnsOf(schema);
  if (on === undefined)
    return groupByTrimmed({ ...grouped(node.input, { keys: columns, aggregates: [] }), schema }, padding);
  const keys = trimmedIf(columns, padding).filter((_, index) => on.includes(index));
  const input = extended(node.input, keys);
  return narrowed({ ...node, input, on: keys.map((_, index) => schema.length + index), schema: input.schema }, schema);
}

/** Replaces a set operation other than a union of all rows. */
export function combineByTrimmed(node: PlanOf<"setOperation">, padding: Marks): ResolvedPlan {
  const { operation, isAll, schema } = node;
  const distinct = (input: ResolvedPlan): ResolvedPlan =>
    distinctByTrimmed({ kind: "distinct", input, schema }, padding);
  if (operation === "union") return distinct({ ...node, isAll: true });
  const left = isAll ? withCopyNumbers(node.left, padding) : node.left;
  const right = isAll ? withCopyNumbers(node.right, padding) : node.right;
  const both = columnsOf([...left.schema, ...right.schema]);
  const ofRight = trimmedIf(both.slice(left.schema.length), padding);
  const equalities = trimmedIf(both.slice(0, left.schema.length), padding).map((value, index) =>
    callWith("equal_null", [value, ofRight[index] as Resolved]),
  );
  const condition = joinConditions("and", equalities);
  const how = operation === "intersect" ? "semi" : "anti";
  const rows = narrowed({ kind: "join", left, right, how, condition, schema: left.schema }, schema);
  return isAll ? rows : distinct(rows);
}

/** Numbers the copies of each row, so that a join matches each copy once. */
function withCopyNumbers(rows: ResolvedPlan, padding: Marks): ResolvedPlan {
  const columns = columnsOf(rows.schema);
  const input = callWith("row_number", []);
  const orderBy = columns
    .filter((_, index) => padding[index])
    .map((column) => ({ input: column, direction: "asc", nulls: "first" }) as const);
  const partitionBy = trimmedIf(columns, padding);
  return extended(rows, [{ kind: "window", input, partitionBy, orderBy, type: input.type, nullable: false }]);
}
