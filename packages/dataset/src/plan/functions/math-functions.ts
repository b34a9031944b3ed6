import { DatasetError } from "../../base/dataset-error.ts";
import { asDecimal } from "./calls/coercion.ts";
import {
  binaryType,
  boundedDecimal,
  decimalPrecisionMax,
  doubleType,
  intType,
  isIntegral,
  longType,
  stringType,
  type DataType,
  type DecimalType,
} from "../types/data-type.ts";
import type { Resolved } from "../nodes/resolved-plan.ts";
import { compileCast } from "./compile-cast.ts";
import { rescaled, unscaled } from "./decimal-sql.ts";
import {
  defineFunction,
  unlessNull,
  type FunctionEntry,
  type FunctionSql,
  type Rewrite,
  type SqlArgument,
} from "./function-entry.ts";
import { amountOf, intervalOfAmount, unitsOfArgument } from "./time/intervals.ts";
import { extremeOfList, hasInnerNulls, orderKey } from "./nested-order.ts";
import { roundNumber } from "./round-sql.ts";
import { sqlError, sqlType } from "./sql-type.ts";
import { call } from "./term.ts";
import { keyedUuidSql } from "./uuid.ts";

/** Functions of one double that Spark and the engine compute in the same way, by the same name. */
const plain = ["asinh", "atan", "cosh", "degrees", "radians", "sinh", "tanh"];

const double = (name: string, sql: string): FunctionEntry => defineFunction(name, ["double", doubleType, sql]);

/**
 * Type of a rounded decimal. Unlike the types of arithmetic, it keeps its scale if it would have more than 38 digits.
 */
function roundedDecimal(precision: number, scale: number): DecimalType {
  return { kind: "decimal", precision: Math.min(precision, decimalPrecisionMax), scale };
}

/**
 * Type of `ceil` and `floor`. Without a number of digits, integers and doubles become long, and decimals lose their
 * scale. With one, the result is a decimal.
 */
const wholeType = ([arg, digits]: readonly Resolved[]): DataType => {
  if (digits !== undefined) {
    const { precision, scale } = decimalToCut(arg?.type ?? doubleType);
    const wanted = Math.min(digitsOf(digits.kind === "literal" ? digits.value : undefined), scale);
    const integral = precision - scale + 1;
    return roundedDecimal(Math.max(integral, 1 - wanted) + Math.max(wanted, 0), Math.max(wanted, 0));
  }
  if (arg?.type.kind !== "decimal") return longType;
  const { precision, scale } = arg.type;
  return boundedDecimal(scale === 0 ? precision : precision - scale + 1, 0);
};

/** Type of a rounded number: its own, or for decimals one with fewer digits after the point. */
const roundType = ([arg, digits]: readonly Resolved[]): DataType => {
  if (arg?.type.kind !== "decimal") return arg?.type ?? doubleType;
  const { precision, scale } = arg.type;
  // Only the engine computes other constants, so the type keeps room for all digits.
  const given = digits?.kind === "literal" ? digits.value : digits && scale;
  const wanted = typeof given === "number" ? given : 0;
  if (wanted >= scale) return roundedDecimal(precision + 1, scale);
  const integral = precision - scale + 1;
  return roundedDecimal(Math.max(integral, 1 - wanted) + Math.max(wanted, 0), Math.max(wanted, 0));
};

const round =
  (ties: "up" | "even"): FunctionSql =>
  ([value, digits], type) => {
    if (value === undefined) return "NULL";
    const rounded = `(${roundNumber(value, digits?.sql ?? "0", ties)})::${sqlType(type)}`;
    const keepsUnits = digits === undefined || (typeof digits.literal === "number" && digits.literal >= 0);
    // The engine returns 0 for NULL if it rounds away all digits of a decimal's type.
    return value.type.kind === "decimal" && !keepsUnits
      ? `CASE WHEN ${value.sql} IS NOT NULL THEN ${rounded} END`
      : rounded;
  };

