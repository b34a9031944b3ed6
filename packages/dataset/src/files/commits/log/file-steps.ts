import path from "node:path";
import type { DirectoryTree } from "../../directory-tree.ts";

/** The hidden directory of an output in which writes stage their files. */
export const stagingName = ".tutti-staging";

/** A part of a commit. Several processes may carry it out, also at once. */
export type FileStep =
  | readonly [action: "move", from: string, to: string]
  /** `prune` removes a directory if it is empty, and `mark` creates an empty file. */
  | readonly [action: "remove" | "prune" | "makeDirectory" | "mark", name: string];

export function mapNames([action, ...names]: FileStep, change: (name: string) => string): FileStep {
  return [action, ...names.map(change)] as unknown as FileStep;
}

export function removalOf({ files, directories }: DirectoryTree): readonly FileStep[] {
  return [...files.map((name): FileStep => ["remove", name]), ...directories.map((name): FileStep => ["prune", name])];
}

/** True if the steps take no file away from where readers find it, except to remove it. */
export function movesOnlyStaged(steps: readonly FileStep[]): boolean {
  return steps.every(([action, name]) => action !== "move" || isStaged(name));
}

export function isStaged(name: string): boolean {
  return name.split(/[/\\]/).includes(stagingName);
}

/** Returns the directories whose entries some steps change. */
export function directoriesOf(steps: readonly FileStep[]): ReadonlySet<string> {
  return new Set(steps.flatMap(([, ...names]) => names.map((name) => path.dirname(name))));
}
