import { strict as assert } from "node:assert";
import { cpSync, globSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Tally } from "@tutti/testkit";
import { root } from "../../scripts/release/published-packages.mjs";
import { createProject } from "./project.ts";
import { runProgram, warningsShownBy } from "./run-program.ts";
import { packagesFor } from "./tarballs.ts";

/** Returns the folders of the examples of a tree that have an expected output. */
export function exampleFolders(tree: string): readonly string[] {
  return globSync("examples/*/expected.txt", { cwd: tree })
    .sort()
    .map((file) => path.join(tree, file, ".."));
}

export function exampleTitle(folder: string): string {
  return `examples/${path.basename(folder)}`;
}

interface ExampleOptions {
  readonly tally: Tally;
  /** True to store the output as the expected output. */
  readonly writes?: boolean;
  /** True if an example must not warn, except with the codes that comments of its `main.ts` name. */
  readonly isQuiet?: boolean;
}

/** Runs copies of examples on the installed tarballs, and compares their output. */
export async function runExamples(
  folders: readonly string[],
  { tally, writes = false, isQuiet = false }: ExampleOptions,
): Promise<void> {
  // The libraries of an earlier release's example may have become incompatible with their own dependencies.
  const presentFolders = folders.map((folder) => path.join(root, exampleTitle(folder)));
  const project = createProject(packagesFor(presentFolders));
  for (const folder of folders) {
    const name = path.basename(folder);
    const cwd = path.join(project.folder, name);
    cpSync(folder, cwd, { recursive: true, filter: (file) => path.basename(file) !== "node_modules" });
    // Some examples read data files of their dependencies by path.
    symlinkSync(path.join(project.folder, "node_modules"), path.join(cwd, "node_modules"), "junction");
    const startedMs = performance.now();
    await tally.check(exampleTitle(folder), async () => {
      const shownWarnings = isQuiet ? warningsShownBy(readFileSync(path.join(cwd, "src/main.ts"), "utf8")) : undefined;
      const output = await runProgram(["src/main.ts"], { cwd, shownWarnings });
      if (writes) writeFileSync(path.join(folder, "expected.txt"), output);
      assert.equal(output, readFileSync(path.join(folder, "expected.txt"), "utf8"));
    });
    console.log(`${name}: ${((performance.now() - startedMs) / 1000).toFixed(1)} s`);
  }
}
