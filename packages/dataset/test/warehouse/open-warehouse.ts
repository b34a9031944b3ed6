import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { onTestFinished } from "vitest";
import { createContext, type Context, type ContextOptions } from "../../src/index.ts";

export interface TestWarehouse {
  readonly tutti: Context;
  /** The parent of the warehouse. Scripts have it as `${dir}`. */
  readonly directory: string;
  /** Runs a script, and returns the rows of its last result as sorted lines. */
  readonly run: (script: string) => Promise<string[]>;
}

/** Opens a context on a warehouse, for one test. Default: in a new directory. */
export function openWarehouse(options: ContextOptions = {}, shared?: string): TestWarehouse {
  const directory = shared ?? mkdtempSync(path.join(tmpdir(), "tutti-"));
  const tutti = createContext({
    settings: { "spark.sql.warehouse.dir": `${directory}/warehouse`, dir: directory },
    ...options,
  });
  onTestFinished(async () => {
    await tutti.close();
    if (shared === undefined) rmSync(directory, { recursive: true });
  });
  const run = async (script: string): Promise<string[]> =>
    ((await tutti.runSqlScript(script)).at(-1)?.rows ?? [])
      .map((row) => Object.values(row).map(String).join(" "))
      .sort();
  return { tutti, directory, run };
}
