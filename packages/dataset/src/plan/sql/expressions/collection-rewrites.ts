import { DatasetError } from "../../../base/dataset-error.ts";
import { callWith } from "../../analyze/resolve-call.ts";
import { fieldOf } from "../../analyze/scope.ts";
import {
  arrayOf,
  binaryType,
  intType,
  isIntegral,
  mapOf,
  nullType,
  stringType,
  type DataType,
} from "../../data-type.ts";
import type { Resolved } from "../../resolved-plan.ts";
import { someExpression } from "../../walk-expression.ts";
import {
  call,
  checkArity,
  constantInteger,
  constantText,
  mapElements,
  nullOf,
  structOf,
  when,
  withArity,
  type Rewrite,
  type Rewrites,
} from "./build.ts";
import { sqlCast, widen, widerType, widerTypeOf } from "./sql-cast.ts";

/** Reads a field of a struct, that field of each struct of an array, or a key of a map. */
export function readField(holder: Resolved, name: string): Resolved {
  if (holder.type.kind === "array") return mapElements(holder, "field", (element) => fieldOf(element, name));
  return holder.type.kind === "map" ? call("get_item", holder, name) : fieldOf(holder, name);
}

/** Gives an array and the value at a position the same type of elements. */
const withElement =
  (position: number): Rewrite =>
  (args, name) => {
    const [array, value] = [args[0], args[position]];
    if (array?.type.kind !== "array" || value === undefined) return undefined;
    const element = widerTypeOf(`the elements and the value of ${name}`, [{ type: array.type.element }, value]);
    const type = arrayOf(element);
    const cast = args.map((arg, index) => sqlCast(arg, index === 0 ? type : index === position ? element : intType));
    return callWith(name, cast);
  };

const withKey: Rewrite = (args, name) => {
  const [holder, key] = args;
  if (holder === undefined || key === undefined || args.length > 2) return undefined;
  if (holder.type.kind === "array") return call(name, holder, isIntegral(key.type) ? key : sqlCast(key, intType));
  if (holder.type.kind === "struct" && name === "get_item")
    return fieldOf(holder, constantText("the name of a field", key));
  if (holder.type.kind !== "map") return undefined;
  const type =
    holder.type.key.kind === "string" ? stringType : widerTypeOf("the keys", [{ type: holder.type.key }, key]);
  return call(name, sqlCast(holder, mapOf(type, holder.type.value)), sqlCast(key, type));
};

const alike: Rewrite = (args, name) => callWith(name, widen(`the arguments of ${name}`, args));

function createMap(args: readonly Resolved[]): Resolved {
  if (args.length % 2 === 1) throw new DatasetError("invalid-argument", "map must have an even number of arguments");
  const [keys = [], values = []] = [0, 1].map((side) =>
    widen(
      `the ${side === 0 ? "keys" : "values"} of map`,
      args.filter((_, index) => index % 2 === side),
    ),
  );
  return callWith(
    "create_map",
    keys.flatMap((key, index) => [key, values[index] ?? key]),
  );
}

function concat(args: readonly Resolved[]): Resolved {
  if (args.length === 0) return call("concat", "");
  if (args.some(({ type }) => type.kind === "array")) return callWith("concat", widen("the arguments of concat", args));
  const type = args.every((arg) => arg.type.kind === "binary") ? binaryType : stringType;
  return callWith(
    "concat",
    args.map((arg) => sqlCast(arg, type)),
  );
}

/** `stack(2, a, b, c, d)` has the rows (a, b) and (c, d). */
function stack([count, ...values]: readonly Resolved[]): Resolved {
  const rowCount = Number(constantInteger("the first argument of stack", count));
  if (rowCount < 1 || rowCount > 10_000 || values.length === 0)
    throw new DatasetError("invalid-argument", "stack must have from 1 to 10000 rows, and at least one value");
  const width = Math.ceil(values.length / rowCount);
  const rows = Array.from({ length: rowCount }, (_, row) =>
    Array.from({ length: width }, (_cell, column) => values[row * width + column] ?? nullOf(nullType)),
  );
  return call(
    "inline",
    arrayOfRows(rows, (index) => `col${index}`),
  );
}

