// The permissions of local outputs and checkpoints. Other stores have rules of their own.
import type { Stats } from "node:fs";
import { chmod, chown, mkdir, readdir, stat } from "node:fs/promises";
import path from "node:path";
import { inParallel } from "@tutti/stdx";
import { entryModesIn, makePrivateDirectory } from "@tutti/stdx/files";
import { DatasetError } from "../base/dataset-error.ts";
import type { FileAccess } from "./file-access.ts";
import { localFiles } from "./local-files.ts";

/** A name in a store. */
interface Place {
  readonly files: FileAccess;
  readonly path: string;
}

/** Creates the directory of a checkpoint for this user alone. A directory that exists keeps its mode. */
export async function createPrivately({ files, path: directory }: Place): Promise<void> {
  // The first write of the caller reports a failure.
  if (files === localFiles) await makePrivateDirectory(directory).catch(() => undefined);
}

/**
 * Closes the entries of a checkpoint to other users, if they can enter its directory. Creates missing folders, so that
 * no row is ever readable.
 */
export async function closeEntries(
  { files, path: directory }: Place,
  entries: { readonly folders: readonly string[]; readonly files: readonly string[] },
): Promise<void> {
  if (files !== localFiles || (((await statsOf(directory))?.mode ?? 0) & 0o011) === 0) return;
  const { folder } = entryModesIn(directory);
  // The first write of the caller reports a failure.
  for (const name of entries.folders) await mkdir(path.join(directory, name), folder).catch(() => undefined);
  for (const name of [...entries.folders, ...entries.files]) {
    const entry = path.join(directory, name);
    const stats = await statsOf(entry);
    if (stats !== undefined && (stats.mode & 0o777 & ~folder) !== 0)
      await setMode(entry, stats.mode & (0o7000 | folder));
  }
}

/** Closes a pending directory to other users. */
export async function makePrivate({ files, path: directory }: Place): Promise<void> {
  if (files === localFiles) await setMode(directory, 0o700);
}

/** Closes a pending directory to the users who cannot read the output that it will change. */
export async function hideLike(output: string, pending: string): Promise<void> {
  const [old, own] = await Promise.all([statsOf(output), statsOf(pending)]);
  if (old === undefined || own === undefined || (old.mode & 0o005) !== 0) return;
  const isOpenToGroup = (old.mode & 0o050) !== 0 && old.gid === own.gid;
  await setMode(pending, own.mode & (isOpenToGroup ? 0o7770 : 0o7700));
}

/** Gives new files the mode and the group of a file or directory that they replace. */
export async function copyMode(replaced: string, names: readonly string[]): Promise<void> {
  const [old, own] = await Promise.all([statsOf(replaced), statsOf(names[0])]);
  if (old === undefined || own === undefined || old.isDirectory() !== own.isDirectory()) return;
  if (old.mode === own.mode && old.gid === own.gid) return;
  await inParallel(names, async (name) => {
    const hasGroup = await chown(name, -1, old.gid).then(
      () => true,
      () => old.gid === own.gid,
    );
    // Another group gets only the rights of all users.
    await setMode(name, hasGroup ? old.mode & 0o7777 : (old.mode & 0o707) | ((old.mode & 0o007) << 3));
  });
}

/** Like `copyMode`, for a directory with its partitions. Parts have new names, so they follow one of the old parts. */
export async function copyModes(replaced: string, directory: string): Promise<void> {
  const entriesOf = (name: string) => readdir(name, { withFileTypes: true }).catch(() => []);
  const [old, own] = await Promise.all([entriesOf(replaced), entriesOf(directory)]);
  const part = old.find((entry) => entry.isFile() && !/^[._]/.test(entry.name));
  const files = own.filter((entry) => entry.isFile()).map(({ name }) => path.join(directory, name));
  if (part !== undefined) await copyMode(path.join(replaced, part.name), files);
  for (const { name } of own.filter((entry) => entry.isDirectory()))
    await copyModes(path.join(replaced, name), path.join(directory, name));
  await copyMode(replaced, [directory]);
}

async function statsOf(name: string | undefined): Promise<Stats | undefined> {
  return name === undefined ? undefined : await stat(name).catch(() => undefined);
}

/** Some mounted stores have no modes. */
async function setMode(name: string, mode: number): Promise<void> {
  await chmod(name, mode).catch((cause: NodeJS.ErrnoException) => {
    if (["ENOTSUP", "ENOSYS", "EPERM"].includes(cause.code ?? "")) return;
    throw new DatasetError("write-failed", `the mode of ${name} cannot be set: ${String(cause)}`, { cause });
  });
}
