import { rmSync } from "node:fs";
import path from "node:path";
import { root } from "../../scripts/release/published-packages.mjs";
import type { Project } from "./project.ts";

/** Checks files of a project with the strict options of this repository, and some others. Throws with the compiler's errors. */
export function compile(
  project: Project,
  files: readonly string[],
  options: Readonly<Record<string, unknown>> = {},
): void {
  const compilerOptions = {
    noEmit: true,
    customConditions: [],
    declaration: false,
    typeRoots: [path.join(root, "node_modules/@types")],
    ...options,
  };
  project.write(
    "tsconfig.json",
    JSON.stringify({ extends: path.join(root, "tsconfig.base.json"), compilerOptions, files }),
  );
  project.run(["tsc", "-p", "."]);
}

/** Checks files of a project with the configuration that `tsc --init` creates, and the types of Node.js that its comments ask for. */
export function compileAsNewProject(
  project: Project,
  files: readonly string[],
  customConditions: readonly string[],
): void {
  rmSync(path.join(project.folder, "new"), { recursive: true, force: true });
  project.write("new/.keep", "");
  project.run(["tsc", "--init"], { cwd: "new" });
  const compilerOptions = {
    noEmit: true,
    types: ["node"],
    typeRoots: [path.join(root, "node_modules/@types")],
    // Only the sources of the packages need these two.
    ...(customConditions.length > 0 && { customConditions, allowImportingTsExtensions: true }),
  };
  project.write("tsconfig.new.json", JSON.stringify({ extends: "./new/tsconfig.json", compilerOptions, files }));
  project.run(["tsc", "-p", "tsconfig.new.json"]);
}
