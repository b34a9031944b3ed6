import { DatasetError } from "../../../base/dataset-error.ts";
import { resolveTerm } from "../../functions/calls/resolve-call.ts";
import { call, constant, when } from "../../functions/term.ts";
import type { Resolved, ResolvedPlan, TextPlan } from "../../nodes/resolved-plan.ts";
import { columnsOf, projected } from "../../lower/nodes.ts";
import { mapExpression } from "../../nodes/walk-expression.ts";
import { isUnionAll } from "../../nodes/walk-plan.ts";
import { withOperands, type ComparisonRule } from "./comparison-rule.ts";
import { patternOf } from "./marked-columns.ts";
import { isMarked, type Marks, type MarkScope } from "./marked-values.ts";
import { combineByTrimmed, distinctByTrimmed, groupByTrimmed, trimmed } from "./trimmed-keys.ts";

/** Makes the comparisons with `char(n)` columns ignore trailing spaces on both sides. */
export const paddingRule: ComparisonRule = {
  changeExpression: compareTrimmed,
  // The state of a stream stores the keys of groups as they are.
  changeNode: (node, { marks, isStream }) => (isStream ? node : withTrimmedKeys(node, marks)),
  checkText,
};

/** Applies {@link paddingRule} to an expression on one row. */
export function ignorePaddingIn(expression: Resolved, padding: Marks): Resolved {
  const scope: MarkScope = { comparison: "padded", levels: [padding], ofSubquery: () => [], variables: new Map() };
  return mapExpression(expression, (one) => compareTrimmed(one, scope));
}

const comparisons: ReadonlySet<string> = new Set(["eq", "ne", "lt", "le", "gt", "ge", "equal_null", "in"]);

/** Changes the top node of an expression if it compares a padded value. */
function compareTrimmed(one: Resolved, scope: MarkScope): Resolved {
  const test = (value: Resolved): boolean => isMarked(value, scope);
  const trimmedIfPadded = (value: Resolved): Resolved => (test(value) ? trimmed(value) : value);
  if (one.kind === "window" && one.partitionBy.some(test))
    return { ...one, partitionBy: one.partitionBy.map(trimmedIfPadded) };
  if (one.kind === "inSubquery" && (test(one.input) || scope.ofSubquery(one.plan)[0] === true))
    return { ...one, input: trimmed(one.input), plan: projected(one.plan, columnsOf(one.plan.schema).map(trimmed)) };
  if (one.kind !== "call") return one;
  if (comparisons.has(one.name)) return withOperands(one, scope, trimmed);
  if (one.name === "nullif" && one.args.some(test)) {
    const isEqual = call("eq", ...one.args.map(trimmed));
    return resolveTerm(when(isEqual, constant(null, one.type), one.args[0] as Resolved));
  }
  const countsValues = one.name.endsWith("count_distinct") || (one.name === "count" && one.isDistinct);
  return countsValues && one.args.some(test) ? { ...one, args: one.args.map(trimmedIfPadded) } : one;
}

/** `padding`: that of the node's result. */
function withTrimmedKeys(node: ResolvedPlan, padding: Marks): ResolvedPlan {
  if (!padding.includes(true)) return node;
  switch (node.kind) {
    case "aggregate":
      return node.keys.some((_, index) => padding[index]) ? groupByTrimmed(node, padding) : node;
    case "distinct":
      return node.on?.some((index) => padding[index]) === false ? node : distinctByTrimmed(node, padding);
    case "setOperation":
      return isUnionAll(node) ? node : combineByTrimmed(node, padding);
    default:
      return node;
  }
}

/** Only the engine parses its SQL, so the words beside the name of a column must tell. */
function checkText({ parts }: TextPlan, names: readonly string[]): void {
  const text = parts.join(" ? ");
  const compared = names.find((name) => {
    const column = String.raw`(?:\w+\.)?"?(?<!\w)${patternOf(name)}(?!\w)"?`;
    const after = String.raw`${column}\s*(?:[<>=]|!=|(?:not\s+)?(?:in|between)\b|when\b|is\s+(?:not\s+)?distinct\b)`;
    const before = String.raw`(?:[<>=]|\b(?:using\s*\(|distinct|(?:group|partition)\s+by)[\w\s.,"]*?)\s*${column}`;
    const unnamed = String.raw`${column}.*\bgroup\s+by\s+(?:all\b|\d)|\bnatural\s+(?:\w+\s+)*join\b`;
    return new RegExp(`${after}|${before}|${unnamed}`, "is").test(text);
  });
  if (compared === undefined) return;
  throw new DatasetError(
    "invalid-plan",
    `the engine's SQL would compare the char(n) column ${JSON.stringify(compared)} with its trailing spaces; to ignore them, use columns, expr() or sparkSql, or compare rtrim(${compared})`,
  );
}
