import { importPlanted, type PlantBed, type SourcePlant, textsWith } from "@tutti/testkit";
import type * as Explorer from "./explorer/explore.ts";
import type * as Simulator from "../src/sim/index.ts";

/** A planted mistake that replaces source text in files below `src`. */
export interface TextPlant extends SourcePlant {
  /** Describes the mistake, with the number of the issue if it occurred in ZooKeeper. */
  readonly source: string;
}

const sources = new URL("../src/", import.meta.url);
const bed: PlantBed = { folder: sources, copied: [sources] };

/** Loads the simulator with the mistake in the source. */
export async function simulatorWith(plant: TextPlant): Promise<typeof Simulator> {
  return (await importPlanted(new URL("sim/index.ts", sources), plant, bed)) as typeof Simulator;
}

/** Loads the explorer of all states with the mistake in the source. */
export async function explorerWith(plant: TextPlant): Promise<typeof Explorer> {
  const explorer = new URL("explorer/", import.meta.url);
  return (await importPlanted(new URL("explore.ts", explorer), plant, {
    ...bed,
    copied: [sources, explorer],
  })) as typeof Explorer;
}

/** Returns the changed files of a mistake. Throws with its name if a text that it replaces is not in the code. */
export function textsOf(plant: TextPlant): readonly string[] {
  return textsWith(plant, bed);
}
