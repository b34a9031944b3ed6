import { isVariant, stringType, type DataType } from "../data-type.ts";
import { compileCast } from "./compile-cast.ts";
import { formatDate } from "./format-date.ts";
import type { SqlArgument } from "./function-entry.ts";
import { sqlName, sqlText } from "./sql-type.ts";

/** The options of `to_json` and `from_json`, by their names in lower case. */
export type JsonOptions = Readonly<Record<string, string>>;

/** Returns the pattern that the options have for a date or timestamp type. */
export function formatOf({ kind }: DataType, options: JsonOptions): string | undefined {
  return options[`${kind.toLowerCase()}format`];
}

/** Writes a value as Spark does: fields without a value are left out, NaN is a text, timestamps have milliseconds. */
export function toJsonSql(
  { sql: value, type }: Pick<SqlArgument, "sql" | "type">,
  options: JsonOptions,
  depth: number = 0,
): string {
  const element = `w${depth}`;
  const jsonOf = (sql: string, of: DataType): string => toJsonSql({ sql, type: of }, options, depth + 1);
  const inside = (inner: string, of: DataType): string => `coalesce(${jsonOf(inner, of)}, 'null')`;
  const text = (sql: string): string => `to_json(${sql})::VARCHAR`;
  switch (type.kind) {
    case "array":
      return `('[' || array_to_string(list_transform(${value}, lambda ${element}: ${inside(element, type.element)}), ',') || ']')`;
    case "map": {
      const key = text(compileCast(`${element}.key`, { from: type.key, to: stringType, isTry: false }));
      return `('{' || array_to_string(list_transform(map_entries(${value}), lambda ${element}: ${key} || ':' || ${inside(`${element}.value`, type.value)}), ',') || '}')`;
    }
    case "struct": {
      const fields = type.fields.map((field) => {
        const name = sqlText(`${JSON.stringify(field.name)}:`);
        return `${name} || ${(options["ignorenullfields"] === "false" ? inside : jsonOf)(`(${value}).${sqlName(field.name)}`, field.type)}`;
      });
      return `CASE WHEN ${value} IS NOT NULL THEN '{' || concat_ws(',', ${fields.join(", ")}) || '}' END`;
    }
    case "string":
      return isVariant(type) ? value : text(value);
    case "binary":
      return `('"' || to_base64(${value}) || '"')`;
    case "date":
      return text(formatDate({ sql: value, type }, formatOf(type, options) ?? "yyyy-MM-dd"));
    case "timestamp":
    case "timestampNtz":
      return text(
        formatDate(
          { sql: value, type },
          formatOf(type, options) ?? `yyyy-MM-dd'T'HH:mm:ss.SSS${type.kind === "timestamp" ? offsetLetters : ""}`,
        ),
      );
    case "double":
    case "float": {
      const number = compileCast(value, { from: type, to: stringType, isTry: false });
      return `CASE WHEN isfinite(${value}) THEN ${number} ELSE '"' || ${number} || '"' END`;
    }
    case "interval":
      return text(`(${value})::VARCHAR`);
    default:
      return compileCast(value, { from: type, to: stringType, isTry: false });
  }
}

/** Java's letters of an offset such as +01:00. */
export const offsetLetters: string = "X".repeat(3);
