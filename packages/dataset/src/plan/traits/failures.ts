import { asDecimal, commonType } from "../functions/calls/coercion.ts";
import {
  decimalPrecisionMax,
  isExact,
  isIntegral,
  isMoment,
  isNumeric,
  isSameType,
  type DataType,
} from "../types/data-type.ts";
import type { LiteralValue } from "../nodes/expression.ts";
import { javaRegex } from "../functions/java/java-regex.ts";
import { isLongDecimal } from "../functions/try-decimals.ts";
import type { Resolved } from "../nodes/resolved-plan.ts";
import { rowsMaxOf } from "../nodes/row-bound.ts";
import { someExpression } from "../nodes/walk-expression.ts";

const infallible: ReadonlySet<string> = new Set(
  `eq ne lt le gt ge equal_null and or not in isnull isnotnull coalesce nullif substr substring count min max rank dense_rank row_number
  year month day upper lower trim length concat ltrim rtrim btrim replace contains startswith endswith find_in_set md5 sha1 nvl2 nanvl
  isnan nan_to_null nullifzero zeroifnull greatest least positive get_field struct named_struct array
  row_hash packed_key keyed_rand keyed_randn keyed_uuid`.split(/\s+/),
);

/** These fail only on overflow, or on an invalid pattern. */
const seldomFailing: ReadonlySet<string> = new Set(
  "like add subtract multiply negative abs sum avg average_of_parts stddev_samp round".split(" "),
);

/** True if an expression can fail on ordinary values. */
export function mayFail(expression: Resolved): boolean {
  return someExpression(expression, failsOnOrdinaryValues);
}

/** True if an expression has a value for every row, so that it may run on rows that the query excludes. */
export function neverFails(expression: Resolved): boolean {
  return !someExpression(expression, failsItself);
}

/** True if a node can fail although its operands have values. */
export function failsItself(one: Resolved): boolean {
  return failsOnOrdinaryValues(one) || failsOnRareValues(one);
}

/** Like {@link mayFail}, for a node without its operands. */
export function failsOnOrdinaryValues(one: Resolved): boolean {
  if (isPrinted(one)) return false;
  if (one.kind === "cast") return !one.isTry && !isWidening(one.input.type, one.type) && !isValidLiteral(one);
  if (one.kind !== "call") return one.kind === "subquery" && one.mode !== "exists" && rowsMaxOf(one.plan) > 1;
  if (one.name === "rlike") return !isLinearPattern(one.args[1]);
  if (one.name === "multiply" && isIntegral(one.type)) return one.args.some(({ kind }) => kind !== "literal");
  return one.name === "divide" ? mayBeZero(one.args[1]) : !infallible.has(one.name) && !seldomFailing.has(one.name);
}

function failsOnRareValues(one: Resolved): boolean {
  if (one.kind === "subquery" || one.kind === "inSubquery") return true;
  if (isPrinted(one)) return false;
  if (one.kind === "cast") return !one.isTry && !isLossless(one.input.type, one.type) && !fitsType(one.input, one.type);
  if (one.kind !== "call" || infallible.has(one.name)) return false;
  const { name, args, type } = one;
  if (name === "rlike") return false;
  if (name === "like") return args[1]?.kind !== "literal";
  if (name === "sum" || name === "avg") return args.some((arg) => !isSummable(arg.type) || arg.type.kind === "long");
  if (name === "round" || name === "stddev_samp") return true;
  // The type of decimal arithmetic has room for every result, unless it was cut to the greatest precision.
  if (type.kind === "decimal") return type.precision === decimalPrecisionMax;
  if (type.kind === "int" || type.kind === "long") return name === "multiply" || !args.every(isShortInteger);
  return type.kind !== "double";
}

/** True for the cast of an integer to a string. */
function isPrinted(one: Resolved): boolean {
  return one.kind === "cast" && one.type.kind === "string" && isIntegral(one.input.type);
}

/** True for numbers whose sum fits into 128 bits or a double. */
export function isSummable(type: DataType): boolean {
  return type.kind === "double" || (isExact(type) && !isLongDecimal(type));
}

/** The common type of a string and a number, or of two long decimals, cannot hold every value. */
function isLossless(from: DataType, to: DataType): boolean {
  if (!isWidening(from, to)) return false;
  if (to.kind === "decimal") return isExact(from) && to.precision < decimalPrecisionMax;
  return from.kind === "float" || isExact(from);
}

/** True for a literal whose cast to a type certainly succeeds. */
function fitsType(input: Resolved, type: DataType): boolean {
  if (input.kind !== "literal") return false;
  if (input.value === null || (isMoment(input.type) && isMoment(type))) return true;
  if (input.type.kind !== "string" && !isNumeric(input.type)) return false;
  const text = textOfNumber(input.value);
  if (isMoment(type)) {
    const date = /^(\d{4}-\d\d-\d\d)([ T]([01]\d|2[0-3])(:[0-5]\d){2})?$/.exec(text)?.[1] ?? "";
    return !Number.isNaN(Date.parse(date)) && new Date(date).toISOString().startsWith(date);
  }
  if (!isNumeric(type) || !/^-?\d{1,30}(\.\d+)?$/.test(text)) return type.kind === "string";
  if (!isExact(type)) return true;
  const { precision, scale } = asDecimal(type);
  return Math.ceil(Math.abs(Number(text))) < 10 ** (precision - scale - (isIntegral(type) ? 1 : 0));
}

function isShortInteger(value: Resolved): boolean {
  return value.kind === "literal" && /^-?\d{1,9}$/.test(textOfNumber(value.value));
}

/** True for the cast of a literal that looks valid: a number or a date, and a short integer if the target is one. */
function isValidLiteral({ input, type }: Extract<Resolved, { kind: "cast" }>): boolean {
  if (input.kind !== "literal") return false;
  if (isIntegral(type)) return isShortInteger(input);
  return typeof input.value !== "string" || /^-?\d/.test(input.value);
}

/**
 * True for a literal pattern that the engine's RE2 takes. JavaScript runs the others, and they can reach its time
 * limit.
 */
function isLinearPattern(pattern: Resolved | undefined): boolean {
  return (
    pattern?.kind === "literal" && typeof pattern.value === "string" && javaRegex(pattern.value).engine !== undefined
  );
}

function mayBeZero(divisor: Resolved | undefined): boolean {
  return divisor?.kind !== "literal" || Number(textOfNumber(divisor.value)) === 0;
}

function textOfNumber(value: LiteralValue): string {
  if (typeof value !== "object") return String(value);
  return value !== null && "text" in value ? value.text : "0";
}

function isWidening(from: DataType, to: DataType): boolean {
  return isSameType(commonType(from, to) ?? from, to);
}
