import { booleanType, nullType } from "../data-type.ts";
import { defineFunction, unlessNull, type FunctionRow, type SqlArgument } from "./function-row.ts";

/** The SQL of the functions that take a lambda. Their types are in `lambdas.ts`. */
export const higherOrderFunctions: readonly FunctionRow[] = [
  defineFunction("transform", ["array lambda", nullType, withIndex("list_transform")]),
  defineFunction("filter", ["array lambda", nullType, withIndex("list_filter")]),
  defineFunction("exists", ["array lambda", booleanType, "tutti_any(list_transform($1, $2))"]),
  defineFunction("forall", ["array lambda", booleanType, "tutti_all(list_transform($1, $2))"]),
  defineFunction("aggregate", ["array any lambda lambda?", nullType, aggregate]),
  defineFunction("zip_with", ["array array lambda", nullType, unlessNull(zipWith)]),
  defineFunction("map_filter", [
    "map lambda",
    nullType,
    (args) => `map_from_entries(${overEntries("list_filter", args)})`,
  ]),
  defineFunction("transform_keys", [
    "map lambda",
    nullType,
    (args) => `map(${overEntries("list_transform", args)}, map_values(${args[0]?.sql}))`,
  ]),
  defineFunction("transform_values", [
    "map lambda",
    nullType,
    (args) => `map(map_keys(${args[0]?.sql}), ${overEntries("list_transform", args)})`,
  ]),
];

/** Passes the index from 0. The engine counts from 1. */
function withIndex(name: string): FunctionRow["sql"] {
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
