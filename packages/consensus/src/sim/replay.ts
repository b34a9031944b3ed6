import { kinds, type OptionNames } from "@tutti/stdx";
import { checkOptions } from "../call-checks.ts";
import { plantedFaults } from "./faults/faults.ts";
import { shrink, type Scenario, type ShrinkOptions } from "./faults/shrink.ts";
import type { Machine } from "../driver/machine/machine.ts";
import { runSimulation, type SimulationOptions } from "./cores/simulate.ts";
import { slowPlants, stackFaults } from "./replicas/stack-plants.ts";
import { runStackSimulation, type StackOptions } from "./replicas/simulate-stack.ts";

const replayNames: OptionNames<ReplayOptions> = { trace: kinds.flag, zab: true, wire: true };
const shrinkNames: OptionNames<ShrinkOptions> = { run: kinds.callback, runsMax: true };

/** Result of {@link replayScenario}. */
export interface Replay {
  /** The violation. undefined: there is none. */
  readonly violation: string | undefined;
  /** Hash of all traced events. */
  readonly traceHash: number;
  /** The last lines of the trace if it was asked for. */
  readonly trace: readonly string[];
}

/** Options that a scenario does not contain. Pass the same ones as in the original run. */
export type ReplayOptions = Pick<SimulationOptions, "trace" | "zab"> & Pick<StackOptions<Machine>, "wire">;

/**
 * Runs a scenario. The complete scenario of a run reproduces that run exactly.
 *
 * ```ts
 * import { replayScenario, simulate } from "@tutti/consensus/sim";
 *
 * const { scenario, traceHash } = simulate({ seed: 7 });
 * console.log((await replayScenario(scenario)).traceHash === traceHash); // => true
 * ```
 *
 * @throws RangeError if the scenario names an unknown planted fault.
 */
export async function replayScenario(scenario: Scenario, options: ReplayOptions = {}): Promise<Replay> {
  checkOptions("replayScenario", options, replayNames);
  const { level, protocol, seed, voters, observers, durationMs } = scenario;
  const plant = (level === "A" ? plantedFaults : [...stackFaults, ...slowPlants]).find(
    ({ name }) => name === scenario.plant,
  );
  if (scenario.plant !== undefined && plant === undefined) {
    throw new RangeError(`unknown planted fault ${scenario.plant} at level ${level}`);
  }
  const planted = plant === undefined ? {} : { plant };
  const shared = { protocol, seed, voters, observers, durationMs, script: scenario, ...options, ...planted };
  const run = { ...shared, reconfigures: scenario.reconfigures === true };
  if (level === "A") return runSimulation(run);
  const { slow = false, overloads = false, machineForms = false, roundTripMsMax } = scenario;
  return runStackSimulation({
    ...run,
    slow,
    overloads,
    machineForms,
    ...(roundTripMsMax !== undefined && { roundTripMsMax }),
  });
}

/**
 * Returns the smallest scenario found that fails in the same way.
 *
 * ```ts
 * import { plantedFaults, shrinkScenario, simulate } from "@tutti/consensus/sim";
 *
 * const plant = plantedFaults.find(({ name }) => name === "retry-applied-twice");
 * const { scenario } = simulate({ seed: 1, ...(plant === undefined ? {} : { plant }) });
 * const { events } = await shrinkScenario(scenario);
 * console.log(events.map(({ act }) => act).join(", ")); // => propose, propose
 * ```
 *
 * @throws RangeError if the scenario does not fail.
 */
export function shrinkScenario(scenario: Scenario, options: Partial<ShrinkOptions> = {}): Promise<Scenario> {
  checkOptions("shrinkScenario", options, shrinkNames);
  const run = async (candidate: Scenario): Promise<string | undefined> => (await replayScenario(candidate)).violation;
  return shrink(scenario, { run, ...options });
}
