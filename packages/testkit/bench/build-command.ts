import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";

/**
 * Bundles the command of a package as it is published, and returns the path. Otherwise, reading TypeScript would take more than
 * half of the start, and much memory.
 */
export function buildCommand(packageName: "coord" | "topics"): string {
  const directory = mkdtempSync(join(tmpdir(), "tutti-command-"));
  process.on("exit", () => rmSync(directory, { recursive: true, force: true }));
  const outfile = join(directory, "cli.mjs");
  const entry = fileURLToPath(new URL(`../../${packageName}/src/cli/main.ts`, import.meta.url));
  const published = { bundle: true, platform: "node", format: "esm", target: "node22" } as const;
  buildSync({ ...published, entryPoints: [entry], outfile, conditions: ["@tutti/source"] });
  return outfile;
}