/** Spark's decimals for integers, floats and doubles. */
function decimalToCut(type: DataType): DecimalType {
  if (type.kind === "float") return { kind: "decimal", precision: 14, scale: 7 };
  return isIntegral(type) || type.kind === "decimal" ? asDecimal(type) : { kind: "decimal", precision: 30, scale: 15 };
}

function digitsOf(literal: unknown): number {
  if (typeof literal === "number" && Number.isInteger(literal)) return literal;
  throw new DatasetError("invalid-argument", "the scale of ceil and floor must be an integer literal");
}

/** Cuts a decimal to a number of digits after the point, which may be negative. */
function cutDigits(name: "ceil" | "floor", { value, digits, type }: CutParts): string {
  const from = decimalToCut(value.type);
  const wanted = Math.min(digitsOf(digits.literal), from.scale);
  const all = unscaled({ sql: compileCast(value.sql, { from: value.type, to: from, isTry: false }), type: from });
  // A larger step gives the same result, and does not fit into 128 bits.
  const step = `1${"0".repeat(Math.min(from.scale - wanted, decimalPrecisionMax))}::HUGEINT`;
  const rest = `CASE WHEN ${all} % ${step} ${name === "floor" ? "< 0 THEN -1" : "> 0 THEN 1"} ELSE 0 END`;
  const cut = `(${all} // ${step} + ${rest})`;
  return rescaled(wanted < 0 ? `${cut} * 1${"0".repeat(-wanted)}::HUGEINT` : cut, type as DecimalType);
}

interface CutParts {
  readonly value: SqlArgument;
  readonly digits: SqlArgument;
  readonly type: DataType;
}

/** Rounds to a whole number. Doubles beyond 64 bits are cut to them, and NaN is 0, as in Java. */
const toWhole =
  (name: "ceil" | "floor"): FunctionSql =>
  ([value, digits], type) => {
    if (value !== undefined && digits !== undefined) return cutDigits(name, { value, digits, type });
    if (value !== undefined && isIntegral(value.type)) return `(${value.sql})::BIGINT`;
    const whole = `${name}(${value?.sql})`;
    if (value?.type.kind !== "double" && value?.type.kind !== "float") return `${whole}::${sqlType(type)}`;
    return `CASE WHEN isnan(${value.sql}) THEN 0 WHEN ${whole} >= 9223372036854775807 THEN 9223372036854775807 WHEN ${whole} <= -9223372036854775808 THEN CAST('-9223372036854775808' AS BIGINT) ELSE CAST(${whole} AS BIGINT) END`;
  };

const ofInterval: Rewrite = ([value], site) => {
  const units = unitsOfArgument(value, site);
  if (units === undefined) return undefined;
  const made = call(site.name, amountOf(value, units));
  return site.name === "abs" ? intervalOfAmount(made, units) : made;
};

/** `system.main.` reaches the engine's own function where a macro for SQL text has the same name. */
const ofPlanner = { nulls: "never", visibility: "internal", yieldsToUser: true } as const;

