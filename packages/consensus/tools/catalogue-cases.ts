import type * as Simulator from "../src/sim/index.ts";
import * as clean from "../src/sim/index.ts";
import { slotPlants } from "./slot-plants.ts";
import { simulatorWith, type TextPlant } from "./text-plants.ts";
import { zabPlants } from "./zab-plants.ts";

/** The result of one run with a planted mistake. */
export interface Attempt {
  readonly violation: string | undefined;
  readonly scenario: Simulator.Scenario;
}

/** A planted mistake with one protocol at one level of the simulator. */
export interface CatalogueCase {
  readonly name: string;
  readonly level: "A" | "B";
  readonly protocol: Simulator.SimProtocol;
  readonly source: string;
  /** Seeds are tried at least up to this number, for mistakes that few seeds show. */
  readonly seedsMin: number;
  run(seed: number, isPlanted: boolean): Promise<Attempt>;
  replay(scenario: Simulator.Scenario, isPlanted: boolean): Promise<string | undefined>;
}

type Shared = Pick<CatalogueCase, "name" | "level" | "protocol" | "source" | "seedsMin">;
type Settings = Pick<Simulator.SimulationOptions, "zab" | "reconfigures"> &
  Pick<Simulator.StackOptions<never>, "wire" | "durationMs">;

/** A `fault` is an option of the simulator. A `text` needs a copy of the simulator with the changed source text. */
function caseOf(
  shared: Shared,
  settings: Settings,
  planted: { readonly fault: Simulator.PlantedFault } | { readonly text: TextPlant },
): CatalogueCase {
  const { level, protocol } = shared;
  const simulatorOf = async (isPlanted: boolean): Promise<typeof Simulator> =>
    isPlanted && "text" in planted ? simulatorWith(planted.text) : clean;
  const plantOf = (isPlanted: boolean) => (isPlanted && "fault" in planted ? { plant: planted.fault } : {});
  return {
    ...shared,
    run: async (seed, isPlanted) => {
      const { simulate, simulateStack } = await simulatorOf(isPlanted);
      const options = { seed, protocol, ...settings, ...plantOf(isPlanted) };
      return level === "A" ? simulate(options) : simulateStack(options);
    },
    replay: async (scenario, isPlanted) => {
      const { replayScenario } = await simulatorOf(isPlanted);
      const { plant, ...rest } = scenario;
      const isNamed = isPlanted && plant !== undefined;
      // The scenario itself holds these two settings.
      const { durationMs: _durationMs, reconfigures: _reconfigures, ...options } = settings;
      return (await replayScenario(isNamed ? { ...rest, plant } : rest, options)).violation;
    },
  };
}

/** Returns all mistakes except those of the single-decree protocol, which has its own simulator. */
export function catalogueCases(): readonly CatalogueCase[] {
  const both = ["zab", "paxos"] as const;
  const coreCases = clean.plantedFaults.flatMap((fault) =>
    (fault.protocols ?? both).map((protocol) => {
      const { name, source, reconfigures = false } = fault;
      // The rarest of them, sync-without-quorum in Paxos, is first found by seed 482.
      return caseOf({ name, level: "A", protocol, source, seedsMin: 500 }, { reconfigures }, { fault });
    }),
  );
  // Mistakes of the core are tested at level A only. `npm run sim -- --level B --plant NAME` tests them at level B.
  const stackCases = clean.stackFaults
    .filter((fault) => !clean.plantedFaults.includes(fault))
    .flatMap((fault) =>
      both.map((protocol) => {
        const { name, source } = fault;
        return caseOf({ name, level: "B", protocol, source, seedsMin: 0 }, { durationMs: 2000 }, { fault });
      }),
    );
  const zabCases = zabPlants.map((text) => {
    const { name, level, source, options } = text;
    const settings = { ...options, ...(level === "B" ? { durationMs: 2000 } : {}) };
    return caseOf({ name, level, protocol: "zab", source, seedsMin: 0 }, settings, { text });
  });
  const slotCases = slotPlants.map((text) => {
    const { name, source, foundBy, reconfigures = false } = text;
    return caseOf({ name, level: "A", protocol: "slot-paxos", source, seedsMin: foundBy }, { reconfigures }, { text });
  });
  return [...coreCases, ...stackCases, ...zabCases, ...slotCases];
}