/** Builds an array of structs. Each column gets the wider type of its values. */
export function arrayOfRows(rows: readonly (readonly Resolved[])[], nameOf: (column: number) => string): Resolved {
  const fields = (rows[0] ?? []).map((_, index) => {
    const values = rows.flatMap((row) => row[index] ?? []);
    const type = widerTypeOf(`the values of column ${index + 1}`, values);
    return { name: nameOf(index), type, nullable: values.some(({ nullable }) => nullable) };
  });
  const struct: DataType = { kind: "struct", fields };
  const args = rows.map((row): Resolved => {
    const values = fields.map(({ name, type }, index) => [name, sqlCast(row[index] ?? nullOf(type), type)] as const);
    return { ...structOf(values), type: struct };
  });
  return { kind: "call", name: "array", args, isDistinct: false, type: arrayOf(struct, false), nullable: false };
}

function namedStruct(args: readonly Resolved[]): undefined {
  if (args.length % 2 === 1 || args.length === 0)
    throw new DatasetError("invalid-argument", "named_struct must have pairs of a name and a value");
  const names = args.flatMap((arg, index) => (index % 2 === 0 ? [constantText("each name of named_struct", arg)] : []));
  const repeated = names.find((name, index) => names.indexOf(name) < index);
  if (repeated !== undefined)
    throw new DatasetError(
      "duplicate-column",
      `the names of named_struct must differ, got ${JSON.stringify(repeated)} twice`,
    );
}

/** Returns the last value of a key that is not NULL, as `json_tuple` does if an object repeats the key. */
function lastValueOf(members: Resolved, key: Resolved): Resolved {
  if (!someExpression(key, (one) => "plan" in one)) {
    const values = mapElements(members, "member", (member) =>
      when(call("eq", fieldOf(member, "key"), key), fieldOf(member, "value")),
    );
    return call("try_element_at", call("array_compact", values), -1);
  }
  // A lambda cannot contain a subquery. This form keeps the key outside, but is several times slower.
  const keys = mapElements(members, "member", (member) =>
    when(call("isnotnull", fieldOf(member, "value")), fieldOf(member, "key")),
  );
  const position = sqlCast(call("array_position", call("reverse", keys), key), intType);
  return call("get", call("reverse", readField(members, "value")), call("subtract", position, 1));
}

/** Functions of arrays, maps and structs. */
export const collectionRewrites: Rewrites = {
  get_field: withArity(2, (holder, name) => readField(holder, constantText("the name of a field", name))),
  get_item: withKey,
  element_at: withKey,
  try_element_at: withKey,
  map_contains_key: withKey,
  array_contains: withElement(1),
  array_position: withElement(1),
  array_remove: withElement(1),
  array_append: withElement(1),
  array_prepend: withElement(1),
  array_insert: withElement(2),
  array_union: alike,
  array_intersect: alike,
  array_except: alike,
  arrays_overlap: alike,
  map_concat: alike,
  create_map: createMap,
  named_struct: namedStruct,
  concat,
  stack,
  sequence: (args, name) => {
    const [start, stop, step] = args;
    if (start === undefined || stop === undefined || step === undefined || !isIntegral(step.type)) return undefined;
    return widerType(start.type, step.type) === undefined ? undefined : alike(args, name);
  },
  map_from_entries: withArity(1, (entries) => {
    if (entries.type.kind !== "array" || !entries.type.containsNull) return undefined;
    const isWhole = call("eq", call("size", call("array_compact", entries)), call("size", entries));
    return when(isWhole, call("map_from_entries", call("array_compact", entries)));
  }),
  json_tuple: (args, name) => {
    checkArity(name, args, [2, Infinity]);
    const [json, ...keys] = args.map((arg) => sqlCast(arg, stringType)) as [Resolved, ...Resolved[]];
    const members = call("json_members", json);
    return call(
      "inline",
      arrayOfRows([keys.map((key) => lastValueOf(members, key))], (index) => `c${index}`),
    );
  },
};
