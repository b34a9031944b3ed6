import { DatasetError } from "../../../base/dataset-error.ts";
import { withNullsOfValues } from "../../coercion.ts";
import {
  booleanType,
  doubleType,
  intType,
  isNumeric,
  longType,
  nullType,
  stringType,
  timestampNtzType,
  timestampType,
} from "../../data-type.ts";
import { unitSizes } from "../../parse/parse-interval.ts";
import { castNames, parseType } from "../../parse/parse-type.ts";
import type { Resolved } from "../../resolved-plan.ts";
import {
  call,
  checkArity,
  constantText,
  nullOf,
  operand,
  when,
  withArity,
  type Rewrite,
  type Rewrites,
} from "./build.ts";
import { callWithCasts } from "./implicit-casts.ts";
import { intervalField, intervalOfAmount } from "./intervals.ts";
import { isMoment } from "./operators.ts";
import { sqlCast, widen } from "./sql-cast.ts";

/** SQL has the characters first, and the plan has them last. */
const trimmed: Rewrite = (args, name) => (args.length === 2 ? callWithCasts(name, args.toReversed()) : undefined);

/** Rewrites a pattern with another escape character to one with backslashes. */
const like: Rewrite = ([value, pattern, escape], name) => {
  if (value === undefined || escape === undefined) return undefined;
  const mark = constantText("the escape of LIKE", escape);
  if (Array.from(mark).length !== 1)
    throw new DatasetError("invalid-argument", "the escape of LIKE must be one character");
  let [text, isEscaped] = ["", false];
  for (const character of constantText("the pattern of LIKE with ESCAPE", pattern)) {
    if (isEscaped && !["%", "_", mark].includes(character)) break;
    if (!isEscaped && character === mark) isEscaped = true;
    else {
      text += character === "\\" || (isEscaped && "%_".includes(character)) ? `\\${character}` : character;
      isEscaped = false;
    }
  }
  if (isEscaped)
    throw new DatasetError("invalid-argument", `in a pattern of LIKE, ${mark} must be followed by %, _ or ${mark}`);
  return callWithCasts(name, [value, operand(text)]);
};

/** Sizes of the units of `timestampadd` and `timestampdiff`. */
const steps: ReadonlyMap<string, readonly [size: bigint, of: "months" | "days" | "micros"]> = new Map([
  ["year", [12n, "months"]],
  ["quarter", [3n, "months"]],
  ["month", [1n, "months"]],
  ["week", [7n, "days"]],
  ["day", [1n, "days"]],
  ["dayofyear", [1n, "days"]],
  ["hour", [unitSizes.hour, "micros"]],
  ["minute", [unitSizes.minute, "micros"]],
  ["second", [unitSizes.second, "micros"]],
  ["millisecond", [1000n, "micros"]],
  ["microsecond", [1n, "micros"]],
]);

function stepOf(unit: Resolved): NonNullable<ReturnType<typeof steps.get>> {
  const text = constantText("the unit", unit);
  const step = steps.get(text.toLowerCase());
  if (step !== undefined) return step;
  throw new DatasetError("invalid-argument", `the unit must be one of ${[...steps.keys()].join(", ")}, got ${text}`);
}

function timestampAdd(unit: Resolved, count: Resolved, moment: Resolved): Resolved {
  const [size, of] = stepOf(unit);
  const amount = call("multiply", sqlCast(count, longType), of === "days" ? size * unitSizes.day : size);
  const start = moment.type.kind === "timestampNtz" ? moment : sqlCast(moment, timestampType);
  // Hours count elapsed time. An interval would turn 24 of them into a day of the calendar, which can have 23 or 25.
  if (of === "micros" && start.type.kind === "timestamp")
    return call("timestamp_micros", call("add", call("unix_micros", start), amount));
  return call(
    "add_interval",
    start,
    intervalOfAmount(amount, of === "months" ? ["month", "month"] : ["day", "second"]),
  );
}

/** Counts whole units between the clocks of two moments. */
function timestampDiff(unit: Resolved, start: Resolved, end: Resolved): Resolved {
  const [size, of] = stepOf(unit);
  const clock = (moment: Resolved): Resolved =>
    sqlCast(isMoment(moment.type) ? moment : sqlCast(moment, timestampType), timestampNtzType);
  const between = (a: Resolved, b: Resolved): Resolved => call("interval_micros", call("subtract_moments", b, a));
  const [from, to] = [clock(start), clock(end)];
  if (of !== "months") return call("div", between(from, to), of === "days" ? size * unitSizes.day : size);
  // With months of 32 days, the quotient counts only the months that are complete.
  const monthMicros = 32n * unitSizes.day;
  const packed = (moment: Resolved): Resolved => {
    const months = sqlCast(call("add", call("multiply", call("year", moment), 12), call("month", moment)), longType);
    return call("add", call("multiply", months, monthMicros), between(clock(call("trunc", moment, "month")), moment));
  };
  return call("div", call("subtract", packed(to), packed(from)), size * monthMicros);
}

