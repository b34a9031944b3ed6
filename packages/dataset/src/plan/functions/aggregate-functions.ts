import { asDecimal } from "../coercion.ts";
import {
  arrayOf,
  booleanType,
  decimalPrecisionMax,
  doubleType,
  isIntegral,
  longType,
  stringType,
  type DataType,
  type DecimalType,
} from "../data-type.ts";
import type { Resolved } from "../resolved-plan.ts";
import { averageOfDecimals, tryLongArithmetic } from "./decimal-sql.ts";
import {
  defineFunction,
  fill,
  splitDistinct,
  type FunctionRow,
  type RowOptions,
  type SqlArgument,
} from "./function-row.ts";
import { hasInnerNulls, orderKey } from "./nested-order.ts";
import { sqlType } from "./sql-type.ts";
import { isLongDecimal, trySumDecimals } from "./try-decimals.ts";

/** A decimal with more digits, at most 38. It keeps its scale, unlike the result of an operator: Spark's `DecimalType.bounded`. */
function longerDecimal({ precision, scale }: DecimalType, digits: number, scaleDigits: number): DecimalType {
  return {
    kind: "decimal",
    precision: Math.min(precision + digits, decimalPrecisionMax),
    scale: Math.min(scale + scaleDigits, decimalPrecisionMax),
  };
}

/** Sums of integers are long, sums of decimals have ten digits more, all others are double. */
const sumType = ([arg]: readonly Resolved[]): DataType => {
  if (arg?.type.kind === "decimal") return longerDecimal(arg.type, 10, 0);
  if (arg?.type.kind === "long") return arg.type;
  return arg !== undefined && isIntegral(arg.type) ? longType : doubleType;
};

/** Averages of decimals have four digits more, all others are double. */
const averageType = ([arg]: readonly Resolved[]): DataType =>
  arg?.type.kind === "decimal" ? longerDecimal(arg.type, 4, 4) : doubleType;

/** Several shares have an array of results. */
function perShare([, share]: readonly Resolved[], type: DataType): DataType {
  return share?.type.kind === "array" ? arrayOf(type, false) : type;
}

function average([arg]: readonly SqlArgument[], type: DataType, over: string): string {
  if (arg === undefined) return "NULL";
  if (type.kind !== "decimal") return `avg(${arg.sql}::DOUBLE)${over}`;
  const { scale } = asDecimal(arg.type);
  const rows = `count(${arg.sql})${over}`;
  return `CASE WHEN ${rows} > 0 THEN ${averageOfDecimals(`sum(${arg.sql})${over}`, rows, { scale, type })} END`;
}

const aggregate = (
  name: string,
  definition: Parameters<typeof defineFunction>[1],
  nulls: RowOptions["nulls"] = "always",
): FunctionRow => defineFunction(name, definition, { kind: "aggregate", nulls });

const cast =
  (template: string): FunctionRow["sql"] =>
  (args, type, over) =>
    `${fill(template, args, over)}::${sqlType(type)}`;

/**
 * The engine runs `mode` as a grouping, and picks any of equally frequent values. With a volatile filter the groups are in a hash table,
 * which mostly keeps their order, so that ties in small inputs usually give the first value, as in DuckDB 1.5.
 */
const firstMode: FunctionRow["sql"] = ([value], _, over) => {
  const filter = " FILTER (WHERE ";
  const rest = over.startsWith(filter) ? ` AND ${over.slice(filter.length)}` : `)${over}`;
  return `mode(${value?.sql})${filter}random() < 1${rest}`;
};

const sampleNames = ["var_samp", "stddev_samp"] as const;

const momentNames = ["var_pop", "stddev_pop", "kurtosis"] as const;

const pairNames = [
  "corr",
  "covar_pop",
  "covar_samp",
  "regr_avgx",
  "regr_avgy",
  "regr_intercept",
  "regr_r2",
  "regr_slope",
  "regr_sxx",
  "regr_sxy",
  "regr_syy",
] as const;

