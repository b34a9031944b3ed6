// The engine needs 30 µs to parse and bind each literal. So a long list of them is written as one string of JSON, which
// it folds into a constant. It turns the search in such a constant into IN.
import { sqlText, sqlType } from "../../plan/functions/sql-type.ts";
import type { Resolved } from "../../plan/nodes/resolved-plan.ts";
import { isNumeric, isSameType, type DataType } from "../../plan/types/data-type.ts";

/** Shorter lists stay readable in `explain`. */
const packedLengthMin = 100;

/** Returns SQL for an array of literals of one type. undefined: they are too few, or one is something else. */
export function packedList(values: readonly Resolved[], type: DataType): string | undefined {
  if (values.length < packedLengthMin) return undefined;
  const texts = values.map((value) => textOf(value, type));
  if (texts.includes(undefined)) return undefined;
  return `json_transform(${sqlText(JSON.stringify(texts))}, '["VARCHAR"]')::${sqlType(type)}[]`;
}

/** Like {@link packedList} for the values of IN. The search in a list has other rules for NULL and NaN. */
export function packedChoices(values: readonly Resolved[], type: DataType): string | undefined {
  const isExact = type.kind !== "double" && type.kind !== "float";
  return isExact && !values.some(({ nullable }) => nullable) ? packedList(values, type) : undefined;
}

/** Returns the string that a cast turns into a literal. undefined: there is none. */
function textOf(literal: Resolved, type: DataType): string | null | undefined {
  if (literal.kind === "cast" && literal.input.kind === "literal" && isSameType(literal.type, type)) {
    const { input } = literal;
    return input.value === null || isWidened(input.type, type) ? textOf({ ...input, type }, type) : undefined;
  }
  if (literal.kind !== "literal" || !isSameType(literal.type, type)) return undefined;
  const { value } = literal;
  if (!isNumeric(type) && !["string", "boolean", "date"].includes(type.kind)) return undefined;
  if (value === null) return null;
  if (typeof value === "string") return value.toWellFormed();
  if (typeof value !== "object") return Object.is(value, -0) && type.kind === "double" ? "-0" : String(value);
  if ("text" in value) return value.text;
  const day = value.tag === "date" ? new Date(value.days * 86_400_000).toISOString() : "";
  return day.length === 24 ? day.slice(0, 10) : undefined;
}

/** True if the digits of a number mean the same in another type. */
function isWidened(from: DataType, to: DataType): boolean {
  if (from.kind === "int" && (to.kind === "long" || to.kind === "double")) return true;
  if (from.kind !== "decimal" || to.kind !== "decimal") return false;
  return to.scale >= from.scale && to.precision - to.scale >= from.precision - from.scale;
}
