import { DatasetError } from "../../../base/dataset-error.ts";
import { callWith, resolveTerm } from "../../functions/calls/resolve-call.ts";
import { call, constant, mapElements, structOf, when } from "../../functions/term.ts";
import { columnsOf, projected } from "../../lower/nodes.ts";
import type { Resolved, ResolvedCall, ResolvedSortKey, TextPlan } from "../../nodes/resolved-plan.ts";
import { comparedMark, converted, withOperands, type ComparisonRule } from "./comparison-rule.ts";
import { patternOf } from "./marked-columns.ts";
import { isMarked, markOf, merged, type Mark, type MarkScope } from "./marked-values.ts";
import { uuidKey } from "./uuid-key.ts";

/** Makes equalities with columns of UUIDs ignore case, and orders them by their keys. Groups need no change. */
export const uuidRule: ComparisonRule = {
  changeExpression(one, scope) {
    if (one.kind === "call") return changeCall(one, scope);
    if (one.kind === "window" && hasMarkedKey(one.orderBy, scope))
      return { ...one, orderBy: sortKeysOf(one.orderBy, scope) };
    if (one.kind !== "inSubquery") return one;
    const marks = [markOf(one.input, scope), scope.ofSubquery(one.plan)[0] ?? false];
    const mark = merged(marks, scope);
    if (mark === false) return one;
    const lower = (value: Resolved): Resolved => converted(value, mark, loweringFor(marks));
    return { ...one, input: lower(one.input), plan: projected(one.plan, columnsOf(one.plan.schema).map(lower)) };
  },
  changeNode: (node, { scope }) =>
    node.kind === "sort" && hasMarkedKey(node.keys, scope) ? { ...node, keys: sortKeysOf(node.keys, scope) } : node,
  checkText,
};

function changeCall(one: ResolvedCall, scope: MarkScope): Resolved {
  const { name, args } = one;
  const [first, second] = args;
  if (first === undefined) return one;
  if (/^(?:eq|ne|equal_null|in)$/.test(name))
    return withOperands(one, scope, loweringFor(args.map((arg) => markOf(arg, scope))));
  if (/^[gl][te]$/.test(name)) return withOperands(one, scope, (value) => uuidKey(value, scope.comparison));
  if (/^m(?:in|ax)$/.test(name) && isMarked(first, scope))
    return { ...one, name: `${name}_by`, args: [first, keyOf(first, scope)], isDistinct: false };
  if (/^m(?:in|ax)_by$/.test(name) && second !== undefined && isMarked(second, scope))
    return { ...one, args: [first, keyOf(second, scope)] };
  if (name === "nullif" && args.some((arg) => isMarked(arg, scope)))
    return resolveTerm(when(changeCall(callWith("eq", args) as ResolvedCall, scope), constant(null, one.type), first));
  if (/^(?:greatest|least)$/.test(name) && isMarked(one, scope)) {
    const extreme = callWith(name === "least" ? "array_min" : "array_max", [call("array", ...args)]);
    return { ...inKeyOrder(extreme as ResolvedCall, scope), nullable: one.nullable };
  }
  const ordersList = /^(?:sort_array|array_(?:sort|min|max))$/.test(name) && second?.kind !== "lambda";
  return ordersList && isMarked(first, scope) ? inKeyOrder(one, scope) : one;
}

/** Applies a function that orders a list to pairs of a key and an element, and takes the elements from its result. */
function inKeyOrder({ name, args, type }: ResolvedCall, scope: MarkScope): Resolved {
  const [list, ...others] = args as readonly [Resolved, ...Resolved[]];
  const pairs = mapElements(list, "tutti_element", (element) => {
    const key = keyOf(element, scope, markOf(list, scope));
    const pair = structOf([
      ["key", key],
      ["value", element],
    ]);
    return when(call("isnotnull", element), pair);
  });
  return { ...callWith("get_field", [call(name, pairs, ...others), "value"]), type };
}

/** Returns the conversion for an equality. Strings of other columns keep their case, unless they look like UUIDs. */
function loweringFor(marks: readonly Mark[]): (value: Resolved) => Resolved {
  const isPartial = (mark: Mark): boolean => (typeof mark === "object" ? mark.some(isPartial) : mark === "partly");
  const hasOthers = marks.some(isPartial);
  const form = "^[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$";
  return (value) => {
    if (value.kind === "literal") {
      const text = value.value;
      return typeof text === "string" && new RegExp(form).test(text) ? { ...value, value: text.toLowerCase() } : value;
    }
    const lowered = callWith("lower", [value]);
    return hasOthers ? resolveTerm(when(call("rlike", value, form), lowered, value)) : lowered;
  };
}

function keyOf(value: Resolved, scope: MarkScope, mark: Mark = comparedMark([value], scope)): Resolved {
  return converted(value, mark, (field) => uuidKey(field, scope.comparison));
}

function hasMarkedKey(keys: readonly ResolvedSortKey[], scope: MarkScope): boolean {
  return keys.some(({ input }) => isMarked(input, scope));
}

function sortKeysOf(keys: readonly ResolvedSortKey[], scope: MarkScope): readonly ResolvedSortKey[] {
  return keys.map((key) => ({ ...key, input: keyOf(key.input, scope) }));
}

/** Only the engine parses its SQL, so the words beside the name of a column must tell. */
function checkText({ parts }: TextPlan, names: readonly string[]): void {
  const text = parts.join(" ? ");
  const hasCapitals = /'(?=[^']*[A-F])[\da-fA-F]{8}-[\da-fA-F-]{27}'/.test(text);
  const compared = names.find((name) => {
    const column = String.raw`(?:\w+\.)?"?(?<!\w)${patternOf(name)}(?!\w)"?`;
    const after = String.raw`${column}\s*(?:<(?!>)|>|(?:not\s+)?between\b${hasCapitals ? String.raw`|[=!<]|(?:not\s+)?in\b` : ""})`;
    const before = String.raw`(?:<=?|(?<![<-])>=?|\b(?:order\s+by|(?:arg_)?m(?:in|ax)(?:_by)?\s*\(|(?:greatest|least)\s*\()(?:[\w\s.,"]*,)?)\s*${column}`;
    return new RegExp(`${after}|${before}`, "is").test(text);
  });
  if (compared === undefined) return;
  throw new DatasetError(
    "invalid-plan",
    `the engine's SQL would compare the UUIDs of column ${JSON.stringify(compared)} as strings; to compare them as their store does, use columns, expr() or sparkSql, or else compare lower(${compared})`,
  );
}
