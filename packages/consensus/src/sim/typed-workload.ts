import { checkOptions, type Prng } from "@tutti/stdx";
import type { Machine } from "../driver/machine.ts";
import { type Commands, defineMachine, type MachineDefinition } from "../typed/define-machine.ts";
import { encodeCall, TypedMachine } from "../typed/typed-machine.ts";
import type { StackWorkload } from "./stack-workload.ts";

/** The name of a command, and then its arguments. */
export type CommandCall<Own> = {
  [Name in keyof Own & string]: Own[Name] extends (state: never, ...args: infer Args) => unknown
    ? readonly [Name, ...Args]
    : never;
}[keyof Own & string];

/** Options of {@link createTypedWorkload}. */
export interface TypedWorkloadOptions<State, Own> {
  /** Returns the next call of a client. Must depend only on `chance`. */
  readonly call: (chance: Prng) => CommandCall<Own>;
  /** Throws if the state is invalid. Called after every command. */
  readonly invariant?: (state: State) => void;
}

/**
 * Returns the workload with which `simulateStack` tests a typed machine. A command that reads the clock or a random
 * number is a violation, even if all replicas get the same value.
 *
 * ```ts
 * import { defineMachine } from "@tutti/consensus";
 * import { createTypedWorkload, simulateStack } from "@tutti/consensus/sim";
 *
 * const machine = defineMachine({ initial: { at: 0 }, commands: { touch: (state) => (state.at = Date.now()) } });
 * const workload = createTypedWorkload(machine, { call: () => ["touch"] });
 * const { violation } = await simulateStack({ seed: 1, workload });
 * console.log(violation?.startsWith("the command touch calls Date.now")); // => true
 * ```
 */
export function createTypedWorkload<State extends object, Own extends Commands<State>>(
  definition: MachineDefinition<State, Own>,
  options: TypedWorkloadOptions<State, Own>,
): StackWorkload<Machine> {
  checkOptions("createTypedWorkload", options, { call: true, invariant: true });
  const { initial, commands: own } = defineMachine(definition);
  const { call, invariant } = options;
  // A command could catch an error, so the check reports it later.
  let violation: string | undefined;
  const watched = Object.entries(own).map(([name, command]) => {
    const report = (source: string): void => {
      violation ??= `the command ${name} calls ${source}, whose result differs between replicas; pass it as an argument`;
    };
    return [name, (state: State, ...args: never[]) => watchSources(() => command.call(own, state, ...args), report)];
  });
  const commands = Object.fromEntries(watched) as Commands<State>;
  return {
    machine: () => new TypedMachine({ initial, commands }),
    request: (chance) => {
      const [name, ...args] = call(chance);
      return encodeCall(name, args);
    },
    invariant: (machine) => {
      const found = violation;
      violation = undefined;
      if (found !== undefined) throw new Error(found);
      if (invariant !== undefined) (machine as TypedMachine<State>).query(invariant);
    },
  };
}

/** Methods of global objects. The comparison of the replicas finds other sources, once their results differ. */
const sources = {
  Date: ["now"],
  Math: ["random"],
  performance: ["now"],
  process: ["hrtime", "uptime"],
  crypto: ["getRandomValues", "randomUUID"],
} as const;

function watchSources(run: () => unknown, report: (source: string) => void): unknown {
  const restores: (() => void)[] = [];
  const watch = (owner: object, key: string, name: string): void => {
    const before = Object.getOwnPropertyDescriptor(owner, key);
    const value = new Proxy(Reflect.get(owner, key) as () => unknown, {
      apply: (target, receiver, args) => (report(name), Reflect.apply(target, receiver, args)),
      construct: (target, args) => (
        args.length === 0 && report(`new ${name}()`),
        Reflect.construct(target, args) as object
      ),
    });
    Object.defineProperty(owner, key, { value, writable: true, configurable: true });
    restores.push(() => (before ? Object.defineProperty(owner, key, before) : Reflect.deleteProperty(owner, key)));
  };
  for (const [owner, keys] of Object.entries(sources))
    for (const key of keys) watch(Reflect.get(globalThis, owner) as object, key, `${owner}.${key}`);
  watch(globalThis, "Date", "Date");
  try {
    return run();
  } finally {
    for (const restore of restores) restore();
  }
}
