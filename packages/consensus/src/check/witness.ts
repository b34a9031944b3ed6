import type { FinishedOperation, Model } from "./history.ts";

/** A call with its position in the replicated log. */
export interface PositionedOperation<Input, Output> extends FinishedOperation<Input, Output> {
  /** Position of the call in the log. */
  readonly position: bigint;
}

/** Result of {@link replayWitness}. */
export type Witness<Input, Output> =
  | { readonly kind: "ok" }
  | {
      readonly kind: "violation";
      readonly reason: string;
      readonly operation: PositionedOperation<Input, Output>;
    };

/**
 * Replays a history in the order of its positions. Every output must be the one of the model, and a call that returned
 * before another one started must have the smaller position.
 *
 * Takes n log n steps, so millions of calls are possible. It checks only if this order is a linearization, which a
 * replicated log claims.
 *
 * ```ts
 * import { counterModel, replayWitness } from "@tutti/consensus/check";
 *
 * const verdict = replayWitness(counterModel(), [
 *   { process: 1, position: 1n, input: { kind: "add", amount: 2 }, output: 2, calledAt: 0, returnedAt: 1 },
 *   { process: 1, position: 2n, input: { kind: "add", amount: 2 }, output: 3, calledAt: 2, returnedAt: 3 },
 * ]);
 * console.log(verdict.kind); // => violation
 * ```
 */
export function replayWitness<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly PositionedOperation<Input, Output>[],
): Witness<Input, Output> {
  const ordered = history.toSorted((left, right) => compare(left.position, right.position));
  const states = new Map<string, State>();
  let latestCall = -Infinity;
  let previous: bigint | undefined;
  for (const operation of ordered) {
    const { position, input, output, calledAt, returnedAt } = operation;
    const fail = (reason: string): Witness<Input, Output> => ({ kind: "violation", reason, operation });
    if (position === previous) return fail(`position ${position} is taken twice`);
    previous = position;
    // Each earlier call in this order must have started before this one returned.
    if (returnedAt < latestCall)
      return fail(`it returned at ${returnedAt}, before a call at ${latestCall} that is ordered before it`);
    latestCall = Math.max(latestCall, calledAt);
    const part = model.partition?.(input) ?? "";
    const state = states.get(part) ?? model.initial;
    const stepped = model.step(state, input, output);
    if (stepped === undefined) return fail(`its output is impossible in state ${model.identify(state)}`);
    states.set(part, stepped.next);
  }
  return { kind: "ok" };
}

function compare(left: bigint, right: bigint): number {
  return left < right ? -1 : left > right ? 1 : 0;
}
