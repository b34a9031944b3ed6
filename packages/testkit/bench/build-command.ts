import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";

/** Bundles the command of a package, and returns the path. */
export function buildCommand(packageName: "coord" | "topics"): string {
  return buildProgram(new URL(`../../${packageName}/src/cli/main.ts`, import.meta.url));
}

/**
 * Bundles a program as packages are published, and returns the path. Otherwise, reading TypeScript would take more than
 * half of the start, and much memory.
 */
export function buildProgram(entry: URL): string {
  const directory = mkdtempSync(join(tmpdir(), "tutti-command-"));
  process.on("exit", () => rmSync(directory, { recursive: true, force: true }));
  const outfile = join(directory, "cli.mjs");
  const published = { bundle: true, platform: "node", format: "esm", target: "node22" } as const;
  buildSync({ ...published, entryPoints: [fileURLToPath(entry)], outfile, conditions: ["@tutti/source"] });
  return outfile;
}
