import path from "node:path";
import { root } from "../release/published-packages.mjs";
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
    isolatedDeclarations: false,
    typeRoots: [path.join(root, "node_modules/@types")],
    ...options,
  };
  project.write(
    "tsconfig.json",
    JSON.stringify({ extends: path.join(root, "tsconfig.base.json"), compilerOptions, files }),
  );
  project.run(["tsc", "-p", "."]);
}
