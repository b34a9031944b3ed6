// The counterpart of value-text.ts in Spark SQL. JDBC's own conversions depend on the zone and the calendar of the JVM.
import type { DataType } from "@tutti/dataset";
import { typeText } from "@tutti/dataset/internal";
import { quoted } from "../../shared/quoted.ts";
import { failureSql, notOnSpark } from "../../shared/spark-errors.ts";
import type { WrittenColumn } from "../written-column.ts";

/** Returns Spark SQL for PostgreSQL's input text of a column. */
export function inputTextSql({ field: { name, type }, json }: WrittenColumn): string {
  const sql = quoted(name);
  if (json === undefined) return textSql(sql, type);
  if (!hasSameJson(type))
    throw notOnSpark(
      `postgresTable: ${typeText(type)} in the JSON column ${JSON.stringify(name)}`,
      "convert it with toJson",
    );
  const text = json === "value" ? jsonSql(sql) : arraySql(sql, elementSql(jsonSql("tutti_item")));
  const failure = failureSql(
    "schema-mismatch",
    `column ${JSON.stringify(name)} has NaN or Infinity, which JSON cannot hold`,
  );
  return `if(${isInfiniteSql(sql, type)}, ${failure}, ${text})`;
}

/** NaN is greater than Infinity. */
function isInfiniteSql(sql: string, type: DataType): string {
  if (type.kind === "array") return `exists(${sql}, tutti_item -> ${isInfiniteSql("tutti_item", type.element)})`;
  if (type.kind === "map")
    return `exists(map_values(${sql}), tutti_item -> ${isInfiniteSql("tutti_item", type.value)})`;
  if (type.kind === "struct")
    return type.fields.map((field) => isInfiniteSql(`${sql}.${quoted(field.name)}`, field.type)).join(" OR ");
  return type.kind === "double" ? `abs(${sql}) >= double('Infinity')` : "false";
}

function textSql(sql: string, type: DataType): string {
  switch (type.kind) {
    case "date":
    case "timestamp":
    case "timestampNtz": {
      const year = `format_string('%04d', if(year(${sql}) > 0, year(${sql}), 1 - year(${sql})))`;
      const offset = type.kind === "timestamp" ? `date_format(${sql}, 'xxxxx')` : "''";
      return `concat(${year}, regexp_replace(string(${sql}), '^[+-]?[0-9]+', ''), ${offset}, if(year(${sql}) > 0, '', ' BC'))`;
    }
    case "binary":
      return String.raw`concat('\\x', hex(${sql}))`;
    case "float":
    case "double": {
      // A column of text gets 5 and 12345678.5 as from JavaScript, not 5.0 and 1.23456785E7.
      const digits = `if(abs(${sql}) BETWEEN 1e-6 AND 9.9e15, string(CAST(string(${sql}) AS decimal(38, 22))), string(${sql}))`;
      return `regexp_replace(${digits}, '[.]0*$|([.][0-9]*[1-9])0+$', '$1')`;
    }
    case "interval":
      // Spark prints a difference of timestamps as a literal, whose sign applies to all parts.
      return `regexp_replace(regexp_replace(string(${sql}), '^INTERVAL .(.*). (?:DAY TO SECOND|YEAR TO MONTH|([A-Z]+))$', '@$1 $2'), '^@-(.*)', '@$1 ago')`;
    case "array": {
      const element = textSql("tutti_item", type.element);
      return arraySql(sql, type.element.kind === "array" ? element : elementSql(element));
    }
    default:
      return `string(${sql})`;
  }
}

function arraySql(sql: string, element: string): string {
  return `concat('{', array_join(transform(${sql}, tutti_item -> ${element}), ',', 'NULL'), '}')`;
}

function elementSql(text: string): string {
  return String.raw`concat('"', replace(replace(${text}, '\\', '\\\\'), '"', '\\"'), '"')`;
}

/** `to_json` takes no scalar. */
function jsonSql(sql: string): string {
  return `if(${sql} IS NULL, NULL, regexp_extract(to_json(array(${sql}), map('ignoreNullFields', 'false')), '(?s).(.*).'))`;
}

function hasSameJson(type: DataType): boolean {
  if (type.kind === "array") return hasSameJson(type.element);
  if (type.kind === "struct") return type.fields.every((field) => hasSameJson(field.type));
  if (type.kind === "map") return type.key.kind === "string" && hasSameJson(type.value);
  return ["null", "boolean", "string", "byte", "short", "int", "long", "double"].includes(type.kind);
}