export const aggregates: readonly FunctionRow[] = [
  aggregate("count", ["any*", longType, (args, _, over) => countOf(args, over)], "never"),
  aggregate("count_distinct", ["any any*", longType, (args, _, over) => countDistinctOf(args, over)], "never"),
  aggregate("sum", ["numeric", sumType, cast("sum($1)$over")]),
  aggregate("try_sum", [
    "numeric",
    sumType,
    ([arg], type, over) =>
      arg !== undefined && isLongDecimal(arg.type)
        ? trySumDecimals(arg, over)
        : `try_cast(sum(${arg?.sql})${over} AS ${sqlType(type)})`,
  ]),
  aggregate("avg", ["numeric", averageType, average]),
  aggregate("min", ["any", "first", extreme("min")]),
  aggregate("max", ["any", "first", extreme("max")]),
  aggregate("min_by", ["any any", "first", extreme("min")]),
  aggregate("max_by", ["any any", "first", extreme("max")]),
  aggregate("first", ["any", "first", "first($1)$over"]),
  aggregate("last", ["any", "first", "last($1)$over"]),
  aggregate("any_value", ["any", "first", "first($1)$over"]),
  aggregate("count_if", ["boolean", longType, cast("coalesce(count_if($1)$over, 0)")], "never"),
  aggregate("bool_and", ["boolean", booleanType, "bool_and($1)$over"]),
  aggregate("bool_or", ["boolean", booleanType, "bool_or($1)$over"]),
  aggregate("every", ["boolean", booleanType, "bool_and($1)$over"]),
  aggregate("some", ["boolean", booleanType, "bool_or($1)$over"]),
  aggregate("skewness", ["double", doubleType, skewness]),
  aggregate("first_ignore_nulls", ["any", "first", "any_value($1)$over"]),
  aggregate("last_ignore_nulls", ["any", "first", "list_filter(list($1)$over, lambda e: e IS NOT NULL)[-1]"]),
  aggregate("bit_and", ["integral", "first", "bit_and($1)$over"]),
  aggregate("bit_or", ["integral", "first", "bit_or($1)$over"]),
  aggregate("bit_xor", ["integral", "first", "bit_xor($1)$over"]),
  aggregate("product", ["numeric", doubleType, "product($1)$over"]),
  aggregate("mode", ["any", "first", firstMode]),
  aggregate("approx_count_distinct", ["any", longType, cast("approx_count_distinct($1)$over")], "never"),
  aggregate("percentile", [
    "numeric double|array",
    (args) => perShare(args, doubleType),
    "quantile_cont($1::DOUBLE, $2)$over",
  ]),
  // Exact, so that Spark's accuracy, the third argument, has no effect.
  aggregate("percentile_approx", [
    "numeric double|array any?",
    (args) => perShare(args, args[0]?.type ?? doubleType),
    cast("quantile_disc($1, $2)$over"),
  ]),
  aggregate(
    "collect_list",
    ["any", ([arg]) => arrayOf(arg?.type ?? stringType, false), collect("list($1)$over")],
    "never",
  ),
  aggregate("collect_set", ["any", ([arg]) => arrayOf(arg?.type ?? stringType, false), collectSet], "never"),
  aggregate("listagg", [
    "string string?",
    stringType,
    ([arg, separator], _, over) => `string_agg(${arg?.sql}, coalesce(${separator?.sql ?? "''"}, ''))${over}`,
  ]),
  aggregate("regr_count", ["numeric numeric", longType, cast("regr_count($1, $2)$over")], "never"),
  aggregate("grouping", ["any", { kind: "byte" }, cast("grouping($1)$over")], "never"),
  aggregate(
    "grouping_id",
    ["any*", longType, (args) => `grouping(${args.map((arg) => arg.sql).join(", ")})::BIGINT`],
    "never",
  ),
  aggregate("median", ["double", doubleType, "median($1)$over"]),
  ...sampleNames.map((name) => aggregate(name, ["double", doubleType, `${name}($1)$over`])),
  ...momentNames.map((name) => aggregate(name, ["double", doubleType, finite(engineName(name))])),
  ...pairNames.map((name) => aggregate(name, ["double double", doubleType, finite(name)])),
];

/** Only the lowering of Spark SQL calls it, for long decimals. Other averages do not overflow. */
export const tryAverage: FunctionRow = aggregate("try_avg", [
  "decimal",
  averageType,
  ([arg], type, over) =>
    arg === undefined
      ? "NULL"
      : tryLongArithmetic("divide", [trySumDecimals(arg, over), `count(${arg.sql})${over}`], asDecimal(type)),
]);

