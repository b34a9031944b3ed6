import { randomUUID } from "node:crypto";
import type { QueryScope } from "../base/query-scope.ts";
import { localFiles } from "./local-files.ts";
import { DatasetError } from "../base/dataset-error.ts";
import { isAttemptName } from "./attempt-name.ts";
import type { FileAccess } from "./file-access.ts";
import type { OutputCommitter, OutputPart } from "./output-committer.ts";
import { uniqueName } from "./part-names.ts";
import { joinPath } from "./paths/join-path.ts";
import { existingSpelling } from "./paths/partition-name.ts";
import { writeMarkerPrefix } from "./write-markers.ts";
import path from "node:path";

/** Marks a directory as complete. */
export const successName = "_SUCCESS";

/** Maximum number of renames in flight. */
const renamesMax = 64;

/** Commits output directories on stores that rename a directory in one step. */
export function commitByRename(files: FileAccess): OutputCommitter {
  return {
    async prepare(output, mode, signal) {
      const abortable = files.withSignal?.(signal) ?? files;
      const exists = (await abortable.look(output)) !== undefined;
      if (exists && mode === "ignore") return undefined;
      if (exists && mode === "errorIfExists") throw outputExists(output);
      const directory = hiddenName(output);
      await abortable.makeDirectory(directory);
      return {
        directory,
        async commit(parts, scope) {
          await nameParts(files, directory, parts);
          const visible = withCommitAtRename(files, scope);
          if (exists && mode === "append") {
            const id = randomUUID();
            await moveFiles(visible, { from: directory, to: output, rename: (file) => uniqueName(file, id) });
            await markSuccess(files, output);
            return;
          }
          if (mode === "append")
            await (await files.openWrite(joinPath(directory, writeMarkerPrefix + randomUUID()))).close();
          await markSuccess(files, directory);
          await (exists ? replace(visible, directory, output) : publish(visible, directory, output));
        },
        abort: () => files.remove(directory),
      };
    },
  };
}

/** Returns the same files. Their first rename begins a change, and later ones finish it even after an abort. */
export function withCommitAtRename(files: FileAccess, { changes }: QueryScope): FileAccess {
  let hasBegun = false;
  return {
    ...files,
    rename(from, to) {
      if (hasBegun) return files.rename(from, to);
      hasBegun = true;
      // A remote store may have renamed although it has not responded.
      return changes.apply(
        () => files.rename(from, to),
        () => files === localFiles,
      );
    },
  };
}

/** Gives parts their final names. Removes what superseded attempts left. */
async function nameParts(files: FileAccess, directory: string, parts: readonly OutputPart[]): Promise<void> {
  for (let first = 0; first < parts.length; first += renamesMax) {
    await Promise.all(
      parts.slice(first, first + renamesMax).map(async ({ attempt, kind, name }) => {
        const from = joinPath(directory, attempt);
        if (kind === "file") await files.rename(from, joinPath(directory, name));
        else await moveFiles(files, { from, to: directory, rename: (file) => file.replace(/^part/, name) });
      }),
    );
  }
  const leftovers = (await files.list(directory)).filter(({ name }) => isAttemptName(name));
  await Promise.all(leftovers.map(({ name }) => files.remove(joinPath(directory, name))));
}

interface Move {
  readonly from: string;
  readonly to: string;
  readonly rename: (file: string) => string;
}

/** Moves files into another directory, with the folders in which they are. */
async function moveFiles(files: FileAccess, { from, to, rename }: Move): Promise<void> {
  await files.makeDirectory(to);
  const entries = await files.list(from);
  const present = entries.some(({ kind }) => kind === "directory") ? await files.list(to) : [];
  const spellingOf = existingSpelling(present.filter(({ kind }) => kind !== "file").map(({ name }) => name));
  for (const { name, kind } of entries) {
    const source = joinPath(from, name);
    if (kind === "directory") await moveFiles(files, { from: source, to: joinPath(to, spellingOf(name)), rename });
    else await files.rename(source, joinPath(to, rename(name)));
  }
}

async function publish(files: FileAccess, directory: string, output: string): Promise<void> {
  // Another job may have written the output in the meantime. A rename would silently replace an empty directory.
  if ((await files.look(output)) !== undefined) throw asConflict(outputExists(output));
  await files.rename(directory, output).catch(failByRace);
}

/** Between the two renames, readers find no output; they never find a mixture. */
async function replace(files: FileAccess, directory: string, output: string): Promise<void> {
  const old = hiddenName(output);
  await files.rename(output, old).catch(failByRace);
  try {
    await files.rename(directory, output);
  } catch (thrown) {
    await files.rename(old, output);
    throw thrown;
  }
  await files.remove(old);
}

/** Throws the error of a rename, as a conflict if another writer has created or moved the output. */
function failByRace(thrown: unknown): never {
  const error = DatasetError.from(thrown);
  const { code = "" } = (error.cause ?? {}) as Partial<NodeJS.ErrnoException>;
  throw ["ENOENT", "ENOTEMPTY", "EEXIST"].includes(code) ? asConflict(error) : thrown;
}

function asConflict({ code, plainMessage, cause }: DatasetError): DatasetError {
  return new DatasetError(code, plainMessage, { cause, isConflict: true });
}

async function markSuccess(files: FileAccess, directory: string): Promise<void> {
  await (await files.openWrite(joinPath(directory, successName))).close();
}

function hiddenName(output: string): string {
  return joinPath(path.dirname(output), `.${path.basename(output)}.${randomUUID()}`);
}

function outputExists(output: string): DatasetError {
  return new DatasetError("output-exists", `${output} already exists; remove it or choose another name`);
}
