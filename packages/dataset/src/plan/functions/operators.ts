import { asDecimal } from "../coercion.ts";
import {
  booleanType,
  boundedDecimal,
  decimalPrecisionMax,
  doubleType,
  intervalType,
  isIntegral,
  timestampNtzType,
  timestampType,
  type DataType,
  type DecimalType,
} from "../data-type.ts";
import type { Resolved } from "../resolved-plan.ts";
import { intervalOf } from "../parse/interval-literal.ts";
import { compileCast } from "./compile-cast.ts";
import { divideDecimals } from "./decimal-sql.ts";
import { defineFunction, type FunctionRow, type SqlArgument } from "./function-row.ts";
import { hasInnerNulls, orderKey } from "./nested-order.ts";
import { sqlError, sqlType } from "./sql-type.ts";
import { tryDecimals, tryDivideDecimals } from "./try-decimals.ts";

const divideByZero = sqlError(
  "division-by-zero",
  "division by zero; use tryDivide, or nullif on the divisor, to return NULL instead",
);

/** Fails for a divisor of 0. A literal divisor needs no check at run time. */
function guarded(divisor: SqlArgument | undefined, quotient: string): string {
  if (typeof divisor?.literal === "number" && divisor.literal !== 0) return `(${quotient})`;
  return `CASE WHEN ${divisor?.sql} = 0 THEN ${divideByZero} ELSE ${quotient} END`;
}

/** Replaces a divisor of 0 by NULL, for the functions that begin with `try`. */
function orNull(divisor: SqlArgument | undefined): string {
  return `nullif(${divisor?.sql}, 0)`;
}

function decimalArgs(args: readonly Resolved[]): readonly [DecimalType, DecimalType] | undefined {
  const [a, b] = args;
  if (a === undefined || b === undefined) return undefined;
  const isDecimal = [a.type, b.type].some(({ kind }) => kind === "decimal");
  const isExact = [a.type, b.type].every((type) => type.kind === "decimal" || isIntegral(type));
  return isDecimal && isExact ? [asDecimal(a.type), asDecimal(b.type)] : undefined;
}

const sumType = (args: readonly Resolved[]): DataType => {
  const decimals = decimalArgs(args);
  if (decimals === undefined) return args[0]?.type ?? doubleType;
  const [a, b] = decimals;
  const scale = Math.max(a.scale, b.scale);
  return boundedDecimal(Math.max(a.precision - a.scale, b.precision - b.scale) + scale + 1, scale);
};

const productType = (args: readonly Resolved[]): DataType => {
  const decimals = decimalArgs(args);
  if (decimals === undefined) return args[0]?.type ?? doubleType;
  const [a, b] = decimals;
  return boundedDecimal(a.precision + b.precision + 1, a.scale + b.scale);
};

/** Type of a quotient. Decimals have at least 6 digits after the point, all others divide as doubles. */
const quotientType = (args: readonly Resolved[]): DataType => {
  const decimals = decimalArgs(args);
  if (decimals === undefined) return doubleType;
  const [a, b] = decimals;
  const scale = Math.max(6, a.scale + b.precision + 1);
  return boundedDecimal(a.precision - a.scale + b.scale + scale, scale);
};

const remainderType = (args: readonly Resolved[]): DataType => {
  const decimals = decimalArgs(args);
  if (decimals === undefined) return args[0]?.type ?? doubleType;
  const [a, b] = decimals;
  const scale = Math.max(a.scale, b.scale);
  return boundedDecimal(Math.min(a.precision - a.scale, b.precision - b.scale) + scale, scale);
};

/** The engine would divide floats with their own precision. */
function asDouble(arg: SqlArgument | undefined): string {
  return arg?.type.kind === "float" ? `(${arg.sql})::DOUBLE` : `${arg?.sql}`;
}

function quotient(args: readonly SqlArgument[], type: DataType): string {
  const [a, b] = args;
  if (a === undefined || b === undefined) return "NULL";
  if (type.kind === "decimal") return guarded(b, divideDecimals(a, b, type));
  return guarded(b, `${asDouble(a)} / ${b.sql}`);
}

/** Computes a remainder in JavaScript, because the engine uses doubles if no decimal type holds both arguments. undefined: one does. */
function longRemainder(name: "remainder" | "pmod", [a, b]: readonly SqlArgument[], type: DataType): string | undefined {
  if (type.kind !== "decimal" || a === undefined || b === undefined) return undefined;
  const wholeDigits = [a, b].map((arg) => asDecimal(arg.type)).map(({ precision, scale }) => precision - scale);
  if (Math.max(...wholeDigits) + type.scale <= decimalPrecisionMax) return undefined;
  return `CAST(tutti_js_${name}((${a.sql})::VARCHAR, ${orNull(b)}::VARCHAR, ${type.scale}) AS ${sqlType(type)})`;
}