/** Returns the least or greatest value, or the value in the row where a second argument is. */
function extreme(which: "min" | "max"): FunctionRow["sql"] {
  return ([value, by], _, over) => {
    if (value === undefined || (by === undefined && !hasInnerNulls(value.type)))
      return `${which}(${value?.sql})${over}`;
    const key = by ?? { ...value, sql: splitDistinct(value.sql).value };
    return `arg_${which}_null(${value.sql}, ${orderKey(key.sql, key.type)})${over}`;
  };
}

function engineName(name: string): string {
  return name === "kurtosis" ? "kurtosis_pop" : name;
}

/** Makes the result NaN if a value is NaN or infinite. The engine does that itself only for the variance of a sample. */
function finite(name: string): FunctionRow["sql"] {
  return (args, _, over) => {
    const { distinct } = splitDistinct(args[0]?.sql ?? "");
    const values = args.map(({ sql }) => splitDistinct(sql).value);
    const isFinite = values.map((sql) => `isfinite(${sql})`).join(" AND ");
    const others = values.slice(1);
    const first = `CASE WHEN ${isFinite} THEN ${values[0]} END`;
    const call = `${name}(${distinct}${[first, ...others].join(", ")})${over}`;
    // A vertical line has no slope.
    const result = name === "regr_slope" ? `nullif(${call}, 'NaN'::DOUBLE)` : call;
    const count =
      distinct === ""
        ? `count(${values.join(" + ")})${over}`
        : countDistinctOf(
            values.map((sql) => ({ sql })),
            over,
          );
    // A single row has no correlation.
    const single = name === "corr" ? `WHEN ${count} = 1 THEN NULL ` : "";
    // A single row is no sample.
    const isSample = name === "covar_samp" ? `${count} > 1 AND ` : "";
    return `CASE ${single}WHEN ${isSample}coalesce(bool_or(NOT (${isFinite}))${over}, false) THEN 'NaN'::DOUBLE ELSE ${result} END`;
  };
}

/** Collects values without NULL. An empty group gives an empty array. */
function collect(template: string): FunctionRow["sql"] {
  return (args, type, over) =>
    `coalesce(list_filter(${fill(template, args, over)}, lambda e: e IS NOT NULL), []::${sqlType(type)})`;
}

function collectSet(args: readonly SqlArgument[], type: DataType, over: string): string {
  const values = args.map((arg) => ({ ...arg, sql: splitDistinct(arg.sql).value }));
  return collect("list(DISTINCT $1)$over")(values, type, over);
}

function countOf(args: readonly SqlArgument[], over: string): string {
  if (args.length === 0) return `count(*)${over}`;
  if (args.length === 1) return `count(${args[0]?.sql})${over}`;
  return `count(CASE WHEN ${args.map((arg) => `${arg.sql} IS NOT NULL`).join(" AND ")} THEN 1 END)${over}`;
}

/** Counts distinct rows without NULL among the arguments. */
function countDistinctOf(args: readonly Pick<SqlArgument, "sql">[], over: string): string {
  if (args.length === 1) return `count(DISTINCT ${args[0]?.sql})${over}`;
  const isWhole = args.map((arg) => `${arg.sql} IS NOT NULL`).join(" AND ");
  return `count(DISTINCT CASE WHEN ${isWhole} THEN row(${args.map((arg) => arg.sql).join(", ")}) END)${over}`;
}

/** Computes the skewness of the population. The engine has that of the sample. */
function skewness([given]: readonly SqlArgument[], _: DataType, over: string): string {
  const { distinct, value } = splitDistinct(given?.sql ?? "NULL");
  const isFinite = `isfinite(${value})`;
  const arg = { sql: `${distinct}CASE WHEN ${isFinite} THEN ${value} END` };
  const n = `(count(${arg.sql})${over})`;
  const sample = `(skewness(${arg.sql})${over}) * (${n} - 2) / system.main.sqrt(${n} * (${n} - 1))`;
  return `CASE WHEN bool_or(NOT ${isFinite})${over} THEN 'NaN'::DOUBLE WHEN ${n} = 0 THEN NULL WHEN ${n} = 1 OR stddev_pop(${arg.sql})${over} = 0 THEN NULL WHEN ${n} = 2 THEN 0.0::DOUBLE ELSE ${sample} END`;
}
