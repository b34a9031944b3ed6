import { DatasetError } from "../../../base/dataset-error.ts";
import { callWith } from "../../analyze/resolve-call.ts";
import { withNullsOfValues } from "../../coercion.ts";
import {
  arrayOf,
  booleanType,
  intType,
  isIntegral,
  longType,
  stringType,
  type DataType,
  type Schema,
} from "../../data-type.ts";
import { isRandomCall } from "../../physical/other-rows.ts";
import type { Resolved } from "../../resolved-plan.ts";
import { someExpression } from "../../walk-expression.ts";

/** Replaces a call in Spark SQL by other functions. undefined: the call needs no replacement for these arguments. */
export type Rewrite = (args: readonly Resolved[], name: string) => Resolved | undefined;

export type Rewrites = Readonly<Record<string, Rewrite>>;

/** An argument of {@link call}. Plain values become literals: a number is an int, and a bigint is a long. */
export type Operand = Resolved | string | number | bigint | boolean;

export function operand(value: Operand): Resolved {
  if (typeof value === "object") return value;
  if (typeof value === "bigint")
    return { kind: "literal", value: { tag: "bigint", text: String(value) }, type: longType, nullable: false };
  const type = typeof value === "string" ? stringType : typeof value === "number" ? intType : booleanType;
  return { kind: "literal", value, type, nullable: false };
}

/** Calls a function of the catalogue, without Spark's implicit casts. */
export function call(name: string, ...args: readonly Operand[]): Resolved {
  return callWith(name, args.map(operand));
}

export function nullOf(type: DataType): Resolved {
  return { kind: "literal", value: null, type, nullable: true };
}

/** `CASE WHEN condition THEN value ELSE otherwise END`. Both values must have one type. */
export function when(condition: Resolved, value: Operand, otherwise?: Operand): Resolved {
  const [first, last] = [operand(value), otherwise === undefined ? undefined : operand(otherwise)];
  return {
    kind: "case",
    branches: [{ when: condition, value: first }],
    ...(last && { otherwise: last }),
    type: withNullsOfValues(first.type, [last ?? first]),
    nullable: first.nullable || (last?.nullable ?? true),
  };
}

/** Joins conditions with `and` or `or`, as a balanced tree. There must be at least one. */
export function joinConditions(name: "and" | "or", conditions: readonly Resolved[]): Resolved {
  if (conditions.length === 1) return conditions[0] as Resolved;
  const half = Math.ceil(conditions.length / 2);
  return call(name, joinConditions(name, conditions.slice(0, half)), joinConditions(name, conditions.slice(half)));
}

export function structOf(fields: readonly (readonly [name: string, value: Resolved])[]): Resolved {
  return call("named_struct", ...fields.flat());
}

export function fieldsOf(type: DataType): Schema {
  return type.kind === "struct" ? type.fields : [];
}

/** Applies a function to each element of an array. `variable` must differ from the variables of enclosing lambdas. */
export function mapElements(array: Resolved, variable: string, map: (element: Resolved) => Resolved): Resolved {
  if (array.type.kind !== "array") return array;
  const body = map({
    kind: "lambdaVariable",
    name: variable,
    type: array.type.element,
    nullable: array.type.containsNull,
  });
  const lambda: Resolved = { kind: "lambda", parameters: [variable], body, type: body.type, nullable: body.nullable };
  const type = arrayOf(body.type, body.nullable);
  return { kind: "call", name: "transform", args: [array, lambda], isDistinct: false, type, nullable: array.nullable };
}

export function isRandom(expression: Resolved): boolean {
  return someExpression(expression, isRandomCall);
}

/** Returns the value of a string literal. Throws `invalid-argument` for other expressions. */
export function constantText(what: string, value: Resolved | undefined): string {
  if (value?.kind === "literal" && typeof value.value === "string") return value.value;
  throw new DatasetError("invalid-argument", `${what} must be a string literal`);
}

/** Returns the value of an integer expression of literals. Throws `invalid-argument` for other expressions. */
export function constantInteger(what: string, value: Resolved | undefined): bigint {
  const found = value && integerOf(value);
  if (found !== undefined) return found;
  throw new DatasetError("invalid-argument", `${what} must be a constant integer`);
}

function integerOf(expression: Resolved): bigint | undefined {
  if (expression.kind === "literal") {
    const { value } = expression;
    if (typeof value === "number") return Number.isSafeInteger(value) ? BigInt(value) : undefined;
    return typeof value === "object" && value?.tag === "bigint" ? BigInt(value.text) : undefined;
  }
  if (!isIntegral(expression.type)) return undefined;
  if (expression.kind === "cast") return integerOf(expression.input);
  if (expression.kind !== "call") return undefined;
  const [a, b] = expression.args.map(integerOf);
  if (expression.name === "negative") return a === undefined ? undefined : -a;
  if (a === undefined || b === undefined) return undefined;
  return { add: a + b, subtract: a - b, multiply: a * b }[expression.name];
}

/** Throws `invalid-argument` unless a function has from `least` to `most` arguments. */
export function checkArity(name: string, args: readonly unknown[], [least, most]: readonly [number, number]): void {
  if (args.length >= least && args.length <= most) return;
  const wanted = least === most ? least : most === Infinity ? `at least ${least}` : `${least} to ${most}`;
  throw new DatasetError(
    "invalid-argument",
    `wrong number of arguments for ${name}: expected ${wanted}, got ${args.length}`,
  );
}

/** Declares a rewrite with a fixed number of arguments. */
export function withArity(count: number, rewrite: (...args: Resolved[]) => Resolved | undefined): Rewrite {
  return (args, name) => {
    checkArity(name, args, [count, count]);
    return rewrite(...args);
  };
}
