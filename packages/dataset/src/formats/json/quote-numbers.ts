/** The engine parses a number with a fraction to a double before it reads it as a decimal or a string. In quotes, its digits stay. */
import { arrayOf, type DataType } from "../../plan/data-type.ts";
import { createNumberQuoter } from "../../plan/functions/json-decimals.ts";
import type { JsonForm } from "./json-values.ts";

/** The rows of a JSON file. */
export interface JsonRows {
  /** The declared columns, as a struct. */
  readonly type: DataType;
  readonly form: JsonForm;
}

const exactKinds: readonly DataType["kind"][] = ["decimal", "string"];

/** Returns a function that quotes the decimals and strings among the numbers of a file. Call it with whole lines, in their order. */
export function createRowQuoter({ type, form }: JsonRows): (lines: string) => string {
  if (form !== "newline_delimited")
    return createNumberQuoter(form === "array" ? arrayOf(type, true) : type, exactKinds);
  // Each line starts anew, because the one before it may be malformed.
  return (lines) =>
    lines.replaceAll(/[^\n]+/g, (line) =>
      /\d[.eE]|\d{16}/.test(line) ? createNumberQuoter(type, exactKinds)(line) : line,
    );
}

/** True if a row has a number with a fraction in a place that is declared as a string. `text` is the JSON of the rows. */
export function hasFractionAsString(rows: readonly object[], type: DataType, text: string): boolean {
  // The double of a long number is whole, even if the number is not.
  let hasLongFraction: boolean | undefined;
  const isFraction = (value: number): boolean =>
    !Number.isInteger(value) || (Math.abs(value) >= 1e15 && (hasLongFraction ??= /\d{15}\.|\d[eE]\+?\d\d/.test(text)));
  const has = (value: unknown, declared: DataType): boolean => {
    if (typeof value === "number") return declared.kind === "string" && isFraction(value);
    if (typeof value !== "object" || value === null) return false;
    if (declared.kind === "struct")
      return declared.fields.some((field) => has(Reflect.get(value, field.name), field.type));
    if (declared.kind !== "array" && declared.kind !== "map") return false;
    return Object.values(value).some((one) => has(one, declared.kind === "array" ? declared.element : declared.value));
  };
  return rows.some((row) => has(row, type));
}
