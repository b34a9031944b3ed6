import { declareReading } from "@tutti/runtime/internal";
import { DatasetError } from "../base/dataset-error.ts";
import { shorten } from "../base/shorten.ts";
import { createTaskRegistry } from "../base/queries/task-registry.ts";

export type Pair = readonly [key: unknown, value: unknown];

export function pairError(value: unknown): DatasetError {
  return new DatasetError("not-a-pair", `a pair operation requires [key, value] elements, got ${shorten(value)}`);
}

const checks = createTaskRegistry<typeof pairError>("tutti.dataset.pairs");

export function registerPairChecks(): void {
  checks.register(pairError);
}

/**
 * Returns the check in a form for the functions of tasks, which must not import this module: a worker may not find its
 * imports.
 */
export function pairChecks(): { readonly asPair: (element: unknown) => Pair } {
  // The driver calls it, too.
  registerPairChecks();
  const { find } = checks;
  return {
    asPair: declareReading((element) => {
      if (Array.isArray(element)) return element as unknown as Pair;
      throw find()(element);
    }),
  };
}
