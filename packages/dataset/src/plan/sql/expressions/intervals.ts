import { DatasetError } from "../../../base/dataset-error.ts";
import { castTo } from "../../coercion.ts";
import {
  doubleType,
  intervalUnits,
  intType,
  isIntegral,
  isNumeric,
  longType,
  stringType,
  type DataType,
  unitsOf,
  type IntervalUnits,
} from "../../data-type.ts";
import {
  intervalOfRange,
  intervalOfUnits,
  isOfMonths,
  unitsBetween,
  unitSizes,
  unitsText,
  withWholeDays,
} from "../../parse/parse-interval.ts";
import { sparkTypeText } from "../../parse/parse-type.ts";
import type { Resolved } from "../../resolved-plan.ts";
import { call, constantText, operand, when, type Operand } from "./build.ts";

/** Returns the units that cover both. undefined: one counts months and the other time. */
export function widerUnits(a: IntervalUnits, b: IntervalUnits): IntervalUnits | undefined {
  if (isOfMonths(a[0]) !== isOfMonths(b[0])) return undefined;
  const used = intervalUnits.filter((unit) => a.includes(unit) || b.includes(unit));
  return [used[0] ?? a[0], used.at(-1) ?? a[1]];
}

/** Returns the months or the microseconds of an interval, as a long. */
export function amountOf(interval: Resolved, [first]: IntervalUnits): Resolved {
  return call(isOfMonths(first) ? "interval_months" : "interval_micros", interval);
}

/** The inverse of {@link amountOf}. */
export function intervalOfAmount(amount: Resolved, units: IntervalUnits): Resolved {
  const name = isOfMonths(units[0]) ? "interval_of_months" : "interval_of_micros";
  return { ...call(name, castTo(amount, longType)), type: { kind: "interval", units } };
}

/** Returns the type of a product, a quotient or an average: all units of the same family. */
export function allUnits([first]: IntervalUnits): IntervalUnits {
  return isOfMonths(first) ? ["year", "month"] : ["day", "second"];
}

/** Multiplies or divides an interval by a number. The result is rounded half up. */
export function scaleInterval(name: string, interval: Resolved, factor: Resolved): Resolved | undefined {
  const units = unitsOf(interval.type);
  if (units === undefined) return undefined;
  const amount = amountOf(interval, units);
  const divisor = unitsOf(factor.type);
  if (divisor !== undefined && name.endsWith("divide") && widerUnits(units, divisor) !== undefined)
    return call(name, castTo(amount, doubleType), castTo(amountOf(factor, divisor), doubleType));
  const number = factor.type.kind === "string" || factor.type.kind === "null" ? castTo(factor, doubleType) : factor;
  if (!isNumeric(number.type)) return undefined;
  const isExact = isIntegral(number.type) || number.type.kind === "decimal";
  const left = castTo(amount, isExact ? { kind: "decimal", precision: 19, scale: 0 } : doubleType);
  const right = isIntegral(number.type) ? castTo(number, { kind: "decimal", precision: 19, scale: 0 }) : number;
  return intervalOfAmount(call("round", call(name, left, right)), allUnits(units));
}

/** Returns a field of an interval: `extract(hour from …)`. */
export function intervalField(field: string, interval: Resolved): Resolved {
  const names = ["y years? yrs?", "mons? months?", "d days?", "h hours? hrs?", "m mins? minutes?", "s secs? seconds?"];
  const unit =
    intervalUnits[names.findIndex((one) => new RegExp(`^(?:${one.replaceAll(" ", "|")})$`, "i").test(field))];
  const units = unitsOf(interval.type);
  if (unit === undefined || (units !== undefined && isOfMonths(unit) !== isOfMonths(units[0])))
    throw new DatasetError("invalid-argument", `${sparkTypeText(interval.type)} has no field ${JSON.stringify(field)}`);
  const amount = amountOf(interval, [unit, unit]);
  if (unit === "year" || unit === "day") return castTo(call("div", amount, unitSizes[unit]), intType);
  const rest = call("remainder", amount, unitSizes[intervalUnits[intervalUnits.indexOf(unit) - 1] ?? unit]);
  if (unit === "second") return castTo(secondsOf(rest), { kind: "decimal", precision: 8, scale: 6 });
  return castTo(call("div", rest, unitSizes[unit]), { kind: "byte" });
}

