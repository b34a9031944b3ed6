import path from "node:path";
import { inParallel } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import type { FileAccess } from "../file-access.ts";
import { partitionsUpFrom } from "../paths/partition-name.ts";

// Markers are empty files, so that a program that joins all files of an output gets only its rows.

/**
 * Starts the name of the marker of an append that has created its output. Only that append's files have names such as
 * `part-00000.json`, which a later one can use again. So an output has at most one.
 */
export const writeMarkerPrefix = "_tutti_write_";

/** Starts the name of the marker of an append that is moving its files into the output, or was killed meanwhile. */
export const appendMarkerPrefix = "_tutti_append_";

type Lister = Pick<FileAccess, "list">;

/**
 * Returns for each file the id of the append that wrote it. undefined: its name is unique by itself, or it comes from another
 * mode, another program or a release without markers.
 */
export function identifyWrites(files: Lister, names: readonly string[]): Promise<readonly (string | undefined)[]> {
  const known = new Map<string, Promise<string>>();
  return inParallel(names, async (name) => {
    if (!/^part(-\d+){1,2}(\.|$)/.test(path.basename(name))) return undefined;
    for (const output of outputsOf(name)) {
      // Old markers stay in a bucket that denies their removal.
      if (!known.has(output))
        known.set(
          output,
          markersIn(files, output, writeMarkerPrefix).then((ids) => ids.toSorted().join()),
        );
      const id = await known.get(output);
      if (id !== "") return id;
    }
    return undefined;
  });
}

/** Returns the id in the name of a file that was added to an existing output. undefined: the name has none. */
export function appendIdOf(name: string): string | undefined {
  return /^part[-\d]*-([\da-f]{8}-[\da-f-]{27})(\.|$)/.exec(path.basename(name))?.[1];
}

/** Returns those of some listed files whose appends are not committed. */
export async function findUncommitted(files: FileAccess, names: readonly string[]): Promise<readonly string[]> {
  // Such a store has claims instead of markers.
  if (files.surplusIn !== undefined) return [];
  const appended = names.filter((name) => appendIdOf(name) !== undefined);
  const ids = new Set(
    (
      await inParallel(new Set(appended.flatMap(outputsOf)), (output) => markersIn(files, output, appendMarkerPrefix))
    ).flat(),
  );
  return appended.filter((name) => ids.has(appendIdOf(name) ?? ""));
}

/** Returns the directories that may be the output of a file: its own, and those of which that is a partition. */
function outputsOf(name: string): readonly string[] {
  return [name, ...partitionsUpFrom(path.dirname(name))].map((inner) => path.dirname(inner));
}

/** Returns the ids of the markers in a directory. */
async function markersIn(files: Lister, directory: string, prefix: string): Promise<readonly string[]> {
  const entries = await files.list(directory).catch((thrown: unknown) => {
    // Rights may be limited to the file or the partition that the caller named. Windows and macOS report that as EPERM.
    if (
      thrown instanceof DatasetError &&
      (thrown.code === "not-found" || /denied|\b(403|EPERM)\b/i.test(thrown.message))
    )
      return [];
    throw thrown;
  });
  return entries.flatMap(({ name }) => (name.startsWith(prefix) ? [path.parse(name.slice(prefix.length)).name] : []));
}
