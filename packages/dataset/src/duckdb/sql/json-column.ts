import type { DataType } from "../../plan/data-type.ts";
import { sqlName, sqlType } from "../../plan/functions/sql-type.ts";

/** Decimals up to this precision pass through a double, which keeps their digits. */
const doubleDigits = 15;

/**
 * Returns a value in the form that JSON has for it, as Spark writes it: `NaN` and `Infinity` are texts, and times are ISO 8601, instants
 * in UTC.
 */
export function jsonColumn(sql: string, type: DataType, depth: number = 0): string {
  const item = `item${depth}`;
  switch (type.kind) {
    case "float":
    case "double":
      return `CASE WHEN isfinite(${sql}) THEN to_json(${sql}) WHEN isnan(${sql}) THEN to_json('NaN') WHEN ${sql} > 0 THEN to_json('Infinity') WHEN ${sql} < 0 THEN to_json('-Infinity') END`;
    case "decimal":
      return type.precision > doubleDigits ? `CAST(${sql} AS DECIMAL(38,${type.scale}))` : sql;
    case "timestamp":
      return `replace(CAST(timezone('UTC', ${sql}) AS VARCHAR), ' ', 'T') || 'Z'`;
    case "timestampNtz":
      return `replace(CAST(${sql} AS VARCHAR), ' ', 'T')`;
    case "binary":
      return `to_base64(${sql})`;
    case "array":
      return isPlain(type.element)
        ? sql
        : `list_transform(${sql}, lambda ${item}: ${jsonColumn(item, type.element, depth + 1)})`;
    case "map": {
      if (isPlain(type.value)) return sql;
      const values = `list_transform(map_values(${sql}), lambda ${item}: ${jsonColumn(item, type.value, depth + 1)})`;
      return `CASE WHEN ${sql} IS NOT NULL THEN map(map_keys(${sql}), ${values}) END`;
    }
    case "struct": {
      if (isPlain(type)) return sql;
      const fields = type.fields.map(
        ({ name, type: one }) => `${sqlName(name)} := ${jsonColumn(`(${sql}).${sqlName(name)}`, one, depth + 1)}`,
      );
      return `CASE WHEN ${sql} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
    }
    default:
      return `CAST(${sql} AS ${sqlType(type)})`;
  }
}

/** True if the engine's own form of a value is right. */
function isPlain(type: DataType): boolean {
  switch (type.kind) {
    case "float":
    case "double":
    case "timestamp":
    case "timestampNtz":
    case "binary":
      return false;
    case "decimal":
      return type.precision <= doubleDigits;
    case "array":
      return isPlain(type.element);
    case "map":
      return isPlain(type.value);
    case "struct":
      return type.fields.every((field) => isPlain(field.type));
    default:
      return true;
  }
}
