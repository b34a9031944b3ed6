import { checkArguments } from "../../call-checks.ts";
import { noNeeds } from "./import-graph.ts";
import { checkProject, type CheckedProject, type ProjectOptions } from "./project-options.ts";
import { isWithin, mainFile, pathBelow, projectFileOf } from "./project-paths.ts";
import { selectFiles, type Selection } from "./select-files.ts";
import type { OmissionReason } from "./walk-project.ts";

/** The files of a project that workers get, and those that they do not. */
export interface ProjectListing {
  /** The folder at which all paths start. */
  readonly folder: string;
  /** Paths of the files and links that are sent, sorted. */
  readonly files: readonly string[];
  /** Their size before compression. */
  readonly bytes: number;
  /** The reason for each file or folder that is left out, by path. Installed packages and `.git` are not listed. */
  readonly omitted: Readonly<Record<string, OmissionReason>>;
}

/**
 * Lists what an executor with this option `project` may send. Call it in the program, because the list has all modules
 * that the program imports. An executor sends a secret or ignored one only if a function needs it. Throws
 * `cannot-travel` if imported and included files exceed 32 MiB.
 *
 * ```ts
 * import { listProject } from "@tutti/runtime/cluster";
 *
 * console.log(listProject().files.includes(".env")); // => false
 * ```
 */
export function listProject(options: ProjectOptions = {}): ProjectListing {
  checkArguments("listProject", arguments, 1);
  const { base, files, links, omitted } = selectForProgram(checkProject("listProject", options));
  return {
    folder: base,
    files: [...files.keys(), ...links.keys()].map((file) => pathBelow(base, file)).sort(),
    bytes: [...files.values()].reduce((sum, bytes) => sum + bytes, 0),
    omitted: Object.fromEntries([...omitted].map(([file, reason]) => [pathBelow(base, file), reason])),
  };
}

/** Selects the files that any function of the running program may need. */
export function selectForProgram(options: CheckedProject): Selection {
  const main = projectFileOf(mainFile() ?? "");
  const isPart = main !== undefined && (options.root === undefined || isWithin(options.root, main));
  return selectFiles(options, { ...noNeeds, byPath: isPart ? [main] : [] });
}
