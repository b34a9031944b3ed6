import { checkArguments } from "../../../call-checks.ts";
import { RuntimeError } from "../../../runtime-error.ts";
import type { AnyFunction } from "../../../core/job.ts";

/** Values for the free variables of a function, by name. */
export type Bindings = Readonly<Record<string, unknown>>;

// Weak, so that functions that the program dropped are forgotten. Keyed by identity, so that two copies cannot
// disagree.
const bindingsOfFunctions = new WeakMap<AnyFunction, Bindings>();

/**
 * States the captured variables of a function, so that it can travel without an inspector, for example in Bun or Deno.
 * The stated values are sent instead of the live ones. A call in this thread still sees the function's own variables.
 *
 * ```ts
 * import { createExecutor, withBindings } from "@tutti/runtime";
 *
 * const triple = withBindings((x: number) => x * factor, { factor: 3 });
 * declare const factor: number;
 * const executor = createExecutor({ threads: 1 });
 * console.log(await executor.submit(triple, 2)); // => 6
 * await executor.close();
 * ```
 */
export function withBindings<F extends AnyFunction>(fn: F, bindings: Bindings): F {
  checkArguments("withBindings", arguments, 2);
  if (typeof fn !== "function") {
    throw new RuntimeError("invalid-argument", `withBindings: fn must be a function, got ${typeof fn}`);
  }
  bindingsOfFunctions.set(fn, { ...bindings });
  return fn;
}

/** Returns the bindings that `withBindings` stated for a function. */
export function bindingsOf(fn: AnyFunction): Bindings | undefined {
  return bindingsOfFunctions.get(fn);
}
