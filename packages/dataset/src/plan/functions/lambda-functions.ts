import { DatasetError } from "../../base/dataset-error.ts";
import { commonType, isRelated, widerType, withNullsOfValues } from "../coercion.ts";
import { arrayOf, booleanType, isSameType, mapOf, nullType, typeText, type DataType } from "../data-type.ts";
import type { Resolved } from "../resolved-plan.ts";
import {
  defineFunction,
  unlessNull,
  type Coerce,
  type EntryOptions,
  type FunctionEntry,
  type FunctionSql,
  type SqlArgument,
} from "./function-entry.ts";
import { generatedFields } from "./generators.ts";
import { cast, constant } from "./term.ts";

type Variables = NonNullable<EntryOptions["variables"]>;

/** Returns the element of an array, or the key and the value of a map. */
function partsOf(collection: Resolved | undefined): ReturnType<Variables> {
  return generatedFields(collection as Resolved, { isOuter: false, withPosition: false });
}

const ofParts: Variables = ([collection]) => partsOf(collection);
const withPosition: Variables = ([array], count) => [...partsOf(array), constant(0)].slice(0, count);
const ofBoth: Variables = (arrays) => arrays.flatMap(partsOf).map(({ type }) => ({ type, nullable: true }));
const ofState: Variables = ([array, start, merge]) => [
  { type: withNullsOfValues(start?.type ?? nullType, merge ? [merge] : []), nullable: true },
  ...(merge ? [] : partsOf(array)),
];

const asTest: Coerce = ([collection, test], { name }) => {
  if (test.type.kind === "boolean" || test.type.kind === "null") return [collection, cast(test, booleanType)];
  throw new DatasetError(
    "type-mismatch",
    `the lambda function of ${name} must return a boolean, got ${typeText(test.type)}`,
  );
};

const asState: Coerce = ([array, start, merge, ...finish]) => {
  const [from, to] = [merge.type, start.type];
  const isNarrow = ["byte", "short", "float"].includes(to.kind) && isRelated(from, to);
  if (isNarrow || isSameType((to.kind === "struct" ? widerType : commonType)(to, from) ?? from, to))
    return [array, start, cast(merge, withNullsOfValues(to, [merge])), ...finish];
  const what = `the initial value has the type ${typeText(to)}, but the lambda function returns ${typeText(from)}`;
  throw new DatasetError("type-mismatch", `aggregate: ${what}; cast the initial value`);
};

const lastType = (args: readonly Resolved[]): DataType => args.at(-1)?.type ?? nullType;

/** Returns the type of a map whose keys (0) or values (1) are the results of a lambda. */
const mapWith =
  (side: 0 | 1) =>
  ([map, lambda]: readonly Resolved[]): DataType => {
    const [key, value] = partsOf(map).with(side, lambda as Resolved);
    return mapOf(key?.type ?? nullType, value?.type ?? nullType, value?.nullable);
  };

const nulls = (args: readonly Resolved[]): boolean => args.some((arg) => arg.kind !== "lambda" && arg.nullable);
const mapping = { variables: ofParts, nulls };
const testing = { variables: ofParts, coerce: asTest };

const filterEntries: FunctionSql = (args) => `map_from_entries(${overEntries("list_filter", args)})`;
const mapKeys: FunctionSql = (args) => `map(${overEntries("list_transform", args)}, map_values(${args[0]?.sql}))`;
const mapValues: FunctionSql = (args) => `map(map_keys(${args[0]?.sql}), ${overEntries("list_transform", args)})`;

export const higherOrderFunctions: readonly FunctionEntry[] = [
  defineFunction(
    "transform",
    ["array lambda", (args) => arrayOf(lastType(args), args[1]?.nullable), withIndex("list_transform")],
    { variables: withPosition, nulls },
  ),
  defineFunction("filter", ["array lambda", "first", withIndex("list_filter")], {
    ...testing,
    variables: withPosition,
    nulls,
  }),
  defineFunction("exists", ["array lambda", booleanType, "tutti_any(list_transform($1, $2))"], testing),
  defineFunction("forall", ["array lambda", booleanType, "tutti_all(list_transform($1, $2))"], testing),
  defineFunction("aggregate", ["array any lambda lambda?", lastType, aggregate], {
    aliases: ["reduce"],
    variables: ofState,
    coerce: asState,
    nulls: "always",
  }),
  defineFunction("zip_with", ["array array lambda", (args) => arrayOf(lastType(args)), unlessNull(zipWith)], {
    variables: ofBoth,
    nulls,
  }),
  defineFunction("map_filter", ["map lambda", "first", filterEntries], { ...testing, nulls }),
  defineFunction("transform_keys", ["map lambda", mapWith(0), mapKeys], mapping),
  defineFunction("transform_values", ["map lambda", mapWith(1), mapValues], mapping),
];

/** Passes the index from 0. The engine counts from 1. */
function withIndex(name: string): FunctionSql {
  return ([list, lambda]) => {
    const [element, index] = [`${lambda?.variable}_e`, `${lambda?.variable}_i`];
    return `${name}(${list?.sql}, lambda ${element}, ${index}: ${lambda?.body?.([element, `(${index} - 1)::INTEGER`])})`;
  };
}

function aggregate([list, start, merge, finish]: readonly SqlArgument[]): string {
  const reduced = `list_reduce(${list?.sql}, ${merge?.sql}, ${start?.sql})`;
  if (finish === undefined) return reduced;
  return `CASE WHEN ${list?.sql} IS NOT NULL THEN list_transform([${reduced}], ${finish.sql})[1] END`;
}

/** Zips both lists, the shorter one with NULLs, and passes the two elements of each pair to the lambda. */
function zipWith([left, right, lambda]: readonly SqlArgument[]): string {
  const pair = lambda?.variable;
  return `list_transform(list_zip(${left?.sql}, ${right?.sql}), lambda ${pair}: ${lambda?.body?.([`${pair}[1]`, `${pair}[2]`])})`;
}

function overEntries(name: string, [map, lambda]: readonly SqlArgument[]): string {
  const entry = lambda?.variable;
  return `${name}(map_entries(${map?.sql}), lambda ${entry}: ${lambda?.body?.([`${entry}.key`, `${entry}.value`])})`;
}
