import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { shrinkScenario, type Scenario } from "../src/sim/index.ts";
import type { CatalogueCase } from "./catalogue-cases.ts";

const folder = new URL("../test/sim/scripts/", import.meta.url);
/** The largest number of runs for shrinking a scenario. A run at level B takes ten times as long. */
const runsMax = { A: 400, B: 100 } as const;

function fileOf({ level, protocol, name }: Pick<CatalogueCase, "level" | "protocol" | "name">): string {
  return `${protocol}.${level.toLowerCase()}.${name}.json`;
}

/** Reads the recorded scenario that shows a mistake. Returns undefined if there is none. */
export async function readScript(of: CatalogueCase): Promise<Scenario | undefined> {
  try {
    return JSON.parse(await readFile(new URL(fileOf(of), folder), "utf8")) as Scenario;
  } catch {
    return undefined;
  }
}

/**
 * Shrinks and writes a scenario that shows a mistake. Writes it unshrunk if the shrunk one fails without the mistake.
 */
export async function writeScript(of: CatalogueCase, scenario: Scenario): Promise<Scenario> {
  const run = (candidate: Scenario): Promise<string | undefined> => of.replay(candidate, true);
  const smallest = await shrinkScenario(scenario, { run, runsMax: runsMax[scenario.level] });
  const shrunk = (await of.replay(smallest, false)) === undefined ? smallest : scenario;
  await mkdir(folder, { recursive: true });
  const { events, ...head } = shrunk;
  // One event per line gives readable diffs.
  const lines = events.map((event) => `    ${JSON.stringify(event)}`).join(",\n");
  const written = JSON.stringify(head, undefined, 2).replace(/\n\}$/, `,\n  "events": [\n${lines}\n  ]\n}\n`);
  await writeFile(new URL(fileOf(of), folder), written);
  return shrunk;
}

/** Removes the scripts of mistakes that do not exist. */
export async function removeOtherScripts(cases: readonly CatalogueCase[]): Promise<void> {
  const known = new Set(cases.map(fileOf));
  for (const name of await readdir(folder)) if (!known.has(name)) await rm(new URL(name, folder));
}
