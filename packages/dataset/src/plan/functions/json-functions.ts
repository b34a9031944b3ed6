import { warnOnce } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { warnOfWholeDoubles } from "../cast-rules.ts";
import { arrayOf, intType, isNested, someType, stringType, type DataType } from "../data-type.ts";
import { parseType, sparkTypeText } from "../parse/parse-type.ts";
import type { Resolved } from "../resolved-plan.ts";
import { compileCast } from "./compile-cast.ts";
import { formatDate } from "./format-date.ts";
import {
  defineFunction,
  defineRewrite,
  type Arguments,
  type FunctionEntry,
  type FunctionSql,
  type SqlArgument,
} from "./function-entry.ts";
import { withQuotedDecimals } from "./json-decimals.ts";
import { jsonAtPath, validJson } from "./json-path.ts";
import { withoutRepeatedKeys } from "./repeated-json-keys.ts";
import { schemaOfJson } from "./schema-of-json.ts";
import { sqlName, sqlText } from "./sql-type.ts";
import { call, constant, constantText, literalValue } from "./term.ts";

const memberType: DataType = {
  kind: "struct",
  fields: [
    { name: "key", type: stringType, nullable: false },
    { name: "value", type: stringType, nullable: true },
  ],
};

const members = ifJson(
  "OBJECT",
  (json) =>
    `list_zip(json_keys(${json})::VARCHAR[], json_extract_string(${json}, '$.*')::VARCHAR[])::STRUCT("key" VARCHAR, "value" VARCHAR)[]`,
);

/** Warns of types that Spark has in another form in JSON. */
function checkType(type: DataType): DataType {
  if (someType(type, (one) => one.kind === "interval" || (one.kind === "map" && isNested(one.key))))
    warnOnce(`the JSON of ${sparkTypeText(type)} differs from Spark's; cast intervals and nested keys to strings`);
  return type;
}

function writtenType(args: readonly Resolved[]): DataType {
  const [value] = args as Arguments;
  warnOfWholeDoubles(value);
  checkType(value.type);
  return stringType;
}

export const jsonFunctions: readonly FunctionEntry[] = [
  defineFunction("get_json_object", ["string string", stringType, jsonAtPath], { nulls: "always" }),
  defineFunction(
    "json_array_length",
    ["string", intType, ifJson("ARRAY", (json) => `json_array_length(${json})::INTEGER`)],
    { nulls: "always" },
  ),
  defineFunction(
    "json_object_keys",
    ["string", arrayOf(stringType, false), ifJson("OBJECT", (json) => `json_keys(${json})`)],
    { nulls: "always" },
  ),
  defineFunction("to_json", [
    "struct|map|array",
    writtenType,
    ([value]) => (value === undefined ? "NULL" : jsonOf(value.sql, value.type, 0)),
  ]),
  defineFunction("from_json", ["string string!", ([, type]) => checkType(typeOf(literalValue(type))), fromJson], {
    nulls: "always",
    spark: ([json], type) => call("from_json", json, call("schema", constant(null, type))),
  }),
  defineRewrite("schema_of_json", [
    "string!",
    ([json]) => schemaOfJson(constantText("the argument of schema_of_json", json)),
  ]),
  // The keys and values of an object, including repeated keys, which a map cannot hold.
  defineFunction("json_members", ["string", arrayOf(memberType, false), members], {
    nulls: "always",
    visibility: "internal",
    spark: ([json]) => call("map_entries", call("from_json", json, "map<string,string>")),
  }),
];

function ifJson(kind: "ARRAY" | "OBJECT", read: (json: string) => string): FunctionSql {
  return ([text]) => {
    const json = validJson(`${text?.sql}`);
    return `CASE WHEN json_type(${json}) = '${kind}' THEN ${read(json)} END`;
  };
}

/** Reads the type as plain data, or as Spark writes it: `a int, b string`. */
function typeOf(literal: unknown): DataType {
  if (typeof literal === "string" && literal.startsWith("{")) return JSON.parse(literal) as DataType;
  const type = typeof literal === "string" ? (parseType(literal) ?? parseType(`struct<${literal}>`)) : undefined;
  if (type !== undefined) return type;
  throw new DatasetError("invalid-argument", "from_json requires a schema such as 'a int, b array<string>'");
}

