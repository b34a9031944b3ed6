import { DatasetError } from "../../base/dataset-error.ts";
import { adaptLiteral, castTo, commonType, implicitCast, withNullsOfValues } from "../coercion.ts";
import { isIntegral, isNumeric, typeText, unitsOf, type DataType } from "../data-type.ts";
import type { Expression } from "../expression.ts";
import { functionNames, functionOf } from "../functions/catalogue.ts";
import { parameterAt, type Accepts, type FunctionRow, type Parameter } from "../functions/function-row.ts";
import { resolveLambdas, lambdaFunctions, type AnalyzeBody } from "../functions/lambdas.ts";
import { foldInterval, intervalOf } from "../parse/interval-literal.ts";
import { microsPerDay } from "../parse/parse-interval.ts";
import { suggest } from "../nearest-names.ts";
import type { Resolved } from "../resolved-plan.ts";
import { changeFields } from "./change-fields.ts";
import { fieldOf } from "./scope.ts";

export interface CallAnalysis {
  readonly analyze: (expression: Expression) => Resolved;
  readonly analyzeBody: AnalyzeBody;
}

/** Resolves a call: finds the function, casts its arguments, and determines the type of its result. */
export function resolveCall(name: string, expressions: readonly Expression[], analysis: CallAnalysis): Resolved {
  if (lambdaFunctions.has(name)) return resolveLambdas(name, expressions, analysis);
  const args = expressions.filter(({ kind }) => kind !== "star").map(analysis.analyze);
  return changeFields(name, args) ?? callWith(name, args);
}

/** Like {@link resolveCall}, with analysed arguments. */
export function callWith(name: string, given: readonly Resolved[]): Resolved {
  if (name === "get_field") return getField(given);
  const dates = dateArithmetic(name, given);
  const folded = dates ?? foldInterval(name, given);
  if (folded !== undefined) return folded;
  const row = functionOf(name);
  if (row === undefined) {
    throw new DatasetError(
      "unknown-function",
      `unknown function ${JSON.stringify(name)}; ${suggest(name, functionNames)}`,
    );
  }
  const args = meetArguments(row, name.endsWith("divide") ? withOwnDigits(given) : given);
  const type = withNullsOfValues(row.result(args), args);
  return { kind: "call", name, args, isDistinct: false, type, nullable: row.nullable(args) };
}

/** Beside a decimal, a 64-bit literal counts with the digits that it has, because they set the scale of a quotient. */
function withOwnDigits(args: readonly Resolved[]): readonly Resolved[] {
  if (!args.some(({ type }) => type.kind === "decimal")) return args;
  return args.map((arg) => {
    if (arg.kind !== "literal" || typeof arg.value !== "object" || arg.value?.tag !== "bigint") return arg;
    return castTo(arg, { kind: "decimal", precision: arg.value.text.replace("-", "").length, scale: 0 });
  });
}

function getField([holder, field]: readonly Resolved[]): Resolved {
  if (holder === undefined || field?.kind !== "literal" || typeof field.value !== "string") {
    throw new DatasetError("invalid-plan", "the name of a struct field must be a string literal");
  }
  return fieldOf(holder, field.value);
}

/** Resolves sums and differences of dates, timestamps and intervals. undefined: the arguments are numbers. */
function dateArithmetic(name: string, [a, b]: readonly Resolved[]): Resolved | undefined {
  if (name !== "add" && name !== "subtract") return undefined;
  if (a === undefined || b === undefined) return undefined;
  if (a.type.kind === "date" && isIntegral(b.type)) return callWith(name === "add" ? "date_add" : "date_sub", [a, b]);
  if (name === "subtract" && isMoment(a.type) && isMoment(b.type)) {
    // A JavaScript Date at midnight is a day if it stands beside one.
    const other = a.type.kind === "date" ? (adaptLiteral(b, a.type) ?? b) : b;
    return callWith("subtract_moments", [a, other]);
  }
  if (b.type.kind !== "interval") return undefined;
  const amount = name === "add" ? b : callWith("negative", [b]);
  const start = a.type.kind === "date" && hasTimeOfDay(b) ? castTo(a, { kind: "timestamp" }) : a;
  return callWith(a.type.kind === "interval" ? "interval_add" : "add_interval", [start, amount]);
}

/** True if an interval is known to have hours, minutes or seconds. Its sum with a date is a timestamp, as in Spark. */
function hasTimeOfDay(interval: Resolved): boolean {
  const units = unitsOf(interval.type);
  if (units !== undefined) return ["hour", "minute", "second"].includes(units[1]);
  const value = interval.kind === "literal" ? intervalOf(interval.value) : undefined;
  return value !== undefined && BigInt(value.micros) % microsPerDay !== 0n;
}

function isMoment({ kind }: DataType): boolean {
  return kind === "date" || kind === "timestamp" || kind === "timestampNtz";
}

function meetArguments(row: FunctionRow, given: readonly Resolved[]): readonly Resolved[] {
  const parameters = given.map((_, index) => parameterAt(row.params, index));
  const needed = row.params.filter(({ count }) => count === "one").length;
  if (given.length < needed || parameters.includes(undefined)) {
    throw new DatasetError(
      "invalid-argument",
      `wrong number of arguments for ${row.name}: expected ${countText(row.params)}, got ${given.length}`,
    );
  }
  const same = commonOfSame(row, given, parameters);
  return given.map((arg, index) => {
    const parameter = parameters[index];
    return parameter === undefined ? arg : accept(row, { arg, parameter, same, position: index + 1 });
  });
}

