import { DatasetError } from "../../../base/dataset-error.ts";
import { fieldOf } from "../../analyze/scope.ts";
import { checkCast } from "../../cast-rules.ts";
import { asDecimal, commonType } from "../../coercion.ts";
import {
  decimalPrecisionMax,
  doubleType,
  isIntegral,
  isNumeric,
  isSameType,
  longType,
  nullType,
  type DataType,
  unitsOf,
} from "../../data-type.ts";
import { sparkTypeText } from "../../parse/parse-type.ts";
import type { Resolved } from "../../resolved-plan.ts";
import { call, fieldsOf, mapElements, nullOf, structOf, when } from "./build.ts";
import { castInterval, widerUnits } from "./intervals.ts";

/** Returns the type that Spark's ANSI mode gives to values of both types. undefined: there is none. */
export function widerType(a: DataType, b: DataType): DataType | undefined {
  if (a.kind === "null" || b.kind === "null") return a.kind === "null" ? b : a;
  const [unitsOfA, unitsOfB] = [unitsOf(a), unitsOf(b)];
  if (unitsOfA !== undefined && unitsOfB !== undefined) {
    const units = widerUnits(unitsOfA, unitsOfB);
    return units && { kind: "interval", units };
  }
  if ((a.kind === "string") !== (b.kind === "string")) return besideString(a.kind === "string" ? b : a);
  if (a.kind === "array" && b.kind === "array") {
    const element = widerType(a.element, b.element);
    return element && { kind: "array", element, containsNull: a.containsNull || b.containsNull };
  }
  if (a.kind === "map" && b.kind === "map") {
    const [key, value] = [widerType(a.key, b.key), widerType(a.value, b.value)];
    return key && value && { kind: "map", key, value, valueContainsNull: a.valueContainsNull || b.valueContainsNull };
  }
  if (a.kind === "struct" && b.kind === "struct") {
    const fields = a.fields.flatMap((field, index) => {
      const other = b.fields[index];
      const type = other && widerType(field.type, other.type);
      return type === undefined ? [] : [{ ...field, type, nullable: field.nullable || other?.nullable === true }];
    });
    return fields.length === Math.max(a.fields.length, b.fields.length) ? { kind: "struct", fields } : undefined;
  }
  const common = commonType(a, b);
  if (common?.kind !== "decimal") return common;
  // Beyond 38 digits, Spark keeps the integral digits and drops those of the fraction.
  const [left, right] = [asDecimal(a), asDecimal(b)];
  const integral = Math.max(left.precision - left.scale, right.precision - right.scale);
  return { ...common, scale: Math.min(Math.max(left.scale, right.scale), decimalPrecisionMax - integral) };
}

function besideString(other: DataType): DataType | undefined {
  if (isNumeric(other)) return isIntegral(other) ? longType : doubleType;
  return ["array", "map", "struct", "interval"].includes(other.kind) ? undefined : other;
}

/** Returns the wider type of several values. Throws `type-mismatch` if there is none. */
export function widerTypeOf(what: string, values: readonly { readonly type: DataType }[]): DataType {
  return values.reduce<DataType>((common, { type }) => {
    const wider = widerType(common, type);
    if (wider !== undefined) return wider;
    const types = `${sparkTypeText(common)} and ${sparkTypeText(type)}`;
    throw new DatasetError("type-mismatch", `${what} have incompatible types: ${types}; cast one of them`);
  }, nullType);
}

/** Casts values to their wider type. */
export function widen(what: string, values: readonly Resolved[]): Resolved[] {
  const type = widerTypeOf(what, values);
  return values.map((value) => sqlCast(value, type));
}

/** Casts as Spark does: structs by position, and the parts of nested values by the same rules as whole values. */
export function sqlCast(input: Resolved, type: DataType, isTry: boolean = false): Resolved {
  if (input.kind === "literal" && input.value === null) return nullOf(type);
  const interval = castInterval(input, type);
  if (interval !== undefined) return interval;
  if (isSameType(input.type, type)) return input;
  checkCast(input.type, type);
  return (
    castLiteral(input, type) ??
    castNested(input, type, isTry) ?? { kind: "cast", input, isTry, type, nullable: input.nullable || isTry }
  );
}

/** Converts the most common literals at once, so that the pruning of files sees their values. */
function castLiteral(input: Resolved, type: DataType): Resolved | undefined {
  if (input.kind !== "literal") return undefined;
  const { value } = input;
  if (typeof value === "number" && input.type.kind === "int" && (type.kind === "long" || type.kind === "double"))
    return { ...input, type };
  if (typeof value !== "string" || type.kind !== "date" || !/^[1-9]\d{3}-\d\d-\d\d$/.test(value)) return undefined;
  const ms = Date.parse(value);
  if (Number.isNaN(ms) || !new Date(ms).toISOString().startsWith(value)) return undefined;
  return { ...input, type, value: { tag: "date", days: ms / 86_400_000 } };
}

function castNested(input: Resolved, type: DataType, isTry: boolean): Resolved | undefined {
  if (input.type.kind !== type.kind) return undefined;
  // Lambdas of casts nest as the types do, so that the depth of the type tells their variables apart.
  const variable = `cast${depthOf(type)}`;
  if (type.kind === "array") {
    if (input.type.kind === "array" && input.type.element.kind === "null") return undefined;
    return mapElements(input, variable, (element) => sqlCast(element, type.element, isTry));
  }
  if (type.kind === "map") {
    const keys = mapElements(call("map_keys", input), variable, (key) => sqlCast(key, type.key));
    const values = mapElements(call("map_values", input), variable, (value) => sqlCast(value, type.value, isTry));
    return call("map_from_arrays", keys, values);
  }
  if (type.kind !== "struct") return undefined;
  const isBuilt = input.kind === "call" && input.name === "named_struct";
  const fields = fieldsOf(input.type).map(({ name }, index) => {
    const target = type.fields[index] ?? { name, type };
    const value = (isBuilt ? input.args[2 * index + 1] : undefined) ?? fieldOf(input, name);
    return [target.name, sqlCast(value, target.type, isTry)] as const;
  });
  return input.nullable ? when(call("isnotnull", input), structOf(fields)) : structOf(fields);
}

function depthOf(type: DataType): number {
  if (type.kind === "array") return 1 + depthOf(type.element);
  if (type.kind === "map") return 1 + Math.max(depthOf(type.key), depthOf(type.value));
  return Math.max(0, ...fieldsOf(type).map((field) => depthOf(field.type)));
}