const remainder: FunctionRow["sql"] = (args, type) =>
  guarded(args[1], longRemainder("remainder", args, type) ?? `${args[0]?.sql} % ${args[1]?.sql}`);

const tryRemainder: FunctionRow["sql"] = (args, type) =>
  longRemainder("remainder", args, type) ?? `(${args[0]?.sql} % ${orNull(args[1])})`;

const positiveRemainder: FunctionRow["sql"] = (args, type) => {
  const [a, b] = args;
  const rest = `${a?.sql} % ${b?.sql}`;
  const native = `CASE WHEN ${rest} < 0 THEN (${rest} + ${b?.sql}) % ${b?.sql} ELSE ${rest} END`;
  return guarded(b, longRemainder("pmod", args, type) ?? native);
};

/** A type of at most 38 digits may have fewer digits after the point than the exact result, which the engine gives. */
const arithmetic =
  (operator: "+" | "-" | "*"): FunctionRow["sql"] =>
  ([a, b], type) => {
    const exact = `(${a?.sql} ${operator} ${b?.sql})`;
    if (type.kind !== "decimal" || a === undefined || b === undefined) return exact;
    const [left, right] = [asDecimal(a.type).scale, asDecimal(b.type).scale];
    const scale = operator === "*" ? left + right : Math.max(left, right);
    return scale === type.scale ? exact : `CAST(${exact} AS ${sqlType(type)})`;
  };

/** Gives NULL on overflow. Integers are computed with 128 bits and then cast. */
const tried =
  (name: "add" | "subtract" | "multiply", operator: string): FunctionRow["sql"] =>
  ([a, b], type) => {
    if (type.kind === "double" || type.kind === "float") return `(${a?.sql} ${operator} ${b?.sql})`;
    if (type.kind === "decimal" && a !== undefined && b !== undefined) return tryDecimals(name, [a, b], type);
    return `TRY_CAST(${a?.sql}::HUGEINT ${operator} ${b?.sql}::HUGEINT AS ${sqlType(type)})`;
  };

const compare = (name: string, operator: string): FunctionRow =>
  defineFunction(name, ["same same", booleanType, `($1 ${operator} $2)`]);

const order = (name: string, operator: string): FunctionRow =>
  defineFunction(name, [
    "same same",
    booleanType,
    (args) => {
      const comparison = `(${args.map(({ sql, type }) => orderKey(sql, type)).join(` ${operator} `)})`;
      // The engine merges two bounds into a BETWEEN, which fails for nested values. It does not look into casts.
      return args.some(({ type }) => hasInnerNulls(type)) ? `(${comparison}::TINYINT::BOOLEAN)` : comparison;
    },
  ]);

