import { DatasetError } from "../../../base/dataset-error.ts";
import { callWith } from "../../analyze/resolve-call.ts";
import { castTo } from "../../coercion.ts";
import {
  dateType,
  doubleType,
  intType,
  isIntegral,
  isNumeric,
  longType,
  timestampNtzType,
  timestampType,
  type DataType,
  unitsOf,
} from "../../data-type.ts";
import { sparkTypeText } from "../../parse/parse-type.ts";
import type { Resolved } from "../../resolved-plan.ts";
import { call, checkArity, isRandom, nullOf, operand, when, withArity, type Rewrite, type Rewrites } from "./build.ts";
import { amountOf, intervalOfAmount, scaleInterval, widerUnits } from "./intervals.ts";
import { sqlCast, widen, widerType } from "./sql-cast.ts";

const symbols: Readonly<Record<string, string>> = {
  add: "+",
  subtract: "-",
  multiply: "*",
  divide: "/",
  remainder: "%",
};

export function isMoment({ kind }: DataType): boolean {
  return kind === "date" || kind === "timestamp" || kind === "timestampNtz";
}

const arithmetic: Rewrite = (args, name) => {
  checkArity(name, args, [2, 2]);
  const [a, b] = args as [Resolved, Resolved];
  const made = [a, b].some(({ type }) => isMoment(type) || type.kind === "interval")
    ? ofTimes(name, a, b)
    : ofNumbers(name, a, b);
  if (made !== undefined) return made;
  const types = `${sparkTypeText(a.type)} and ${sparkTypeText(b.type)}`;
  throw new DatasetError("type-mismatch", `cannot apply ${symbols[name] ?? name} to ${types}; cast one of them`);
};

function ofNumbers(name: string, a: Resolved, b: Resolved): Resolved | undefined {
  const wider = widerType(a.type, b.type);
  const type = wider?.kind === "null" ? (name === "div" ? longType : doubleType) : wider;
  if (type === undefined || !isNumeric(type)) return undefined;
  if (type.kind !== "decimal") {
    const common = name.endsWith("divide") ? doubleType : type;
    return call(name, sqlCast(a, common), sqlCast(b, common));
  }
  const [left, right] = [asExact(a, type), asExact(b, type)];
  if (name !== "div") return call(name, left, right);
  return castTo(call("divide", call("subtract", left, call("remainder", left, right)), right), longType);
}

/** Each operand of decimal arithmetic keeps its own precision. An integer literal has as many digits as it shows. */
function asExact(value: Resolved, common: DataType): Resolved {
  if (value.type.kind === "null") return sqlCast(value, common);
  if (value.kind !== "literal" || typeof value.value !== "object" || value.value?.tag !== "bigint") return value;
  const { text } = value.value;
  return {
    ...value,
    value: { tag: "decimal", text },
    type: { kind: "decimal", precision: text.replace("-", "").length, scale: 0 },
  };
}

/** Arithmetic of dates, timestamps and intervals. undefined: the types do not fit. */
function ofTimes(given: string, a: Resolved, b: Resolved): Resolved | undefined {
  const name = given.replace("try_", "");
  if (name === "multiply") return scaleInterval(given, a, b) ?? scaleInterval(given, b, a);
  if (name === "divide") return scaleInterval(given, a, b);
  const [left, right] = [unitsOf(a.type), unitsOf(b.type)];
  const units = left && right && widerUnits(left, right);
  if (name === "div") return units && call("div", amountOf(a, units), amountOf(b, units));
  if (name !== "add" && name !== "subtract") return undefined;
  if (left !== undefined && right !== undefined) {
    if (units === undefined) return undefined;
    return intervalOfAmount(call(given, amountOf(a, units), amountOf(b, units)), units);
  }
  if (name === "add" && a.type.kind === "interval" && b.type.kind === "string") return ofTimes(given, b, a);
  if (a.type.kind === "string" && b.type.kind === "interval")
    return sqlCast(call(name, sqlCast(a, timestampType), b), a.type);
  if (name === "add" && !isMoment(a.type) && isMoment(b.type)) return ofTimes(given, b, a);
  if (b.type.kind === "interval") {
    if (a.type.kind === "null") return nullOf(b.type);
    return isMoment(a.type) || a.type.kind === "interval" ? call(name, a, b) : undefined;
  }
  if (a.type.kind === "date" && (isIntegral(b.type) || b.type.kind === "null"))
    return call(name, a, sqlCast(b, intType));
  if (name === "add") return b.type.kind === "null" ? nullOf(a.type) : undefined;
  return differenceOf(a, b);
}

/** Subtracts moments by the clock of the session's zone, as Spark does. */
function differenceOf(a: Resolved, b: Resolved): Resolved | undefined {
  const type = widerType(a.type, b.type);
  if (type?.kind === "interval") return nullOf(type);
  if (type === undefined || !isMoment(type)) return undefined;
  if (type.kind === "date") {
    const days = call("subtract_moments", sqlCast(a, dateType), sqlCast(b, dateType));
    return { ...days, type: { kind: "interval", units: ["day", "day"] } };
  }
  const [left, right] = [a, b].map((one) => sqlCast(sqlCast(one, type), timestampNtzType)) as [Resolved, Resolved];
  return intervalOfAmount(call("interval_micros", call("subtract_moments", left, right)), ["day", "second"]);
}

const compare: Rewrite = (args, name) => {
  // Literals adapt to a column of these types without loss, and the column needs no cast.
  const isPlain = args.every(({ type }) => isIntegral(type)) || args.every(({ type }) => isMoment(type));
  if (isPlain) return callWith(name, args);
  const values = widen("the operands of a comparison", args);
  const type = values[0]?.type ?? timestampType;
  if (type.kind === "map") throw new DatasetError("type-mismatch", "cannot compare maps");
  const units = unitsOf(type);
  return callWith(name, units === undefined ? values : values.map((value) => amountOf(value, units)));
};

function nullIf(a: Resolved, b: Resolved): Resolved {
  // CASE would draw a random value twice.
  if (isRandom(a)) return callWith("nullif", widen("the arguments of nullif", [a, b]));
  return when(compare([a, b], "eq") ?? a, nullOf(a.type), a);
}

const signed: Rewrite = (args, name) => {
  const [value] = args;
  const units = value && unitsOf(value.type);
  if (value === undefined || units === undefined) return undefined;
  if (name === "abs") return intervalOfAmount(call("abs", amountOf(value, units)), units);
  if (name.startsWith("sign")) return call(name, amountOf(value, units));
  return { ...call(name, value), type: value.type };
};

const each = (names: string, rewrite: Rewrite): Rewrites =>
  Object.fromEntries(names.split(" ").map((name) => [name, rewrite]));

/** Operators with Spark's types of operands and results. */
export const operatorRewrites: Rewrites = {
  ...each("add subtract multiply divide remainder mod pmod div", arithmetic),
  ...each("try_add try_subtract try_multiply try_divide try_mod", arithmetic),
  ...each("eq ne lt le gt ge equal_null in", compare),
  ...each("negative positive abs sign signum", signed),
  ...each("bitwise_and bitwise_or bitwise_xor", (args, name) =>
    callWith(name, widen("the operands of a bitwise operator", args)),
  ),
  nullif: withArity(2, nullIf),
  nullifzero: withArity(1, (value) => nullIf(value, operand(0))),
  zeroifnull: withArity(1, (value) =>
    callWith("coalesce", widen("the argument of zeroifnull and 0", [value, operand(0)])),
  ),
};