export const mathFunctions: readonly FunctionEntry[] = [
  defineFunction("abs", ["numeric|interval", "first", "abs($1)"], { rewrite: ofInterval }),
  double("acos", "CASE WHEN abs($1) > 1 THEN 'NaN'::DOUBLE ELSE system.main.acos($1) END"),
  double("asin", "CASE WHEN abs($1) > 1 THEN 'NaN'::DOUBLE ELSE system.main.asin($1) END"),
  double("acosh", "CASE WHEN $1 < 1 THEN 'NaN'::DOUBLE ELSE acosh($1) END"),
  double(
    "atanh",
    "CASE WHEN abs($1) > 1 THEN 'NaN'::DOUBLE WHEN abs($1) = 1 THEN sign($1) * 'inf'::DOUBLE ELSE system.main.atanh($1) END",
  ),
  ...plain.map((name) => double(name, `${name}($1)`)),
  ...["cos", "sin", "tan"].map((name) =>
    double(
      name,
      `CASE WHEN isfinite($1) THEN system.main.${name}($1) WHEN $1 IS NULL THEN NULL ELSE 'NaN'::DOUBLE END`,
    ),
  ),
  // The engine's result is wrong in the last digit (3.0000000000000004 for 27). A step of Newton's method corrects it.
  double(
    "cbrt",
    "CASE WHEN $1 = 0 OR NOT isfinite($1) THEN cbrt($1) ELSE cbrt($1) - (cbrt($1) ** 3 - $1) / (3 * cbrt($1) ** 2) END",
  ),
  double("cot", "CASE WHEN $1 = 0 THEN pow($1, -1) ELSE 1 / system.main.tan($1) END"),
  double("csc", "CASE WHEN $1 = 0 THEN pow($1, -1) ELSE 1 / system.main.sin($1) END"),
  double("sec", "(1 / system.main.cos($1))"),
  double("exp", "exp($1)"),
  double("expm1", "CASE WHEN abs($1) < 1e-5 THEN $1 + $1 * $1 / 2 ELSE exp($1) - 1 END"),
  double("sqrt", "CASE WHEN $1 < 0 THEN 'NaN'::DOUBLE ELSE system.main.sqrt($1) END"),
  // Logarithms of 0 and of negative numbers are NULL.
  ...["ln", "log10", "log2"].map((name) =>
    defineFunction(name, ["double", doubleType, `CASE WHEN $1 > 0 THEN system.main.${name}($1) END`], {
      nulls: "always",
    }),
  ),
  defineFunction(
    "log1p",
    [
      "double",
      doubleType,
      "CASE WHEN $1 > -1 THEN CASE WHEN abs($1) < 1e-5 THEN $1 - $1 * $1 / 2 ELSE system.main.ln(1 + $1) END END",
    ],
    { nulls: "always" },
  ),
  defineFunction(
    "log",
    [
      "double double?",
      doubleType,
      ([a, b]) =>
        b === undefined
          ? `CASE WHEN ${a?.sql} > 0 THEN system.main.ln(${a?.sql}) END`
          : `CASE WHEN ${a?.sql} > 0 AND ${b.sql} > 0 THEN system.main.ln(${b.sql}) / system.main.ln(${a?.sql}) END`,
    ],
    { nulls: "always" },
  ),
  defineFunction("pow power", ["double double", doubleType, power]),
  // The sum turns -0.0 into 0.0.
  defineFunction("atan2", ["double double", doubleType, "atan2($1 + 0.0::DOUBLE, $2 + 0.0::DOUBLE)"]),
  defineFunction("hypot", ["double double", doubleType, "tutti_hypot($1, $2)"]),
  double("rint", "system.main.round_even($1, 0)"),
  defineFunction("round", ["numeric int!?", roundType, round("up")]),
  defineFunction("bround", ["numeric int!?", roundType, round("even")]),
  defineFunction("ceil ceiling", ["numeric int!?", wholeType, toWhole("ceil")]),
  defineFunction("floor", ["numeric int!?", wholeType, toWhole("floor")]),
  defineFunction(
    "signum sign",
    ["double|interval", doubleType, "CASE WHEN isnan($1) OR $1 = 0 THEN $1 ELSE sign($1)::DOUBLE END"],
    { rewrite: ofInterval },
  ),
  defineFunction("pi", ["", doubleType, "pi()"]),
  defineFunction("e", ["", doubleType, "exp(1)"]),
  defineFunction("factorial", ["int", longType, "CASE WHEN $1 BETWEEN 0 AND 20 THEN factorial($1)::BIGINT END"], {
    nulls: "always",
  }),
  defineFunction("bin", [
    "long",
    stringType,
    "CASE WHEN $1 >= 0 THEN bin($1) ELSE bin($1::HUGEINT + 18446744073709551616) END",
  ]),
  defineFunction("hex", ["string|binary|long", stringType, hexOf]),
  defineFunction(
    "unhex",
    [
      "string",
      binaryType,
      "CASE WHEN regexp_full_match($1, '[0-9a-fA-F]*') THEN unhex(CASE WHEN length($1) % 2 = 1 THEN '0' || $1 ELSE $1 END) END",
    ],
    { nulls: "always" },
  ),
  defineFunction("conv", ["string int int", stringType, "tutti_js_conv($1, $2, $3)"], { nulls: "always" }),
  defineFunction("greatest", ["same same same*", "first", extreme("max")], { nulls: "all", columnCount: 1 }),
  defineFunction("least", ["same same same*", "first", extreme("min")], { nulls: "all", columnCount: 1 }),
  defineFunction("shiftleft", ["int|long int", "first", ([a, b], type) => shift("left", { a, b, type })]),
  defineFunction("shiftright", ["int|long int", "first", ([a, b], type) => shift("right", { a, b, type })]),
  defineFunction("shiftrightunsigned", ["int|long int", "first", ([a, b], type) => shift("unsigned", { a, b, type })]),
  defineFunction("bit_count", [
    "integral|boolean",
    intType,
    ([a]) => `bit_count(${a?.type.kind === "boolean" ? `${a.sql}::INTEGER` : `${a?.sql}::BIGINT`})::INTEGER`,
  ]),
  defineFunction("getbit", ["integral int", { kind: "byte" }, getBit], { aliases: ["bit_get"] }),
  defineFunction("width_bucket", ["double double double long", longType, unlessNull(widthBucket)], { nulls: "always" }),
  defineFunction(
    "rand",
    [
      "long?",
      doubleType,
      ([seed]) =>
        seed === undefined
          ? "random()"
          : `((hash(row_number() OVER (), ${seed.sql}) >> 11)::DOUBLE / 9007199254740992.0)`,
    ],
    { nulls: "never", aliases: ["random"], volatility: (args) => (args.length === 0 ? "random" : "seeded") },
  ),
  defineFunction("randn", ["", doubleType, normal("random()", "random()")], {
    nulls: "never",
    volatility: "random",
  }),
  defineFunction("monotonically_increasing_id", ["", longType, "(row_number() OVER () - 1)::BIGINT"], {
    nulls: "never",
    volatility: "numbered",
  }),
  defineFunction("row_position", ["", longType, "(row_number() OVER () - 1)::BIGINT"], {
    nulls: "never",
    volatility: "numbered",
    visibility: "internal",
    yieldsToUser: true,
    spark: "monotonically_increasing_id",
  }),
  // The first argument of these three is a seed, and the others identify the row.
  defineFunction("keyed_rand", ["string any*", doubleType, uniform("$*")], ofPlanner),
  defineFunction("keyed_randn", ["string any*", doubleType, normal(uniform("$*"), uniform("'n', $*"))], ofPlanner),
  defineFunction("keyed_uuid", ["string any*", stringType, keyedUuidSql], ofPlanner),
  defineFunction("row_hash", ["any any*", longType, "(hash($*) >> 2)::BIGINT"], ofPlanner),
  // Takes pairs of a value and its order, such as `desc NULLS last`.
  defineFunction("tutti_sort_key", ["any any*", binaryType, sortKey], ofPlanner),
  // One number that sorts by its first argument, and then by a `row_hash`.
  defineFunction(
    "packed_key",
    [
      "long long",
      { kind: "decimal", precision: 38, scale: 0 },
      "(coalesce($1, 0)::HUGEINT * 4611686018427387904 + $2)::DECIMAL(38, 0)",
    ],
    ofPlanner,
  ),
];

