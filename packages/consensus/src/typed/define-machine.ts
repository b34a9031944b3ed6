import { checkOptions, messageOf, showValue } from "@tutti/stdx";
import { ConsensusError } from "../consensus-error.ts";
import { flatten } from "./value-tokens.ts";

/** Functions by name. Each gets the state and the caller's arguments, may change the state, and returns a result. */
export type Commands<State> = Readonly<Record<string, (state: State, ...args: never[]) => unknown>>;

/**
 * A typed machine: a state and the commands that change it.
 *
 * States, arguments and results consist of primitives other than symbols, plain objects, arrays, `Map`, `Set`, `Date`
 * and `Uint8Array`.
 */
export interface MachineDefinition<State extends object, Own extends Commands<State>> {
  /** The state before the first command. It must stay the same for the life of the ensemble. Each replica gets a copy. */
  readonly initial: State;
  /**
   * Commands are synchronous, and depend only on the state and their arguments: no clock, no randomness, no I/O. One
   * that throws changes nothing.
   */
  readonly commands: Own;
}

/**
 * Defines a typed machine for {@link openTypedReplica}. Throws `invalid-options` if it cannot be replicated.
 *
 * ```ts
 * import { defineMachine } from "@tutti/consensus";
 *
 * const counter = defineMachine({
 *   initial: { sum: 0 },
 *   commands: { add: (state, amount: number) => (state.sum += amount) },
 * });
 * console.log(Object.keys(counter.commands)); // => [ 'add' ]
 * ```
 */
export function defineMachine<State extends object, Own extends Commands<State>>(
  definition: MachineDefinition<State, Own>,
): MachineDefinition<State, Own> {
  checkOptions("defineMachine", definition, { initial: true, commands: true });
  const { initial, commands } = definition ?? {};
  if (typeof initial !== "object" || initial === null)
    throw invalid(`initial must be an object that commands can change, got ${showValue(initial)}`);
  if (typeof commands !== "object" || commands === null)
    throw invalid(`commands must be an object of functions, got ${showValue(commands)}`);
  for (const [name, command] of Object.entries(commands)) {
    if (typeof command !== "function" || command.constructor.name !== "Function")
      throw invalid(`the command ${name} must be a synchronous function, got ${showValue(command)}`);
  }
  try {
    flatten(initial);
  } catch (thrown) {
    throw invalid(`initial: ${messageOf(thrown)}`);
  }
  return definition;
}

function invalid(message: string): ConsensusError {
  return new ConsensusError("invalid-options", message);
}