const datePart: Rewrite = withArity(2, (field, source) => {
  if (field.kind === "literal" && field.value === null) return nullOf(doubleType);
  return source.type.kind === "interval" ? intervalField(constantText("the field", field), source) : undefined;
});

const toTimestamp: Rewrite = ([value, format], name) =>
  value !== undefined && format === undefined && isNumeric(value.type)
    ? sqlCast(value, timestampType, name.startsWith("try"))
    : undefined;

/** Adds up arguments that count units of these sizes. */
function sumOfUnits(args: readonly Resolved[], sizes: readonly bigint[]): Resolved {
  const parts = args.map((arg, index) => {
    const isSeconds = sizes[index] === unitSizes.second;
    const count = sqlCast(arg, isSeconds ? { kind: "decimal", precision: 18, scale: 6 } : longType);
    return sqlCast(call("multiply", count, isSeconds ? 1_000_000 : (sizes[index] ?? 0n)), longType);
  });
  return parts.reduce((a, b) => call("add", a, b), operand(0n));
}

/** `decode(x, search, result, …, default)`. With two arguments it decodes bytes. */
function decode([subject, ...rest]: readonly Resolved[]): Resolved | undefined {
  if (subject === undefined || rest.length < 2) return undefined;
  const results = widen(
    "the results of decode",
    rest.filter((_, index) => index % 2 === 1 || index === rest.length - 1),
  );
  const branches = results.slice(0, rest.length >> 1).map((value, index) => ({
    when: callWithCasts("equal_null", [subject, rest[2 * index] ?? subject]),
    value,
  }));
  const otherwise = results[branches.length];
  return {
    kind: "case",
    branches,
    ...(otherwise && { otherwise }),
    type: withNullsOfValues(results[0]?.type ?? nullType, results),
    nullable: true,
  };
}

/** Derives a version 4 UUID from `rand`, so that the planner and streams treat it as they treat other random values. */
function uuid(): Resolved {
  const random = call("concat_ws", " ", ...Array.from({ length: 3 }, () => call("rand")));
  return call(
    "regexp_replace",
    call("md5", random),
    "^([0-9a-f]{8})([0-9a-f]{4})[0-9a-f]([0-9a-f]{3})[0-9a-f]([0-9a-f]{3})",
    "$1-$2-4$3-a$4-",
  );
}

/** `make_timestamp` with a time zone as its seventh argument. */
const makeTimestamp: Rewrite = (args) => {
  const zone = args.length === 7 ? args[6] : undefined;
  if (zone === undefined) return callWithCasts("make_timestamp", args);
  return instantIn(callWithCasts("make_timestamp_ntz", args.slice(0, 6)), zone);
};

/** Returns the instant at which the clocks of a zone show a time. */
function instantIn(clock: Resolved, zone: Resolved): Resolved {
  const epoch = sqlCast(operand("1970-01-01"), timestampNtzType);
  const inUtc = call("timestamp_micros", call("interval_micros", call("subtract_moments", clock, epoch)));
  return callWithCasts("to_utc_timestamp", [inUtc, zone]);
}

/** Functions of single values that SQL has in another form than the plan. */
export const scalarRewrites: Rewrites = {
  ...Object.fromEntries(
    castNames.map((name) => [name, withArity(1, (value) => sqlCast(value, parseType(name) ?? stringType))]),
  ),
  trim: trimmed,
  ltrim: trimmed,
  rtrim: trimmed,
  like,
  ilike: like,
  date_part: datePart,
  datepart: datePart,
  extract: (args, name) => datePart(args, name) ?? callWithCasts("date_part", args),
  timestampadd: withArity(3, timestampAdd),
  timestampdiff: withArity(3, timestampDiff),
  to_timestamp: toTimestamp,
  try_to_timestamp: toTimestamp,
  to_timestamp_ltz: (args) => callWithCasts("to_timestamp", args),
  make_timestamp: makeTimestamp,
  make_timestamp_ltz: makeTimestamp,
  unix_timestamp: (args, name) => (args.length === 0 ? call(name, call("current_timestamp")) : undefined),
  make_ym_interval: (args, name) => {
    checkArity(name, args, [0, 2]);
    return intervalOfAmount(sumOfUnits(args, [12n, 1n]), ["year", "month"]);
  },
  make_dt_interval: (args, name) => {
    checkArity(name, args, [0, 4]);
    const sizes = [unitSizes.day, unitSizes.hour, unitSizes.minute, unitSizes.second];
    return intervalOfAmount(sumOfUnits(args, sizes), ["day", "second"]);
  },
  date_add: withArity(2, (date, days) => callWithCasts("date_add", [date, sqlCast(days, intType)])),
  date_sub: withArity(2, (date, days) => callWithCasts("date_sub", [date, sqlCast(days, intType)])),
  decode,
  uuid: withArity(0, uuid),
  assert_true: (args, name) => {
    checkArity(name, args, [1, 2]);
    const [condition, message = operand("the condition of assert_true is not true")] = args as [Resolved, Resolved?];
    return when(sqlCast(condition, booleanType), nullOf(nullType), call("raise_error", message));
  },
};