function secondsOf(micros: Resolved): Resolved {
  const type: DataType = { kind: "decimal", precision: 6, scale: 6 };
  const millionth: Resolved = { kind: "literal", value: { tag: "decimal", text: "0.000001" }, type, nullable: false };
  return call("multiply", castTo(micros, { kind: "decimal", precision: 19, scale: 0 }), millionth);
}

/** Casts from or to an interval with units. A number counts the smallest unit. undefined: neither type has units. */
export function castInterval(input: Resolved, to: DataType): Resolved | undefined {
  const [from, units] = [unitsOf(input.type), unitsOf(to)];
  if (from !== undefined && units !== undefined && widerUnits(from, units) !== undefined) {
    if (unitSizes[units[1]] <= unitSizes[from[1]] || units[1] === "second") return { ...input, type: to };
    const size = unitSizes[units[1]];
    return intervalOfAmount(call("multiply", call("div", amountOf(input, from), size), size), units);
  }
  if (from !== undefined && to.kind === "string") return intervalString(input, from);
  if (from !== undefined && (isIntegral(to) || to.kind === "decimal")) {
    const amount = amountOf(input, from);
    return castTo(from[1] === "second" ? secondsOf(amount) : call("div", amount, unitSizes[from[1]]), to);
  }
  if (units !== undefined && isIntegral(input.type))
    return intervalOfAmount(call("multiply", castTo(input, longType), unitSizes[units[1]]), units);
  if (units !== undefined && input.type.kind === "decimal") {
    const size = castTo(operand(unitSizes[units[1]]), { kind: "decimal", precision: 11, scale: 0 });
    return intervalOfAmount(call("round", call("multiply", input, size)), units);
  }
  if (input.type.kind === "string" && to.kind === "interval") return intervalOfString(input, units);
  if (units === undefined || input.type.kind === "null") return undefined;
  throw new DatasetError("type-mismatch", `cannot cast ${sparkTypeText(input.type)} to ${sparkTypeText(to)}`);
}

function intervalOfString(input: Resolved, units: IntervalUnits | undefined): Resolved | undefined {
  if (units === undefined && input.kind !== "literal") return undefined;
  const text = constantText("a string that is cast to an interval", input);
  if (units === undefined) {
    const found = intervalOfUnits(text);
    return found && { kind: "literal", value: found.value, type: { kind: "interval" }, nullable: false };
  }
  const [, sign = "", body = text] = /^\s*interval\s+(-?)'(.*)'[\sa-z]+$/i.exec(text) ?? [];
  const found = intervalOfRange(`${sign}${body}`.replace("--", ""), units);
  if (found !== undefined) return { kind: "literal", ...withWholeDays(found), nullable: false };
  throw new DatasetError("invalid-cast", `invalid input for type interval ${unitsText(units)}: ${text}`);
}

/** Formats an interval as Spark does: `INTERVAL '1 02:03:04.5' DAY TO SECOND`. */
function intervalString(input: Resolved, units: IntervalUnits): Resolved {
  const amount = amountOf(input, units);
  const digits = (value: Resolved): Resolved => castTo(call("abs", value), stringType);
  const parts = unitsBetween(units).flatMap((unit, index, all): Operand[] => {
    const larger = all[index - 1];
    const rest = larger === undefined ? amount : call("remainder", amount, unitSizes[larger]);
    const text = digits(call("div", rest, unitSizes[unit]));
    const isPadded = unit !== "day" && !isOfMonths(unit);
    const padded = isPadded ? when(call("lt", call("length", text), 2), call("concat", "0", text), text) : text;
    return larger === undefined ? [padded] : [unit === "month" ? "-" : unit === "hour" ? " " : ":", padded];
  });
  if (units[1] === "second") {
    const fraction = call("lpad", digits(call("remainder", amount, unitSizes.second)), 6, "0");
    parts.push(call("rtrim", call("rtrim", call("concat", ".", fraction), "0"), "."));
  }
  const sign = when(call("lt", amount, 0n), "-", "");
  return call("concat", "INTERVAL '", sign, ...parts, `' ${unitsText(units).toUpperCase()}`);
}
