import { type DataType } from "../../plan/data-type.ts";
import { sqlName, sqlType } from "../../plan/functions/sql-type.ts";
import { valueOfText, type TextRule } from "./text-value.ts";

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
  const within = (inner: string, one: DataType): string =>
    isSafeWithin(one) ? inner : valueOfJson(inner, one, rule, depth + 1);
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
