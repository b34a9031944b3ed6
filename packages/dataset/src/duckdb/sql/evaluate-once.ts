/**
 * The SQL of a function may repeat an argument or put it into a lambda. A random value would be drawn again, a subquery rejected,
 * and the cost of nested calls would multiply.
 */
import { isNested } from "../../plan/data-type.ts";
import { volatilityOf } from "../../plan/functions/registry.ts";
import { withValues } from "../../plan/functions/with-values.ts";
import type { Resolved } from "../../plan/resolved-plan.ts";
import { holdsSubquery } from "../../plan/rules/merge-projects.ts";
import { holdsAggregate, holdsWindow } from "../../plan/sql/resolved-expressions.ts";
import { childrenOf, someExpression } from "../../plan/walk-expression.ts";

/** These functions use each argument once, and may skip it. */
const lazy: ReadonlySet<string> = new Set(["and", "or", "coalesce", "nvl2"]);

/** These functions use each argument once, unless it is a decimal or nested. */
const operators: ReadonlySet<string> = new Set("add subtract multiply eq ne lt le gt ge".split(" "));

/** Cached, because each enclosing call asks again. */
const drawing = new WeakMap<Resolved, boolean>();

/** True if an expression can have another value each time that the engine evaluates it for a row. */
export function drawsAgain(expression: Resolved): boolean {
  if (expression.kind === "column" || expression.kind === "literal") return false;
  const draws =
    drawing.get(expression) ?? (volatilityOf(expression) === "random" || childrenOf(expression).some(drawsAgain));
  drawing.set(expression, draws);
  return draws;
}

/** True if the value of an argument must be computed before the SQL of a scalar function uses it. */
export function needsVariable(arg: Resolved, { name, args, type }: Extract<Resolved, { kind: "call" }>): boolean {
  if (arg.kind === "lambda" || lazy.has(name) || (name === "nanvl" && arg === args[1])) return false;
  const hasParts = isNested(type) || args.some((one) => isNested(one.type));
  if (operators.has(name) && !hasParts && type.kind !== "decimal") return false;
  return drawsAgain(arg) || ((hasParts || args.some(drawsAgain)) && holdsSubquery(arg));
}

/** Returns the SQL that stands for a value in the body of `withVariables`. */
export function variableAt(index: number): string {
  return `tutti_once${index}`;
}

/** Evaluates each value once, and then the body. The values are keyed by their index for `variableAt`. */
export function withVariables(values: ReadonlyMap<number, string>, body: string): string {
  return withValues(Object.fromEntries(Array.from(values, ([index, sql]) => [variableAt(index), sql])), body);
}

/** True if computing a value again costs more than a variable. The engine itself shares nothing below a CASE. */
function isCostly(value: Resolved): boolean {
  const has = (test: (one: Resolved) => boolean): boolean => someExpression(value, test);
  const isCheap = (one: Resolved): boolean =>
    one.kind === "call"
      ? operators.has(one.name) || one.name === "get_field"
      : one.kind !== "cast" ||
        ![one, one.input].some(({ type }) => type.kind === "string" || type.kind === "timestamp");
  const isOfRow = has(({ kind }) => kind === "column" || kind === "lambdaVariable");
  return (
    isOfRow && has((one) => !isCheap(one)) && !holdsAggregate(value) && !holdsWindow(value) && !holdsSubquery(value)
  );
}

/**
 * Returns the position of a costly argument that may be computed first. -1: there is none. The others must be constants, because their
 * values could make a function skip the argument, and so its error.
 */
export function costlyArgument(name: string, args: readonly Resolved[]): number {
  const isConstant = (arg: Resolved): boolean =>
    arg.kind === "cast" ? isConstant(arg.input) : arg.kind === "literal" && arg.value !== null;
  const [only, other] = args.filter((arg) => !isConstant(arg));
  if (only === undefined || other !== undefined || only.kind === "lambda" || lazy.has(name) || name === "nanvl")
    return -1;
  return isCostly(only) ? args.indexOf(only) : -1;
}

/** Applies a template to a value. The value is computed once, also if the template or a macro in it repeats it. */
export function applyOnce(template: (sql: string) => string, value: string): string {
  const body = template(variableAt(0));
  const mayRepeat = body.split(variableAt(0)).length > 2 || /\b(?:tutti_(?!js_)\w+|nullif)\(/.test(body);
  return mayRepeat ? withVariables(new Map([[0, value]]), body) : template(value);
}
