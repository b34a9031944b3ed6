import { arrayOf, fieldsOf, isNested, isVariant, longType, stringType, typeText, type DataType } from "../data-type.ts";
import { compileCast } from "./compile-cast.ts";
import { withQuotedDecimals } from "./json-decimals.ts";
import { validJson } from "./json-path.ts";
import { parseDate } from "./parse-date.ts";
import { fieldsIn, membersOf } from "./repeated-json-keys.ts";
import { sqlErrorAbout, sqlName, sqlText, sqlType } from "./sql-type.ts";
import { formatOf, type JsonOptions } from "./to-json.ts";

/**
 * Takes all values as JSON out of a text and casts them by our own rules. In Spark's mode PERMISSIVE, a field that does not fit is NULL,
 * and so is an array or a map with a part that does not fit. A text that is no JSON gives NULL, or a struct of NULLs.
 */
export function fromJsonSql(text: string, type: DataType, options: JsonOptions): string {
  let json = validJson(text);
  // A single object counts as an array of one struct.
  if (type.kind === "array" && type.element.kind === "struct")
    json = `list_transform([${json}], lambda j: CASE json_type(j) WHEN 'OBJECT' THEN '[' || j || ']' ELSE j END)[1]`;
  const prepared = withQuotedDecimals(json, type);
  const value = `list_transform([(${prepared})::JSON], lambda j0: ${read("j0", type, { options, depth: 1 })})[1]`;
  const nulls = fieldsOf(type).map((field) => `${sqlName(field.name)} := NULL::${sqlType(field.type)}`);
  if (options["mode"] !== "failfast" && type.kind !== "struct") return value;
  const otherwise = options["mode"] === "failfast" ? misfit(text, type) : `struct_pack(${nulls.join(", ")})`;
  return `coalesce(${value}, CASE WHEN trim(${text}) <> '' THEN ${otherwise} END)`;
}

interface Reading {
  readonly options: JsonOptions;
  /** Tells the variables of nested lambdas apart. */
  readonly depth: number;
}

function misfit(json: string, type: DataType): string {
  return sqlErrorAbout(
    "invalid-value",
    `from_json in the mode FAILFAST cannot read ${typeText(type)}`,
    `left(${json}, 200)`,
  );
}

/** Converts a JSON value. NULL: it does not fit the type. */
function read(json: string, type: DataType, { options, depth }: Reading): string {
  if (!isNested(type)) return readScalar(json, type, options);
  const [parts, part] = [`j${depth}`, `j${depth}_p`];
  const readPart = (sql: string, of: DataType): string => {
    const value = read(sql, of, { options, depth: depth + 1 });
    return options["mode"] === "failfast"
      ? `CASE WHEN ${sql} IS NOT NULL THEN coalesce(${value}, ${misfit(sql, of)}) END`
      : value;
  };
  const readAll = (list: string, of: DataType): string =>
    `list_filter([list_transform(${list}, lambda ${part}: ${readPart(part, of)})], lambda ${part}: list_count(${part}) = list_count(${list}))[1]`;
  const over = (split: string, value: string): string =>
    `list_transform([${split}], lambda ${parts}: CASE WHEN ${parts} IS NOT NULL THEN ${value} END)[1]`;
  if (type.kind === "array") return over(`json_transform(${json}, '["JSON"]')`, readAll(parts, type.element));
  if (type.kind === "map") {
    const keys = compileCast(`map_keys(${parts})`, { from: arrayOf(stringType), to: arrayOf(type.key), isTry: true });
    return over(membersOf(json), `map(${keys}, ${readAll(`map_values(${parts})`, type.value)})`);
  }
  const fields = fieldsOf(type).map(
    ({ name, type: own }) => `${sqlName(name)} := ${readPart(`${parts}[${sqlText(name)}]`, own)}`,
  );
  return over(fieldsIn(json, fieldsOf(type)), `struct_pack(${fields.join(", ")})`);
}

function readScalar(value: string, type: DataType, options: JsonOptions): string {
  switch (type.kind) {
    case "string":
      return isVariant(type) ? `tutti_js_variant(${value}::VARCHAR, true)` : `(${value} ->> '$')`;
    case "binary":
      return `TRY(from_base64(${value} ->> '$'))`;
    case "date":
    case "timestamp":
    case "timestampNtz": {
      const [text, format] = [`(${value} ->> '$')`, formatOf(type, options)];
      const moment =
        format === undefined
          ? compileCast(text, { from: stringType, to: type, isTry: true })
          : parseDate(text, format, sqlType(type) as "DATE" | "TIMESTAMPTZ" | "TIMESTAMP");
      if (type.kind !== "timestamp") return moment;
      const ofSeconds = compileCast(`TRY_CAST(${text} AS BIGINT)`, { from: longType, to: type, isTry: true });
      return `CASE WHEN json_type(${value}) IN ('BIGINT', 'UBIGINT') THEN ${ofSeconds} ELSE ${moment} END`;
    }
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
