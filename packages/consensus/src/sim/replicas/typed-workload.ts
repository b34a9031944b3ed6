import { kinds, type Prng } from "@tutti/stdx";
import { checkOptions } from "../../call-checks.ts";
import { invalidOptions } from "../../consensus-error.ts";
import type { Machine } from "../../driver/machine/machine.ts";
import { encodeCall } from "../../typed/call-format.ts";
import {
  type AnyDefinition,
  type Commands,
  defineMachine,
  type MachineDefinition,
} from "../../typed/define-machine.ts";
import { TypedCompanion } from "../../typed/typed-companion.ts";
import { checksumOf } from "../../typed/typed-machine.ts";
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
  /** Throws if the state is invalid. Called after every command, once the newest version is in force. */
  readonly invariant?: (state: State) => void;
  /**
   * Earlier definitions of the machine, oldest first. The replicas start with the first, and the simulator deploys and
   * rolls back versions among its faults. In the end, all must have switched to the newest.
   */
  readonly earlierVersions?: readonly {
    readonly initial: object;
    readonly commands: object;
    readonly version?: number;
  }[];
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
  checkOptions("createTypedWorkload", options, {
    call: kinds.callback,
    invariant: kinds.callback,
    earlierVersions: true,
  });
  const { call, invariant, earlierVersions = [] } = options;
  const definitions = [...earlierVersions, definition].map((one) => defineMachine(one as AnyDefinition));
  const numbers = definitions.map(({ codeVersion = 1 }) => codeVersion);
  if (numbers.some((version, index) => version <= (numbers[index - 1] ?? 0)))
    throw invalidOptions(`the versions of earlierVersions and of the machine must increase, got ${numbers.join(", ")}`);
  // A command could catch an error, so the check reports it later.
  let violation: string | undefined;
  const versions = definitions.map((one) => {
    const watched = watchDefinition(one, (found) => (violation ??= found));
    return (): Machine => {
      const companion = new TypedCompanion(watched, { stopsOnDifference: true, closeSnapshotMs: 500 });
      // A simulated client makes any call at any replica.
      companion.preparer.checksCommands = true;
      return companion;
    };
  });
  return {
    machine: versions.at(-1) as () => Machine,
    ...(versions.length > 1 && { versions }),
    request: (chance) => {
      const [name, ...args] = call(chance);
      return encodeCall(name, args);
    },
    digest: (companion) => {
      // A wrapper hides the state, but the replicas still compare the outcomes of their calls.
      if (!(companion instanceof TypedCompanion)) return "";
      const { machine } = companion;
      // Before the first call, each version has its own initial state.
      return machine.initialChecksum === null ? `${machine.facts.version} ${checksumOf(machine.encodeState())}` : "";
    },
    invariant: (companion) => {
      const found = violation;
      violation = undefined;
      if (found !== undefined) throw new Error(found);
      const { machine } = companion as TypedCompanion;
      if (invariant !== undefined && machine.facts.version === numbers.at(-1))
        machine.query(invariant as (state: object) => void);
    },
  };
}

/** Returns a definition whose functions report their use of the clock and of random numbers. */
function watchDefinition(definition: AnyDefinition, report: (violation: string) => void): AnyDefinition {
  const { initial, commands: own, codeVersion = 1, migrateState } = definition;
  const watch = (subject: string, run: () => unknown): unknown =>
    watchSources(run, (source) =>
      report(`${subject} calls ${source}, whose result differs between replicas; pass it as an argument`),
    );
  const commands = Object.entries(own).map(([name, command]) => [
    name,
    (state: object, ...args: never[]) => watch(`the command ${name}`, () => command.call(own, state, ...args)),
  ]);
  return {
    initial,
    codeVersion,
    commands: Object.fromEntries(commands) as Commands<object>,
    ...(migrateState && {
      migrateState: (state, from) => watch("migrateState", () => migrateState.call(definition, state, from)),
    }),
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
