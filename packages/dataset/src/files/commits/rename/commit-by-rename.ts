import { lstat } from "node:fs/promises";
import path from "node:path";
import { inParallel } from "@tutti/stdx";
import { randomUuid } from "@tutti/stdx/files";
import { DatasetError, hasFlag } from "../../../base/dataset-error.ts";
import type { QueryScope } from "../../../base/queries/query-scope.ts";
import { isAttemptName } from "../../attempt-name.ts";
import type { FileAccess } from "../../file-access.ts";
import { localFiles } from "../../local-files.ts";
import type { CommitProtocol } from "../commit-protocol.ts";
import { checkNotSwapped, findAppends, findSwaps, oldSuffix } from "./find-renames.ts";
import { joinPath } from "../../paths/join-path.ts";
import { partitionsUpFrom } from "../../paths/partition-name.ts";
import { appendFiles, discardAppend } from "./append-files.ts";
import { cleanUp } from "../../publish/clean-up.ts";
import {
  checkAccess,
  filesBelow,
  hiddenName,
  mark,
  moveFiles,
  removeHidden,
  stagedPlaces,
  successName,
  syncFiles,
  type FilePlace,
} from "../../publish/publish-steps.ts";
import { writeMarkerPrefix } from "../write-markers.ts";
import { copyModes, hideLike } from "../../file-modes.ts";
import { openWrite } from "../../../base/detached/open-write.ts";

/** The replacement of an output by a pending directory. */
interface Swap extends FilePlace {
  /** True if the store has not responded to the rename of the output, and so may still perform it. */
  mayStillMove: boolean;
}

/** Commits output directories on stores that rename a directory in one step. */
export function commitByRename(files: FileAccess): CommitProtocol {
  return {
    listTree: async (directory, reader) => new Map([["", await reader.files.list(directory)]]),
    findUnfinished: async (listed, reader) => [await findAppends(listed, reader), ...(await findSwaps(listed, reader))],
    discardInterrupted: (output, signal) => cleanUp(removeHidden(files.withSignal?.(signal) ?? files, output)),
    settle: (output, id, signal) => settle(files.withSignal?.(signal) ?? files, output, id),
    async prepare(output, mode, signal) {
      const abortable = files.withSignal?.(signal) ?? files;
      // A write in another mode than append has all rows of its output, but not those of the other partitions.
      const kept = mode === "append" ? [output] : partitionsUpFrom(output).map((name) => path.dirname(name));
      await checkNotSwapped({ files: abortable, nameOf: String }, kept);
      const exists = (await abortable.look(output)) !== undefined;
      if (exists && mode === "ignore") return undefined;
      if (exists && mode === "errorIfExists") throw outputExists(output);
      const id = openWrite()?.id ?? randomUuid();
      const directory = hiddenName(output, id);
      const parent = path.dirname(directory);
      if (files.sync !== undefined && (await files.look(parent)) === undefined) await files.makeDirectory(parent);
      await abortable.makeDirectory(directory, { isSynced: false });
      if (exists && files === localFiles) await hideLike(output, directory);
      const swap: Swap = { from: directory, to: output, mayStillMove: false };
      return {
        directory,
        async commit(parts, scope) {
          const places = await stagedPlaces(files, directory, parts);
          if (exists && mode === "append") return await appendFiles(files, { id, output, places }, scope);
          const markers = mode === "append" ? [writeMarkerPrefix + id, successName] : [successName];
          await complete(files, directory, { places, markers });
          if (exists) return await replace(files, swap, scope);
          try {
            // Another job may have written the output in the meantime. A rename would silently replace an empty
            // directory.
            if ((await files.look(output)) !== undefined) throw asConflict(outputExists(output));
            await publishByRename(files, { from: directory, to: output }, scope).catch(failByRace);
          } catch (thrown) {
            if (mode !== "append" || !hasFlag(thrown, "isConflict")) throw thrown;
            await appendFiles(files, { id, output, places: places.map(({ to }) => ({ from: to, to })) }, scope);
          }
        },
        async abort() {
          if (!swap.mayStillMove && !(exists && (await isBetweenRenames(files, swap)))) await files.remove(directory);
        },
      };
    },
  };
}

