import { checkOptions } from "../call-checks.ts";
import { isFinished, type Model, type Operation } from "./history.ts";
import { Search } from "./search.ts";

/** Options of {@link checkLinearizability}. */
export interface LinearizabilityOptions {
  /**
   * Maximum steps of the search over all partitions. The result is then `unknown`. Default 5 000 000, which takes some
   * seconds.
   */
  readonly stepsMax?: number;
}

/** Result of {@link checkLinearizability}. */
export type Linearizability<Input, Output> =
  | { readonly kind: "ok"; readonly steps: number }
  | {
      readonly kind: "violation";
      readonly steps: number;
      /** The part of the object whose calls have no valid order, and those calls. */
      readonly partition: string;
      readonly operations: readonly Operation<Input, Output>[];
      /** Indices into `operations`: the longest order that the model allows. */
      readonly longest: readonly number[];
    }
  /** The search reached `stepsMax`. Use shorter histories or finer partitions. */
  | { readonly kind: "unknown"; readonly steps: number; readonly undecided: readonly string[] };

const sliceSteps = 10_000;

/**
 * Checks if the calls could have taken effect one after another, each between its start and its return (Herlihy and
 * Wing, 1990).
 *
 * Partitions are searched separately: in turns, and the smallest first. So a short contradiction in one partition need
 * not wait for a difficult one.
 *
 * ```ts
 * import { checkLinearizability, registerModel } from "@tutti/consensus/check";
 *
 * const verdict = checkLinearizability(registerModel<number>(0), [
 *   { process: 1, input: { kind: "write", value: 1 }, output: null, calledAt: 0, returnedAt: 1 },
 *   { process: 2, input: { kind: "read" }, output: 0, calledAt: 2, returnedAt: 3 },
 * ]);
 * console.log(verdict.kind); // => violation
 * ```
 *
 * @throws RangeError if an operation returns before it is called, or a time is not a number.
 */
export function checkLinearizability<State, Input, Output>(
  model: Model<State, Input, Output>,
  // The model defines the types of calls. Literals in a history must not widen them.
  history: readonly Operation<NoInfer<Input>, NoInfer<Output>>[],
  { stepsMax }?: LinearizabilityOptions,
): Linearizability<Input, Output>;
export function checkLinearizability<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  options: LinearizabilityOptions = {},
): Linearizability<Input, Output> {
  options ??= {};
  checkOptions("checkLinearizability", options, { stepsMax: true });
  const { stepsMax = 5_000_000 } = options;
  const searches = partitionsOf(model, history).map(([name, operations]) => ({
    name,
    search: new Search(model, operations),
  }));
  searches.sort((left, right) => left.search.operations.length - right.search.operations.length);
  let running = searches;
  let steps = 0;
  while (running.length > 0) {
    for (const { name, search } of running) {
      const before = search.steps;
      search.run(Math.min(sliceSteps, stepsMax - steps));
      steps += search.steps - before;
      if (search.state !== "impossible") continue;
      const { operations, longest } = search;
      return { kind: "violation", steps, partition: name, operations, longest };
    }
    running = running.filter(({ search }) => search.state === "running");
    if (steps >= stepsMax && running.length > 0) {
      return { kind: "unknown", steps, undecided: running.map(({ name }) => name) };
    }
  }
  return { kind: "ok", steps };
}

function partitionsOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
): readonly (readonly [string, readonly Operation<Input, Output>[]])[] {
  const parts = new Map<string, Operation<Input, Output>[]>();
  for (const operation of history) {
    refuseImpossibleTimes(operation);
    const name = model.partition?.(operation.input) ?? "";
    const part = parts.get(name);
    if (part === undefined) parts.set(name, [operation]);
    else part.push(operation);
  }
  return [...parts];
}

function refuseImpossibleTimes<Input, Output>(operation: Operation<Input, Output>): void {
  const { process, calledAt } = operation;
  const returnedAt = isFinished(operation) ? operation.returnedAt : calledAt;
  if (returnedAt >= calledAt) return;
  throw new RangeError(
    `returnedAt must not be before calledAt, got ${returnedAt} and ${calledAt} for an operation of process ${process}`,
  );
}
