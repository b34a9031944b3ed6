/** The SQL of a function may repeat an argument or put it into a lambda. A random value would be drawn again, and a subquery rejected. */
import { isNested } from "../../plan/data-type.ts";
import { volatilityOf } from "../../plan/functions/registry.ts";
import type { Resolved } from "../../plan/resolved-plan.ts";
import { holdsSubquery } from "../../plan/rules/merge-projects.ts";
import { childrenOf } from "../../plan/walk-expression.ts";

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
  return `struct_extract(tutti_once, 'a${index}')`;
}

/** Evaluates each value once, and then the body. The values are keyed by their index for `variableAt`. */
export function withVariables(values: ReadonlyMap<number, string>, body: string): string {
  if (values.size === 0) return body;
  const fields = [...values].map(([index, sql]) => `a${index} := ${sql}`);
  return `list_transform([struct_pack(${fields.join(", ")})], lambda tutti_once: ${body})[1]`;
}
