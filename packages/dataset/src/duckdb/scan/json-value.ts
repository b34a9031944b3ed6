import { type DataType } from "../../plan/data-type.ts";
import { sqlName, sqlText, sqlType } from "../../plan/functions/sql-type.ts";
import { isValidText, valueOfText, type TextRule } from "./text-value.ts";

/** The type in which the engine reads a value of JSON. It must not convert numbers, because it rounds them. */
export function rawType(type: DataType): string {
  if (isSafe(type)) return sqlType(type);
  switch (type.kind) {
    case "array":
      return `${rawType(type.element)}[]`;
    case "map":
      return `MAP(${sqlType(type.key)}, ${rawType(type.value)})`;
    case "struct":
      return `STRUCT(${type.fields.map((field) => `${sqlName(field.name)} ${rawType(field.type)}`).join(", ")})`;
    default:
      return "VARCHAR";
  }
}

/** True if the engine's own conversion changes no value inside of an array, a map or a struct. */
function isSafe(type: DataType): boolean {
  switch (type.kind) {
    case "array":
      return isSafeWithin(type.element);
    case "map":
      return isSafeWithin(type.value);
    case "struct":
      return type.fields.every((field) => isSafeWithin(field.type));
    default:
      return false;
  }
}

function isSafeWithin(type: DataType): boolean {
  return type.kind === "string" || type.kind === "double" || type.kind === "boolean" || isSafe(type);
}

/** Compiles the value of a column that was read in its raw type. */
export function valueOfJson(sql: string, type: DataType, rule: TextRule, depth: number = 0): string {
  if (isSafe(type)) return sql;
  const item = `item${depth}`;
  const within = (inner: string, one: DataType): string => valueOfJson(inner, one, rule, depth + 1);
  switch (type.kind) {
    case "array":
      return `list_transform(${sql}, lambda ${item}: ${within(item, type.element)})`;
    case "map":
      return `CASE WHEN ${sql} IS NOT NULL THEN map(map_keys(${sql}), list_transform(map_values(${sql}), lambda ${item}: ${within(item, type.value)})) END`;
    case "struct": {
      const fields = type.fields.map(
        ({ name, type: one }) => `${sqlName(name)} := ${within(`(${sql}).${sqlName(name)}`, one)}`,
      );
      return `CASE WHEN ${sql} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
    }
    default:
      return valueOfText(sql, type, rule);
  }
}

/** Returns a condition that is true if a value of JSON has the raw type at every depth. `TRY_CAST` makes only the wrong parts NULL. */
export function hasRawType(json: string, type: DataType, depth: number = 0): string {
  const item = `item${depth}`;
  const all = (list: string, condition: string): string => everySql(list, item, condition);
  const orNull = (condition: string): string => `(coalesce(json_type(${json}), 'NULL') = 'NULL' OR ${condition})`;
  const within = (inner: string, one: DataType): string =>
    isSafe(type) || rawType(one) !== "VARCHAR" ? hasRawType(inner, one, depth + 1) : "true";
  switch (type.kind) {
    case "array":
      return orNull(
        `json_type(${json}) = 'ARRAY' AND ${all(`json_extract(${json}, '$[*]')`, within(item, type.element))}`,
      );
    case "map": {
      const names = `list_transform(json_keys(${json}), lambda ${item}: TRY_CAST(${item} AS ${sqlType(type.key)}))`;
      // `list_unique` does not count NULL.
      const keys = `list_unique(${names}) = len(json_keys(${json}))`;
      return orNull(
        `json_type(${json}) = 'OBJECT' AND ${keys} AND ${all(`json_extract(${json}, '$.*')`, within(item, type.value))}`,
      );
    }
    case "struct": {
      const fields = type.fields.map((field) => within(memberOf(json, field.name), field.type));
      return orNull([`json_type(${json}) = 'OBJECT'`, ...fields].join(" AND "));
    }
    default:
      return type.kind === "double" || type.kind === "boolean"
        ? orNull(`TRY_CAST(${json} AS ${sqlType(type)}) IS NOT NULL`)
        : "true";
  }
}

/** Returns the value of a key in a JSON object. Unlike a path, a JSON Pointer has no wildcards. */
export function memberOf(json: string, key: string): string {
  return `json_extract(${json}, ${sqlText(`/${key.replaceAll("~", "~0").replaceAll("/", "~1")}`)})`;
}

/** Returns a condition that is true if `valueOfJson` can convert all parts of a value in its raw type. */
export function isValidJson(sql: string, type: DataType, rule: TextRule, depth: number = 0): string {
  if (isSafe(type)) return "true";
  const item = `item${depth}`;
  const within = (inner: string, one: DataType): string => isValidJson(inner, one, rule, depth + 1);
  switch (type.kind) {
    case "array":
      return everySql(sql, item, within(item, type.element));
    case "map":
      return everySql(`map_values(${sql})`, item, within(item, type.value));
    case "struct":
      return `(${type.fields.map((field) => within(`(${sql}).${sqlName(field.name)}`, field.type)).join(" AND ")})`;
    default:
      return isValidText(sql, type, rule);
  }
}

/** Returns a condition that is true if a list is NULL, or if all its items meet a condition. */
function everySql(list: string, item: string, condition: string): string {
  return `coalesce(list_bool_and(list_transform(${list}, lambda ${item}: ${condition})), true)`;
}
