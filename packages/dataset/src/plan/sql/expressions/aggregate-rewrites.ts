import { DatasetError } from "../../../base/dataset-error.ts";
import { callWith } from "../../analyze/resolve-call.ts";
import { fieldOf } from "../../analyze/scope.ts";
import { doubleType, intType, isNumeric, longType, stringType, unitsOf } from "../../data-type.ts";
import { isLongDecimal } from "../../functions/try-decimals.ts";
import type { Resolved, ResolvedSortKey } from "../../resolved-plan.ts";
import {
  call,
  checkArity,
  mapElements,
  nullOf,
  operand,
  structOf,
  when,
  type Rewrite,
  type Rewrites,
} from "./build.ts";
import { callWithCasts } from "./implicit-casts.ts";
import { allUnits, amountOf, intervalOfAmount } from "./intervals.ts";
import { sqlCast } from "./sql-cast.ts";

/** `first(x, true)` skips NULL. */
const picking =
  (name: "first" | "last"): Rewrite =>
  (args, given) => {
    checkArity(given, args, [1, 2]);
    const [value, flag = operand(false)] = args as [Resolved, Resolved?];
    if (flag.kind !== "literal" || typeof flag.value !== "boolean")
      throw new DatasetError("invalid-argument", `the second argument of ${given} must be TRUE or FALSE`);
    return call(flag.value ? `${name}_ignore_nulls` : given === "any_value" ? given : name, value);
  };

/** The default of `lag` and `lead` gets the type of the value. */
const neighbour: Rewrite = (args, name) => {
  const [value, offset, otherwise] = args;
  if (value === undefined || offset === undefined || otherwise === undefined || args.length > 3) return undefined;
  return callWithCasts(name, [value, offset, sqlCast(otherwise, value.type)]);
};

/** Aggregates intervals by their months or microseconds. */
const ofIntervals: Rewrite = (args, given) => {
  const [value, ...others] = args;
  const name = given === "try_avg" ? "avg" : given;
  const units = value && unitsOf(value.type);
  if (value === undefined || units === undefined) return name === given ? undefined : callWithCasts(name, args);
  const amount = amountOf(value, units);
  if (name.endsWith("sum")) return intervalOfAmount(call(name, amount), units);
  const made = callWithCasts(name, [
    name === "avg" ? sqlCast(amount, { kind: "decimal", precision: 19, scale: 0 }) : amount,
    ...others,
  ]);
  if (made.type.kind === "array") return undefined;
  return intervalOfAmount(name === "avg" ? call("round", made) : sqlCast(made, longType), allUnits(units));
};

export const aggregateRewrites: Rewrites = {
  first: picking("first"),
  first_value: picking("first"),
  any_value: picking("first"),
  last: picking("last"),
  last_value: picking("last"),
  lag: neighbour,
  lead: neighbour,
  lag_ignore_nulls: neighbour,
  lead_ignore_nulls: neighbour,
  sum: ofIntervals,
  try_sum: ofIntervals,
  avg: (args, name) =>
    args[0]?.type.kind === "timestamp" ? call(name, sqlCast(args[0], doubleType)) : ofIntervals(args, name),
  try_avg: (args, name) =>
    args[0] !== undefined && isLongDecimal(args[0].type) ? callWith(name, args) : ofIntervals(args, name),
  median: ofIntervals,
  percentile: ofIntervals,
  approx_count_distinct: (args, name) => (args.length === 2 ? callWith(name, args.slice(0, 1)) : undefined),
};

/** Returns the name and the arguments of a call with `IGNORE NULLS`. */
export function ignoringNulls(name: string, args: readonly Resolved[]): readonly [string, readonly Resolved[]] {
  if (name === "lag" || name === "lead" || name === "nth_value") return [`${name}_ignore_nulls`, args];
  if (["first", "first_value", "last", "last_value", "any_value"].includes(name))
    return [name, [...args.slice(0, 1), operand(true)]];
  throw new DatasetError("invalid-argument", `${name} does not support IGNORE NULLS`);
}

/** Resolves a call with `WITHIN GROUP (ORDER BY …)`. */
export function withinGroup(name: string, args: readonly Resolved[], keys: readonly ResolvedSortKey[]): Resolved {
  if (name === "listagg") return orderedList(args, keys);
  const [key, second] = keys;
  if (name !== "percentile_cont" && name !== "percentile_disc")
    throw new DatasetError(
      "invalid-argument",
      `WITHIN GROUP is not supported for ${name}; it is for listagg, percentile_cont and percentile_disc`,
    );
  checkArity(name, args, [1, 1]);
  if (key === undefined || second !== undefined)
    throw new DatasetError("invalid-argument", `${name} must have one sort key`);
  const share = sqlCast(args[0] as Resolved, doubleType);
  const isAscending = key.direction === "asc";
  if (name === "percentile_cont") {
    const both = [key.input, isAscending ? share : call("subtract", sqlCast(operand(1), doubleType), share)];
    return ofIntervals(both, "percentile") ?? callWithCasts("percentile", both);
  }
  const sorted = call("sort_array", call("collect_list", sqlCast(key.input, doubleType)), isAscending);
  const rank = call("ceil", call("multiply", share, call("count", key.input)));
  return call("try_element_at", sorted, sqlCast(call("greatest", rank, 1n), intType));
}

/** Collects the values with their keys and sorts them, which every engine and the state of a stream can do. */
function orderedList(args: readonly Resolved[], keys: readonly ResolvedSortKey[]): Resolved {
  checkArity("listagg", args, [1, 2]);
  const [value = nullOf(stringType), separator = operand("")] = args.map((arg) => sqlCast(arg, stringType));
  const isAscending = (keys.find(({ input }) => !isNumeric(input.type)) ?? keys[0])?.direction === "asc";
  const fields = keys.flatMap(({ input, direction, nulls }) => {
    const isReversed = (direction === "asc") !== isAscending;
    if (isReversed && !isNumeric(input.type))
      throw new DatasetError(
        "invalid-argument",
        "the sort keys of listagg that are not numbers must have one direction",
      );
    const nullsKey = call((nulls === "last") === isAscending ? "isnull" : "isnotnull", input);
    return [nullsKey, isReversed ? call("negative", input) : input];
  });
  const entry = structOf([...fields.map((field, index) => [`key${index}`, field] as const), ["value", value]]);
  const sorted = call("sort_array", call("collect_list", when(call("isnotnull", value), entry)), isAscending);
  const values = mapElements(sorted, "entry", (one) => fieldOf(one, "value"));
  return when(call("gt", call("count", value), 0n), call("array_join", values, call("coalesce", separator, "")));
}