function sortKey(args: readonly SqlArgument[]): string {
  return `create_sort_key(${args.map(({ sql, type }) => orderKey(sql, type)).join(", ")})`;
}

/** Without the second hash, the numbers of two seeds would be correlated. */
function uniform(values: string): string {
  return `((hash(hash(${values})) >> 11)::DOUBLE / 9007199254740992.0)`;
}

/** The Box-Muller transform. */
function normal(first: string, second: string): string {
  return `(system.main.sqrt(-2 * system.main.ln(1 - ${first})) * system.main.cos(2 * pi() * ${second}))`;
}

/** In Java, 1 to the power of NaN or infinity is NaN. */
function power([base, exponent]: readonly SqlArgument[]): string {
  const plainPower = `pow(${base?.sql}, ${exponent?.sql})`;
  if (typeof exponent?.literal === "number") return plainPower;
  return `CASE WHEN NOT isfinite(${exponent?.sql}) AND abs(${base?.sql}) = 1 THEN 'NaN'::DOUBLE ELSE ${plainPower} END`;
}

function extreme(which: "min" | "max"): FunctionSql {
  return (args, type) => {
    const all = args.map(({ sql }) => sql).join(", ");
    return hasInnerNulls(type)
      ? extremeOfList(which, `[${all}]`, type)
      : `${which === "min" ? "least" : "greatest"}(${all})`;
  };
}