/** Writes a value as Spark does: fields without a value are left out, NaN is a text, timestamps have milliseconds. */
function jsonOf(value: string, type: DataType, depth: number): string {
  const element = `w${depth}`;
  const inside = (inner: string, of: DataType): string => `coalesce(${jsonOf(inner, of, depth + 1)}, 'null')`;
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
        return `${name} || ${jsonOf(`(${value}).${sqlName(field.name)}`, field.type, depth + 1)}`;
      });
      return `CASE WHEN ${value} IS NOT NULL THEN '{' || concat_ws(',', ${fields.join(", ")}) || '}' END`;
    }
    case "string":
      return text(value);
    case "binary":
      return `('"' || to_base64(${value}) || '"')`;
    case "date":
      return text(formatDate({ sql: value, type }, "yyyy-MM-dd"));
    case "timestamp":
    case "timestampNtz":
      return text(
        formatDate({ sql: value, type }, `yyyy-MM-dd'T'HH:mm:ss.SSS${type.kind === "timestamp" ? offsetLetters : ""}`),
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

/**
 * Takes all values as JSON out of the text and casts them by our own rules. A value of another type is NULL. So is a text that is no
 * JSON, or the fields of its struct, as in Spark's mode PERMISSIVE.
 */
function fromJson([text]: readonly SqlArgument[], type: DataType): string {
  let json = validJson(`${text?.sql}`);
  // A single object counts as an array of one struct.
  if (type.kind === "array" && type.element.kind === "struct")
    json = `list_transform([${json}], lambda j: CASE json_type(j) WHEN 'OBJECT' THEN '[' || j || ']' WHEN 'ARRAY' THEN CASE WHEN list_has_all(['OBJECT', 'NULL'], json_type(j, '$[*]')) THEN j END END)[1]`;
  const structure = sqlText(JSON.stringify(jsonType(type)));
  const empty = `CASE WHEN trim(${text?.sql}) <> '' THEN json_transform('{}', ${structure}) END`;
  const parsed = `json_transform(${withoutRepeatedKeys(withQuotedDecimals(json, type), type)}, ${structure})`;
  const value = type.kind === "struct" ? `coalesce(${parsed}, ${empty})` : parsed;
  const list = `list_transform([${value}], lambda j0: ${converted("j0", type, 1)})`;
  if (type.kind !== "array" || type.element.kind === "struct") return `list_extract(${list}, 1)`;
  // An element that does not fit makes the whole array NULL. For a constant NULL, json_type would not return a list.
  const present = `len(list_filter(json_type(coalesce(${json}, '[]'), '$[*]'), lambda t: t <> 'NULL'))`;
  return `list_filter(${list}, lambda j: len(list_filter(j, lambda e: e IS NOT NULL)) = ${present})[1]`;
}

/** The engine's name of a type whose values are JSON. */
function jsonType(type: DataType): string {
  switch (type.kind) {
    case "array":
      return `${jsonType(type.element)}[]`;
    case "map":
      return `MAP(VARCHAR, ${jsonType(type.value)})`;
    case "struct":
      return `STRUCT(${type.fields.map((field) => `${sqlName(field.name)} ${jsonType(field.type)}`).join(", ")})`;
    default:
      return "JSON";
  }
}

function converted(value: string, type: DataType, depth: number): string {
  const element = `j${depth}`;
  switch (type.kind) {
    case "string":
      return `(${value} ->> '$')`;
    case "binary":
      return `TRY(from_base64(${value} ->> '$'))`;
    case "array":
      return `list_transform(${value}, lambda ${element}: ${converted(element, type.element, depth + 1)})`;
    case "map": {
      const key = compileCast(`${element}.key`, { from: stringType, to: type.key, isTry: true });
      const entry = `struct_pack(k := ${key}, v := ${converted(`${element}.value`, type.value, depth + 1)})`;
      return `map_from_entries(list_transform(map_entries(${value}), lambda ${element}: ${entry}))`;
    }
    case "struct": {
      const fields = type.fields.map(
        (field) => `${sqlName(field.name)} := ${converted(`${value}.${sqlName(field.name)}`, field.type, depth)}`,
      );
      return `CASE WHEN ${value} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
    }
    case "date":
    case "timestamp":
    case "timestampNtz":
      return compileCast(`(${value} ->> '$')`, { from: stringType, to: type, isTry: true });
    case "decimal":
      // Spark drops the commas between thousands.
      return compileCast(`replace(${value} ->> '$', ',', '')`, { from: stringType, to: type, isTry: true });
    case "double":
    case "float": {
      const number = compileCast(`(${value} ->> '$')`, { from: stringType, to: type, isTry: true });
      return `CASE WHEN json_type(${value}) <> 'VARCHAR' OR regexp_full_match(${value} ->> '$', 'NaN|-?Infinity|[+-]?INF') THEN ${number} END`;
    }
    case "boolean":
      return `CASE WHEN json_type(${value}) = 'BOOLEAN' THEN (${value})::VARCHAR = 'true' END`;
    default:
      // A text in quotes is neither a number nor a boolean.
      return compileCast(`(${value})::VARCHAR`, { from: stringType, to: type, isTry: true });
  }
}