/** Commits a synced file or directory with one rename, and syncs that. */
export async function publishByRename(
  files: FileAccess,
  { from, to, replaces = false }: FilePlace & { readonly replaces?: boolean },
  { changes }: QueryScope,
): Promise<void> {
  // A remote store may have renamed although it has not responded.
  await changes.apply(
    () => files.rename(from, to, { replaces }),
    () => files === localFiles,
  );
  await files.sync?.([path.dirname(to)]);
}

/** Makes a pending directory a whole and synced output. */
async function complete(
  files: FileAccess,
  directory: string,
  { places, markers }: { readonly places: readonly FilePlace[]; readonly markers: readonly string[] },
): Promise<void> {
  // On HDFS a marker creates its directory. After the moves, it would hide that another process has removed them.
  for (const name of markers) await mark(files, joinPath(directory, name));
  await moveFiles(files, { from: directory, to: directory }, places);
  const leftovers = (await files.list(directory)).filter(({ name }) => isAttemptName(name));
  await inParallel(leftovers, ({ name }) => files.remove(joinPath(directory, name)));
  await syncFiles(
    files,
    directory,
    places.map(({ to }) => to),
  );
}

/** Between the two renames, the output is missing. Readers recognize that state by the two hidden names. */
async function replace(files: FileAccess, swap: Swap, { changes }: QueryScope): Promise<void> {
  const { from, to } = swap;
  if (files === localFiles) {
    await checkRemovable(to);
    await copyModes(to, from);
  }
  const old = from + oldSuffix;
  const withdraw = changes.begin();
  await files.rename(to, old).catch((thrown: unknown) => {
    if (files === localFiles) withdraw();
    // Only an error of the connection has a cause. A response of the store is final.
    else swap.mayStillMove = DatasetError.from(thrown).cause !== undefined;
    failByRace(thrown);
  });
  try {
    await files.rename(from, to);
  } catch (thrown) {
    await files.rename(old, to);
    if (files === localFiles) withdraw();
    throw thrown;
  }
  await files.sync?.([path.dirname(to)]);
  await cleanUp(files.remove(old));
}

async function settle(files: FileAccess, output: string, id: string): Promise<void> {
  const swap = { from: hiddenName(output, id), to: output };
  if ((await files.look(swap.from)) !== undefined) {
    // Fencing: every commit moves this directory, or moves a file from it or into it.
    const to = (await isBetweenRenames(files, swap)) ? output : hiddenName(output, randomUuid());
    await files.rename(swap.from, to);
    await files.sync?.([path.dirname(output)]);
    if (to !== output) await files.remove(to);
  }
  await files.remove(swap.from + oldSuffix);
  await discardAppend(files, output, id);
}

/** True if `replace` has left the output missing. Without the pending directory, readers would not notice that. */
async function isBetweenRenames(files: FileAccess, { from, to }: FilePlace): Promise<boolean> {
  return (await files.look(from + oldSuffix)) !== undefined && (await files.look(to)) === undefined;
}

async function checkRemovable(output: string): Promise<void> {
  // The target of a link is not removed.
  if ((await lstat(output).catch(() => undefined))?.isDirectory() !== true) return;
  const names = await filesBelow(localFiles, output).catch((thrown: unknown) => {
    // Another writer is changing the output, and the rename decides between the two.
    if (DatasetError.from(thrown).code === "not-found") return [];
    throw new DatasetError("write-failed", DatasetError.from(thrown).plainMessage, { cause: thrown });
  });
  await checkAccess(
    localFiles,
    names.map((name) => joinPath(output, name)),
    "remove",
  );
}

/** Throws the error of a rename, as a conflict if another writer has created or moved the output. */
function failByRace(thrown: unknown): never {
  const error = DatasetError.from(thrown);
  const { code = "" } = (error.cause ?? {}) as Partial<NodeJS.ErrnoException>;
  throw error.code === "output-exists" || code === "ENOENT" ? asConflict(error) : thrown;
}

function asConflict({ code, plainMessage, cause }: DatasetError): DatasetError {
  return new DatasetError(code, plainMessage, { cause, isConflict: true });
}

export function outputExists(output: string): DatasetError {
  return new DatasetError("output-exists", `${output} already exists; remove it or choose another name`);
}
