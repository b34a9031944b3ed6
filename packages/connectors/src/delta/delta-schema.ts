import { DatasetError, type DataType, type Field, type Schema, type StoredName } from "@tutti/dataset";
import { parseType, typeText } from "@tutti/dataset/internal";
import type { Metadata } from "./log/actions.ts";
import { findByName } from "../shared/find-by-name.ts";

/** A type as `schemaString` has it. */
export type DeltaType =
  | string
  | { readonly type: "struct"; readonly fields: readonly DeltaField[] }
  | { readonly type: "array"; readonly elementType: DeltaType; readonly containsNull: boolean }
  | {
      readonly type: "map";
      readonly keyType: DeltaType;
      readonly valueType: DeltaType;
      readonly valueContainsNull: boolean;
    };

export interface DeltaField {
  readonly name: string;
  readonly type: DeltaType;
  readonly nullable: boolean;
  readonly metadata?: Readonly<Record<string, unknown>>;
}

export function fieldsOf({ schemaString }: Metadata): readonly DeltaField[] {
  return (JSON.parse(schemaString) as { readonly fields: readonly DeltaField[] }).fields;
}

/** Spark stores `char(n)` and `varchar(n)` as strings with this note. */
export const declaredTypeKey = "__CHAR_VARCHAR_TYPE_STRING";

/** True for a `char(n)`, whose comparisons ignore trailing spaces. */
export function isPadded({ metadata }: DeltaField): boolean {
  return /^char\(/i.test((metadata?.[declaredTypeKey] as string | undefined) ?? "");
}

/** undefined: frames lack the type or a part of it, such as `variant`. */
export function dataTypeOf(type: DeltaType): DataType | undefined {
  if (typeof type === "string") return type === "void" ? { kind: "null" } : parseType(type);
  if (type.type === "array") {
    const element = dataTypeOf(type.elementType);
    return element && { kind: "array", element, containsNull: type.containsNull };
  }
  if (type.type === "map") {
    const key = dataTypeOf(type.keyType);
    const value = dataTypeOf(type.valueType);
    return key && value && { kind: "map", key, value, valueContainsNull: type.valueContainsNull };
  }
  const fields = type.fields?.map(({ name, type: inner, nullable }) => ({ name, type: dataTypeOf(inner), nullable }));
  return fields?.every((field) => field.type !== undefined) ? { kind: "struct", fields: fields as Schema } : undefined;
}

/** Throws `unsupported-type` if frames lack the type of the column. */
export function fieldOf({ name, type, nullable }: DeltaField, table: string): Field {
  const dataType = dataTypeOf(type);
  if (dataType !== undefined) return { name, type: dataType, nullable };
  const what = `column ${JSON.stringify(name)} of ${table} has the type ${JSON.stringify(type)}, which frames lack`;
  throw new DatasetError("unsupported-type", `${what}; drop it, or cast it to a string through connectSpark`);
}

/** Returns a column for a new table. As in Spark, all its parts are nullable. */
export function deltaFieldOf({ name, type }: Field, column: string = name): DeltaField {
  const typeOf = (one: DataType): DeltaType => {
    switch (one.kind) {
      case "array":
        return { type: "array", elementType: typeOf(one.element), containsNull: true };
      case "map":
        return { type: "map", keyType: typeOf(one.key), valueType: typeOf(one.value), valueContainsNull: true };
      case "struct":
        return { type: "struct", fields: one.fields.map((field) => deltaFieldOf(field, column)) };
      case "interval":
      case "null":
        throw new DatasetError(
          "unsupported-type",
          `Delta Lake has no type for ${one.kind} in column ${JSON.stringify(column)}; convert it with cast("string")`,
        );
      default:
        return one.kind === "int" ? "integer" : typeText(one);
    }
  };
  return { name, type: typeOf(type), nullable: true, metadata: {} };
}

export function mappingModeOf({ configuration }: Metadata): string {
  return configuration?.["delta.columnMapping.mode"]?.toLowerCase() ?? "none";
}

/** Returns the name of a field in data files, statistics and partition values. */
export function storedNameOf({ name, metadata = {} }: DeltaField, mode: string): StoredName {
  const { "delta.columnMapping.physicalName": physical, "delta.columnMapping.id": id } = metadata;
  if (mode === "none" || typeof physical !== "string") return { name };
  return { name: physical, fieldId: mode === "id" ? Number(id) : undefined };
}

/** Returns the name of a field in the data files of a table. */
export function storedNameIn(metadata: Metadata, field: DeltaField): string {
  return storedNameOf(field, mappingModeOf(metadata)).name;
}

/** Returns `storedAs` for scans, or for writes, whose files need ids in both modes of column mapping. */
export function storedAsOf(
  metadata: Metadata,
  mode: string = mappingModeOf(metadata),
): (path: readonly string[]) => StoredName | undefined {
  const fields = fieldsOf(metadata);
  return (path) => {
    const field = fieldAt(fields, path);
    return field && storedNameOf(field, mode);
  };
}

export function partitionFieldsOf(metadata: Metadata): readonly DeltaField[] {
  const fields = fieldsOf(metadata);
  return metadata.partitionColumns.flatMap((name) => findByName(fields, name) ?? []);
}

/** Changes all fields, including nested ones. */
export function changeFields(
  fields: readonly DeltaField[],
  change: (field: DeltaField) => DeltaField,
): readonly DeltaField[] {
  const inType = (type: DeltaType): DeltaType => {
    if (typeof type === "string") return type;
    if (type.type === "array") return { ...type, elementType: inType(type.elementType) };
    if (type.type === "map") return { ...type, keyType: inType(type.keyType), valueType: inType(type.valueType) };
    return type.type === "struct" ? { ...type, fields: changeFields(type.fields, change) } : type;
  };
  return fields.map((field) => ({ ...change(field), type: inType(field.type) }));
}

/** Finds a nested field by a path of `FileScan.storedAs`. */
function fieldAt(fields: readonly DeltaField[], path: readonly string[]): DeltaField | undefined {
  let type: DeltaType | undefined = { type: "struct", fields };
  let field: DeltaField | undefined;
  for (const name of path) {
    if (type === undefined || typeof type === "string") return undefined;
    field = type.type === "struct" ? type.fields.find((one) => one.name === name) : undefined;
    type =
      type.type === "struct"
        ? field?.type
        : type.type === "array"
          ? type.elementType
          : name === "key"
            ? type.keyType
            : type.valueType;
  }
  return field;
}
