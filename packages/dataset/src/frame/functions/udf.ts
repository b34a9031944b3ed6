import { randomUuid } from "@tutti/stdx/files";
import { checkArguments } from "../../base/call-checks.ts";
import { checkFunction } from "../../base/check-argument.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import type { ColumnBatch } from "../../plan/types/column-batch.ts";
import type { Expression } from "../../plan/nodes/expression.ts";
import type { JsSignature } from "../../plan/functions/user-functions.ts";
import { createColumn } from "../columns/column-handle.ts";
import type { Plain, Valued, InputValue } from "../columns/column-types.ts";
import type { Column } from "../columns/column.ts";
import type { Type } from "../columns/schema.ts";
import { registerJsFunction, type JsFunction } from "../session/js-functions.ts";
import type { Like } from "./signature.ts";
import { userArguments } from "./string-arguments.ts";

export type AnyType = Type<unknown>;
export type Values<P extends readonly AnyType[]> = {
  readonly [I in keyof P]: P[I] extends Type<infer V> ? Plain<NonNullable<V>> : never;
};
export type Args<P extends readonly AnyType[]> = {
  readonly [I in keyof P]: P[I] extends Type<infer V> ? Valued<NonNullable<V> | null> | Like<V> : never;
};

/**
 * Creates a function of columns from a JavaScript function. It gets plain values and never NULL: if an argument is
 * NULL, so is the result. The engine may call it once for many equal values, so it must not have side effects. An error
 * in the function ends the query (`task-failed`). It processes about a million texts a second.
 *
 * ```ts
 * import { createContext, t, udf } from "@tutti/dataset";
 *
 * const slug = udf([t.string], t.string, (text) => text.toLowerCase().replaceAll(" ", "-"));
 * const tutti = createContext();
 * const titles = tutti.createDataFrame([{ title: "On Time" }]);
 * console.log(await titles.select((c) => slug(c.title).as("slug")).collect()); // => [ { slug: 'on-time' } ]
 * await tutti.close();
 * ```
 * @spark udf
 */
export function udf<const P extends readonly AnyType[], R>(
  params: P,
  result: Type<R>,
  fn: (...values: Values<P>) => Plain<R> | NoInfer<InputValue<R>> | null,
): (...args: Args<P>) => Column<R | null> {
  checkArguments("udf", arguments, 3);
  if (!Array.isArray(params) && typeof fn !== "function") {
    const usage = "the argument types, the result type and the function, as in udf([t.string], t.int, fn)";
    throw new DatasetError("invalid-argument", `udf: the arguments must be ${usage}, got ${shorten(params)} first`);
  }
  checkFunction("udf", fn);
  const wrong = [...params, result].find((type) => typeof type?.dataType?.kind !== "string");
  if (wrong !== undefined)
    throw new DatasetError("invalid-argument", `udf: expected a type such as t.string, got ${shorten(wrong)}`);
  const name = fn.name === "" ? "udf" : fn.name;
  return callerOf<R>({ name, params: params.map((type) => type.dataType), result: result.dataType }, fn);
}

// Creates a function of columns from a function of this package that computes a batch of rows at once. It also gets
// NULL. A doc comment would put it into the list of public functions.
export function batchUdf(
  signature: Pick<JsSignature, "name" | "params" | "result">,
  fn: (batch: ColumnBatch) => readonly unknown[],
): (...args: readonly Column<unknown>[]) => Column<unknown> {
  return callerOf({ ...signature, takesBatches: true }, fn);
}

function callerOf<R>(
  described: Omit<JsSignature, "id">,
  fn: unknown,
): (...args: readonly unknown[]) => Column<R | null> {
  const signature = { id: `tutti_udf_${randomUuid().replaceAll("-", "")}`, ...described };
  const made: JsFunction = { signature, fn: fn as (...args: unknown[]) => unknown };
  registerJsFunction(made);
  const named: Expression = Object.freeze({ kind: "literal", value: JSON.stringify(signature) });
  held.set(named, made);
  return (...args) =>
    createColumn<R | null>({ kind: "call", name: "js_call", args: [named, ...userArguments(signature.params, args)] });
}

/** The literal in the plan keeps the function alive. */
const held = new WeakMap<Expression, JsFunction>();