function getBit([value, position]: readonly SqlArgument[]): string {
  const last = { byte: 7, short: 15, int: 31 }[value?.type.kind as string] ?? 63;
  const outside = sqlError("invalid-value", `getBit: the position must be from 0 to ${last}`);
  return `CASE WHEN ${value?.sql} IS NOT NULL AND ${position?.sql} NOT BETWEEN 0 AND ${last} THEN ${outside} ELSE (((${value?.sql})::BIGINT >> ${position?.sql}) & 1)::TINYINT END`;
}

function hexOf([value]: readonly SqlArgument[]): string {
  if (value !== undefined && isIntegral(value.type))
    return `CASE WHEN ${value.sql} >= 0 THEN to_base(${value.sql}, 16) ELSE printf('%X', ${value.sql}) END`;
  return `hex(${value?.sql})`;
}

interface ShiftParts {
  readonly a: SqlArgument | undefined;
  readonly b: SqlArgument | undefined;
  readonly type: DataType;
}

/** Shifts as Java does: the count is taken modulo the width, and lost bits are no error. */
function shift(direction: "left" | "right" | "unsigned", { a, b, type }: ShiftParts): string {
  const bits = type.kind === "long" ? 64 : 32;
  const count = `(${b?.sql} & ${bits - 1})`;
  if (direction === "right") return `(${a?.sql} >> ${count})::${sqlType(type)}`;
  if (direction === "unsigned") {
    const unsigned = `(CASE WHEN ${a?.sql} < 0 THEN ${a?.sql}::HUGEINT + ${bits === 64 ? "18446744073709551616" : "4294967296"}::HUGEINT ELSE ${a?.sql}::HUGEINT END)`;
    return `(CASE WHEN ${count} = 0 THEN ${a?.sql} ELSE (${unsigned} >> ${count})::${sqlType(type)} END)`;
  }
  const wide = `((${a?.sql}::HUGEINT & ${bits === 64 ? "18446744073709551615" : "4294967295"}::HUGEINT) << ${count}) & ${bits === 64 ? "18446744073709551615" : "4294967295"}::HUGEINT`;
  const half = bits === 64 ? "9223372036854775808" : "2147483648";
  const whole = bits === 64 ? "18446744073709551616" : "4294967296";
  return `(CASE WHEN (${wide}) >= ${half}::HUGEINT THEN (${wide}) - ${whole}::HUGEINT ELSE (${wide}) END)::${sqlType(type)}`;
}

function widthBucket([value, low, high, count]: readonly SqlArgument[]): string {
  const [v, a, b, n] = [value, low, high, count].map((arg) => arg?.sql);
  const place = `floor((${v} - ${a}) / (${b} - ${a}) * ${n})::BIGINT + 1`;
  return `CASE WHEN ${n} <= 0 OR ${a} = ${b} OR ${n} = 9223372036854775807 OR isnan(${v}) OR NOT isfinite(${a}) OR NOT isfinite(${b}) THEN NULL WHEN ${a} < ${b} THEN CASE WHEN ${v} < ${a} THEN 0 WHEN ${v} >= ${b} THEN ${n} + 1 ELSE ${place} END ELSE CASE WHEN ${v} > ${a} THEN 0 WHEN ${v} <= ${b} THEN ${n} + 1 ELSE ${place} END END`;
}
