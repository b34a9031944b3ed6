// Runs one program on the installed packages, and prints its cost: run-program.js NAME INPUTS. Without a name, it lists the programs.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setImmediate } from "node:timers/promises";
import { copyPrograms } from "./copy-programs.ts";
import { csvPrograms } from "./csv-programs.ts";
import { dataPrograms, writeSales } from "./data-programs.ts";
import { keyPrograms } from "./key-programs.ts";
import { serverPrograms } from "./server-programs.ts";

/** Imports its packages itself, closes all that it opens, and returns a result that is the same in each run. */
export type Program = (folders: { readonly inputs: string; readonly scratch: string }) => Promise<unknown>;

export interface Cost {
  readonly result: string;
  /** The time of the whole process, with all its threads. */
  readonly cpuMs: number;
  readonly peakMb: number;
  /** The live heap after the program. */
  readonly heapMb: number;
}

const programs: Readonly<Record<string, Program>> = {
  ...dataPrograms,
  ...keyPrograms,
  ...csvPrograms,
  ...copyPrograms,
  ...serverPrograms,
};

async function measure(program: Program, inputs: string): Promise<Cost> {
  const scratch = mkdtempSync(path.join(tmpdir(), "tutti-cost-"));
  const result = String(await program({ inputs, scratch }).finally(() => rmSync(scratch, { recursive: true })));
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  // Finalizers run between two collections.
  for (let round = 0; round < 3; round += 1) {
    globalThis.gc?.();
    await setImmediate();
  }
  const heapMb = process.memoryUsage().heapUsed / 1e6;
  return { result, cpuMs: (userCPUTime + systemCPUTime) / 1000, peakMb: maxRSS / 1000, heapMb };
}

const [name, inputs = ""] = process.argv.slice(2);
const program = name === "write sales" ? writeSales : programs[name ?? ""];
console.log(JSON.stringify(program === undefined ? Object.keys(programs) : await measure(program, inputs)));