function countText(params: readonly Parameter[]): string {
  const needed = params.filter(({ count }) => count === "one").length;
  if (params.at(-1)?.count === "rest") return `at least ${needed}`;
  return needed === params.length ? String(needed) : `${needed} to ${params.length}`;
}

/** Returns the common type of the arguments that must have one. Columns decide, literals adapt. */
function commonOfSame(
  row: FunctionRow,
  given: readonly Resolved[],
  parameters: readonly (Parameter | undefined)[],
): DataType | undefined {
  const alike = given.filter((_, index) =>
    parameters[index]?.accepts.some((one) => one === "same" || one === "sameNumeric"),
  );
  if (alike.length === 0) return undefined;
  let common: DataType = { kind: "null" };
  const isNumber = row.params.some(({ accepts }) => accepts.includes("sameNumeric"));
  for (const given of [...alike.filter(isFirm), ...alike.filter((one) => !isFirm(one))]) {
    const arg = isNumber ? asNumber(given, alike) : given;
    const next = meetTwo(common, arg);
    if (next === undefined) {
      throw new DatasetError(
        "type-mismatch",
        `the arguments of ${row.name} have incompatible types: ${typeText(common)} and ${typeText(arg.type)}; cast one of them`,
      );
    }
    common = next;
  }
  return common;
}

/** A literal text beside a number counts as a number, as in Spark: beside an integer as a long, else as a double. */
function asNumber(arg: Resolved, alike: readonly Resolved[]): Resolved {
  if (arg.kind !== "literal" || typeof arg.value !== "string") return arg;
  if (!alike.some(({ type }) => isNumeric(type))) return arg;
  const others = alike.filter(({ type }) => type.kind !== "string");
  return castTo(arg, { kind: others.every(({ type }) => isIntegral(type)) ? "long" : "double" });
}

/** True for everything but literals, which adapt to other arguments. */
function isFirm(arg: Resolved): boolean {
  return arg.kind !== "literal";
}

function meetTwo(common: DataType, arg: Resolved): DataType | undefined {
  if (common.kind === "null") return arg.type;
  if (arg.kind === "literal" && arg.type.kind !== common.kind) {
    const adapted = adaptLiteral(arg, common);
    if (adapted !== undefined) return commonType(common, adapted.type);
  }
  return commonType(common, arg.type);
}

interface Acceptance {
  readonly arg: Resolved;
  readonly parameter: Parameter;
  readonly same: DataType | undefined;
  readonly position: number;
}

function accept(row: FunctionRow, { arg, parameter, same, position }: Acceptance): Resolved {
  // An alternative of the same type comes before those that convert.
  if ((parameter.accepts as readonly string[]).includes(arg.type.kind)) return arg;
  for (const accepts of parameter.accepts) {
    const taken = take(accepts, arg, same);
    if (taken !== undefined) return taken;
  }
  // A literal number adapts to a text. A column must be cast, because that is more likely a mistake.
  if (arg.kind === "literal" && isNumeric(arg.type) && parameter.accepts.includes("string"))
    return castTo(arg, { kind: "string" });
  throw new DatasetError(
    "type-mismatch",
    `argument ${position} of ${row.name} must be ${parameter.accepts.join(" or ")}, got ${typeText(arg.type)}`,
  );
}

function take(accepts: Accepts, arg: Resolved, same: DataType | undefined): Resolved | undefined {
  const { type } = arg;
  const isNull = type.kind === "null";
  switch (accepts) {
    case "any":
    case "lambda":
      return arg;
    case "same":
      return same === undefined ? arg : toSame(arg, same);
    case "sameNumeric":
      return same === undefined || !(isNumeric(same) || same.kind === "null") ? undefined : toSameNumeric(arg, same);
    case "numeric":
      return isNumeric(type) ? arg : isNull ? castTo(arg, { kind: "double" }) : undefined;
    case "integral":
      return isIntegral(type) ? arg : isNull ? castTo(arg, { kind: "int" }) : undefined;
    case "text":
      return type.kind === "string" || type.kind === "binary"
        ? arg
        : isNull
          ? castTo(arg, { kind: "string" })
          : undefined;
    case "moment":
      return type.kind === "date" || type.kind === "timestamp" || type.kind === "timestampNtz"
        ? arg
        : implicitCast(arg, { kind: "timestamp" });
    case "date":
      return isMoment(type) ? castTo(arg, { kind: "date" }) : implicitCast(arg, { kind: "date" });
    case "printed":
      return isNumeric(type) || type.kind === "boolean" || isMoment(type) ? castTo(arg, { kind: "string" }) : undefined;
    case "array":
    case "map":
    case "struct":
    case "decimal":
      return type.kind === accepts ? arg : undefined;
    default:
      return implicitCast(arg, { kind: accepts });
  }
}

function toSame(arg: Resolved, same: DataType): Resolved | undefined {
  const adapted = arg.kind === "literal" ? adaptLiteral(arg, same) : undefined;
  return castTo(adapted ?? arg, same);
}

/** Decimals keep their own precision, from which the type of the result is computed. */
function toSameNumeric(given: Resolved, same: DataType): Resolved {
  const arg = given.type.kind === "string" ? castTo(given, same) : given;
  if (same.kind !== "decimal") return toSame(arg, same) ?? arg;
  return (arg.kind === "literal" ? adaptLiteral(arg, same) : undefined) ?? arg;
}
