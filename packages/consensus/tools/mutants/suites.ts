import { simulate, simulateDecree, type SimProtocol, type SimulationOptions } from "../../src/sim/index.ts";

/** A kind of run that a seed determines. Returns its first violation, if any. */
type Suite = (seed: number) => { readonly violation: string | undefined };

/** A repaired ensemble is in step within a second, so this limit also finds mutants that only delay it. */
const healMs = 1500;

const protocols: readonly SimProtocol[] = ["zab", "paxos", "slot-paxos"];

/** Runs that have found real mistakes. */
const found: readonly SimulationOptions[] = [
  { seed: 2608, protocol: "paxos", submits: false },
  { seed: 2699, protocol: "paxos", submits: false },
  ...[172, 305, 272, 29, 1907, 20_435].map((seed) => ({ seed, protocol: "slot-paxos" }) as const),
];

function decree(seed: number): ReturnType<Suite> {
  const { size } = simulateDecree(seed, undefined);
  return { violation: size > 1 ? `${size} values are chosen` : undefined };
}

/** The suites by name, in the order in which they run. */
export const suites: ReadonlyMap<string, Suite> = new Map<string, Suite>([
  ["decree", decree],
  ...protocols.flatMap((protocol): [string, Suite][] => [
    [protocol, (seed) => simulate({ seed, protocol, healMs })],
    [`${protocol}, members change`, (seed) => simulate({ seed, protocol, reconfigures: true, healMs })],
  ]),
  ["runs that found something", (seed) => simulate(found[(seed - 1) % found.length] ?? { seed })],
  ["zab, short epochs", (seed) => simulate({ seed, zab: { counterLimit: 16 }, healMs })],
]);
