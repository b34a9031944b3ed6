import type { FileScan } from "../../frame/tables/table-source.ts";
import type { DataType, Schema } from "../../plan/data-type.ts";
import { sqlName, sqlText } from "../../plan/functions/sql-type.ts";

/** A column or a nested field as a Parquet file stores it. */
export interface StoredColumn {
  readonly name: string;
  /** The value, with the stored names of its fields. */
  readonly sql: string;
  /** The entry for the option `FIELD_IDS`. undefined: neither the field nor its parts have an id. */
  readonly ids: string | undefined;
}

/** Returns the stored forms of the columns `c0`, `c1` … */
export function storedColumns(columns: Schema, storedAs: FileScan["storedAs"]): readonly StoredColumn[] {
  const store = (value: string, type: DataType, path: readonly string[]): StoredColumn => {
    const { name = path.at(-1) ?? "", fieldId } = storedAs?.(path) ?? {};
    const item = `tutti_item_${path.length}`;
    const ids = fieldId === undefined ? [] : [`__duckdb_field_id: ${Number(fieldId)}`];
    const part = (sql: string, own: DataType, key: string): StoredColumn => {
      const stored = store(sql, own, [...path, key]);
      if (stored.ids !== undefined) ids.push(stored.ids);
      return stored;
    };
    const renamed = (): string => {
      if (type.kind === "array")
        return `list_transform(${value}, lambda ${item}: ${part(item, type.element, "element").sql})`;
      if (type.kind === "map") {
        const entry = (["key", "value"] as const).map((key) => part(`${item}['${key}']`, type[key], key).sql);
        return `map_from_entries(list_transform(map_entries(${value}), lambda ${item}: row(${entry.join(", ")})))`;
      }
      if (type.kind !== "struct") return value;
      const fields = type.fields
        .map((field, index) => part(`struct_extract_at(${value}, ${index + 1})`, field.type, field.name))
        .map((field) => `${sqlName(field.name)} := ${field.sql}`);
      return `(CASE WHEN ${value} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END)`;
    };
    const sql = storedAs === undefined ? value : renamed();
    return { name, sql, ids: ids.length === 0 ? undefined : `${sqlText(name)}: {${ids.join(", ")}}` };
  };
  return columns.map(({ name, type }, index) => store(`c${index}`, type, [name]));
}
