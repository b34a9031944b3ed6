/** Converts values that files store with a type, as Parquet does, to the types that a schema declares. */
import { warnOnce } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { hideSecrets } from "../../base/hide-secrets.ts";
import { checkCast } from "../../plan/cast-rules.ts";
import { isIntegral, isSameType, typeText, type DataType, type Field } from "../../plan/data-type.ts";
import { castParts } from "../../plan/functions/cast-parts.ts";
import { compileCast } from "../../plan/functions/compile-cast.ts";
import { sqlName, sqlText, sqlType } from "../../plan/functions/sql-type.ts";
import type { ScanNode } from "../../plan/plan-node.ts";
import { sqlBadValue } from "./read-error.ts";

interface Conversion {
  readonly scan: ScanNode;
  /** The name of the column, for messages. */
  readonly column: string;
  readonly from: DataType;
  readonly to: DataType;
}

/** Returns a stored value in its declared type. The rules for a column also hold for its elements and fields. */
export function declaredValue(sql: string, conversion: Conversion): string {
  const { from, to } = conversion;
  if (isSameType(from, to)) return sql;
  if (from.kind === "struct" && to.kind === "struct") {
    const fields = to.fields.map((field) => declaredField(sql, field, { ...conversion, stored: from.fields }));
    return `CASE WHEN ${sql} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
  }
  const parts = castParts(sql, conversion, (part, types) => declaredValue(part, { ...conversion, ...types }));
  return parts ?? castValue(sql, conversion);
}

/** True if the files may lack a declared column or field, which is then NULL without a warning. */
export function mayBeAbsent({ format, options }: ScanNode, { nullable }: Field): boolean {
  return nullable && format === "parquet" && options["mergeSchema"] === true;
}

/** Returns an argument of `struct_pack`. */
function declaredField(
  struct: string,
  field: Field,
  { stored, ...conversion }: Conversion & { readonly stored: readonly Field[] },
): string {
  const own = stored.find(({ name }) => name.toLowerCase() === field.name.toLowerCase());
  if (own === undefined) {
    const { scan, column } = conversion;
    const what = `column ${JSON.stringify(column)} of ${scan.paths.join(", ")} has no field ${JSON.stringify(field.name)}`;
    const available = `available: ${stored.map(({ name }) => JSON.stringify(name)).join(", ")}`;
    // Programs that never read the field have worked if the struct has another one in its place.
    const isReplaced = conversion.to.kind === "struct" && conversion.to.fields.length === stored.length;
    if (!field.nullable && !isReplaced)
      throw new DatasetError("schema-mismatch", `${what}, which is declared non-nullable; ${available}`);
    if (!mayBeAbsent(scan, field))
      warnOnce(hideSecrets(`${what}, so it is NULL; ${available}; to accept that, pass mergeSchema: true`));
    return `${sqlName(field.name)} := NULL::${sqlType(field.type)}`;
  }
  const value = `struct_extract(${struct}, ${sqlText(own.name)})`;
  return `${sqlName(field.name)} := ${declaredValue(value, { ...conversion, from: own.type, to: field.type })}`;
}

function castValue(sql: string, { scan, column, from, to }: Conversion): string {
  try {
    checkCast(from, to);
  } catch (thrown) {
    const what = thrown instanceof DatasetError ? thrown.plainMessage : "";
    throw new DatasetError("schema-mismatch", `column ${JSON.stringify(column)} of ${scan.paths.join(", ")}: ${what}`, {
      cause: thrown,
    });
  }
  const isTry = scan.options["mode"] === "permissive";
  const cast = compileCast(sql, { from, to, isTry });
  if (!hasFraction(from) || !isIntegral(to)) return cast;
  // A declared whole number does not cut the fraction of a stored one.
  const bad = sqlBadValue(`${sql}::VARCHAR`, {
    column,
    type: typeText(to),
    isGuessed: false,
    isStrict: scan.format === "parquet",
    paths: scan.paths,
  });
  return `CASE WHEN trunc(${sql}) <> ${sql} THEN ${isTry ? "NULL" : bad} ELSE ${cast} END`;
}

function hasFraction({ kind }: DataType): boolean {
  return kind === "double" || kind === "float" || kind === "decimal";
}
