import { callWith } from "../../analyze/resolve-call.ts";
import { implicitCast } from "../../coercion.ts";
import { arrayOf, isIntegral, isNumeric, mapOf, nullType, stringType, type DataType } from "../../data-type.ts";
import { functionOf } from "../../functions/catalogue.ts";
import type { Accepts } from "../../functions/function-row.ts";
import type { Resolved } from "../../resolved-plan.ts";
import { sqlCast, widerTypeOf } from "./sql-cast.ts";

/** Calls a function of the catalogue, and casts its arguments as Spark's ANSI mode does without being asked. */
export function callWithCasts(name: string, args: readonly Resolved[]): Resolved {
  const params = functionOf(name)?.params ?? [];
  const last = params.at(-1);
  const acceptsAt = (index: number): readonly Accepts[] =>
    (params[index] ?? (last?.count === "rest" ? last : undefined))?.accepts ?? ["any"];
  const alike = args.filter((_, index) => acceptsAt(index).includes("same"));
  const same = widerTypeOf(`the arguments of ${name}`, alike);
  const cast = args.map((arg, index) => {
    const type = acceptsAt(index).includes("same") ? same : targetOf(arg, acceptsAt(index), name);
    return type === undefined ? arg : sqlCast(arg, type);
  });
  return callWith(name, cast);
}

const timeFields: ReadonlySet<string> = new Set(["hour", "minute", "second", "date_format", "date_part", "datepart"]);
const moments: readonly string[] = ["date", "timestamp", "timestampNtz"];

/** Returns the type that an argument must be cast to. undefined: it needs no cast, or no implicit cast helps. */
function targetOf(arg: Resolved, accepts: readonly Accepts[], name: string): DataType | undefined {
  const { type } = arg;
  if (accepts.some((one) => isAccepted(type, one))) return undefined;
  const kinds = accepts.map((one) => {
    if (one === "moment") return timeFields.has(name) ? "timestamp" : "date";
    return one === "numeric" ? "double" : one === "integral" ? "int" : one === "text" ? "string" : one;
  });
  const simple = kinds.flatMap((kind) => (isSimple(kind) ? [{ kind } as DataType] : []));
  if (type.kind === "null") {
    if (simple.length > 0 || !(kinds.includes("array") || kinds.includes("map"))) return undefined;
    return kinds.includes("array") ? arrayOf(nullType) : mapOf(stringType, nullType);
  }
  if (type.kind === "string") return simple.find(({ kind }) => kind !== "interval");
  if (["binary", "array", "map", "struct"].includes(type.kind)) return undefined;
  const isRelated = (other: DataType): boolean =>
    isNumeric(type)
      ? isNumeric(other) && !accepts.includes("integral")
      : moments.includes(type.kind) && moments.includes(other.kind);
  const related = simple.filter(isRelated);
  const lossless = related.find((other) => implicitCast(arg, other) !== undefined);
  return lossless ?? related.at(-1) ?? simple.find(({ kind }) => kind === "string");
}

function isSimple(kind: string): boolean {
  return [
    "boolean",
    "byte",
    "short",
    "int",
    "long",
    "float",
    "double",
    "string",
    "binary",
    "interval",
    ...moments,
  ].includes(kind);
}

function isAccepted(type: DataType, accepts: Accepts): boolean {
  switch (accepts) {
    case "any":
    case "lambda":
    case "sameNumeric":
      return true;
    case "numeric":
      return isNumeric(type);
    case "integral":
      return isIntegral(type);
    case "moment":
      return moments.includes(type.kind);
    case "text":
      return type.kind === "string" || type.kind === "binary";
    default:
      return type.kind === accepts;
  }
}