export const operators: readonly FunctionRow[] = [
  defineFunction("add", ["sameNumeric sameNumeric", sumType, arithmetic("+")]),
  defineFunction("subtract", ["sameNumeric sameNumeric", sumType, arithmetic("-")]),
  defineFunction("multiply", ["sameNumeric sameNumeric", productType, arithmetic("*")]),
  defineFunction("divide", ["sameNumeric sameNumeric", quotientType, quotient]),
  defineFunction("remainder", ["sameNumeric sameNumeric", remainderType, remainder]),
  defineFunction("mod", ["sameNumeric sameNumeric", remainderType, remainder]),
  defineFunction("div", [
    "integral integral",
    { kind: "long" },
    (args) => `CAST(${guarded(args[1], `${args[0]?.sql}::BIGINT // ${args[1]?.sql}`)} AS BIGINT)`,
  ]),
  defineFunction("pmod", ["sameNumeric sameNumeric", remainderType, positiveRemainder]),
  defineFunction("try_add", ["sameNumeric sameNumeric", sumType, tried("add", "+")], { nulls: "always" }),
  defineFunction("try_subtract", ["sameNumeric sameNumeric", sumType, tried("subtract", "-")], { nulls: "always" }),
  defineFunction("try_multiply", ["sameNumeric sameNumeric", productType, tried("multiply", "*")], { nulls: "always" }),
  defineFunction(
    "try_divide",
    [
      "sameNumeric sameNumeric",
      quotientType,
      ([a, b], type) =>
        type.kind === "decimal" && a !== undefined && b !== undefined
          ? tryDivideDecimals([a, { ...b, sql: orNull(b) }], type)
          : `(${asDouble(a)} / ${orNull(b)})`,
    ],
    { nulls: "always" },
  ),
  defineFunction("try_mod", ["sameNumeric sameNumeric", remainderType, tryRemainder], {
    nulls: "always",
  }),
  // The engine widens the type of a constant whose negation overflows.
  defineFunction("negative", ["numeric|interval", "first", ([value], type) => `(-${value?.sql})::${sqlType(type)}`]),
  defineFunction("positive", ["numeric|interval", "first", "$1"]),
  compare("eq", "="),
  compare("ne", "<>"),
  order("lt", "<"),
  order("le", "<="),
  order("gt", ">"),
  order("ge", ">="),
  defineFunction("equal_null", ["same same", booleanType, "($1 IS NOT DISTINCT FROM $2)"], { nulls: "never" }),
  defineFunction("and", ["boolean boolean", booleanType, "($1 AND $2)"]),
  defineFunction("or", ["boolean boolean", booleanType, "($1 OR $2)"]),
  defineFunction("not", ["boolean", booleanType, "(NOT $1)"]),
  defineFunction("isnull", ["any", booleanType, "($1 IS NULL)"], { nulls: "never" }),
  defineFunction("isnotnull", ["any", booleanType, "($1 IS NOT NULL)"], { nulls: "never" }),
  defineFunction("in", [
    "same same*",
    booleanType,
    ([value, ...list]) =>
      list.length === 0
        ? `(${value?.sql} IS NULL AND NULL)`
        : `(${value?.sql} IN (${list.map((one) => one.sql).join(", ")}))`,
  ]),
  defineFunction("add_interval", ["date|timestamp|timestampNtz interval", momentAfterInterval, addInterval]),
  defineFunction("subtract_moments", [
    "date|timestamp|timestampNtz date|timestamp|timestampNtz",
    intervalType,
    subtractMoments,
  ]),
  defineFunction("interval_add", ["interval interval", intervalType, "($1 + $2)"]),
  defineFunction("bitwise_and", ["integral integral", (args) => args[0]?.type ?? doubleType, "($1 & $2)"]),
  defineFunction("bitwise_or", ["integral integral", (args) => args[0]?.type ?? doubleType, "($1 | $2)"]),
  defineFunction("bitwise_xor", ["integral integral", (args) => args[0]?.type ?? doubleType, "xor($1, $2)"]),
  defineFunction("bitwise_not", ["integral", "first", "(~$1)"]),
];

/** The sum of a date and an interval is a date. */
function momentAfterInterval(args: readonly Resolved[]): DataType {
  return args[0]?.type ?? intervalType;
}

/**
 * Adds months first, then days, then the time, as Spark does. Each unit of a literal has another operator, because the engine
 * takes equal expressions for one, and to it a month equals 30 days, and a day 24 hours.
 */
function addInterval([moment, interval]: readonly SqlArgument[], type: DataType): string {
  const parts = intervalOf(interval?.literal);
  let sum = `(${moment?.sql} + ${interval?.sql})`;
  if (parts !== undefined) {
    const { months, days, micros } = parts;
    sum = `${moment?.sql}`;
    if (months !== 0) sum = `(${sum} + to_months(${months}))`;
    if (days !== 0) sum = `(${sum} - to_days(${-days}))`;
    if (micros !== "0") {
      const at = type.kind === "timestamp" ? sum : `(${sum})::TIMESTAMP`;
      sum = `${type.kind === "timestamp" ? "make_timestamptz" : "make_timestamp"}(epoch_us(${at}) + ${BigInt(micros)})`;
    }
  }
  return type.kind === "date" ? `${sum}::DATE` : sum;
}

/** Days between two dates, or microseconds between two instants. */
function subtractMoments([a, b]: readonly SqlArgument[]): string {
  if (a?.type.kind === "date" && b?.type.kind === "date") return `to_days((${a.sql} - ${b.sql})::INTEGER)`;
  const isClock = a?.type.kind !== "timestamp" && b?.type.kind !== "timestamp";
  const micros = (arg: SqlArgument | undefined): string =>
    arg === undefined
      ? "NULL"
      : `epoch_us(${compileCast(arg.sql, { from: arg.type, to: isClock ? timestampNtzType : timestampType, isTry: false })})`;
  return `to_microseconds(${micros(a)} - ${micros(b)})`;
}
