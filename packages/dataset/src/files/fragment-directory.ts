import { existsSync, readFileSync, rmSync } from "node:fs";
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { claimDirectory, removeDeadDirectories } from "@tutti/link/owned-directory";
import { randomUuid } from "@tutti/stdx/files";
import { DatasetError } from "../base/dataset-error.ts";

const prefix = "tutti-fragment-";

/** Prefix of the temporary directories of a process. */
function fragmentPrefix(pid: number): string {
  return `${prefix}${pid}-`;
}

/** True if a name is in a temporary directory of this process, so that nobody reads it after a power cut. */
export function isTemporary(name: string): boolean {
  return name.includes(path.sep + fragmentPrefix(process.pid));
}

/** The name of a temporary directory that its owner creates only if it needs it. */
export type ReservedDirectory = Pick<FragmentDirectory, "path"> & { readonly remove: () => Promise<void> };

const removedAtExit = new Set<string>();

function removeAllNow(): void {
  for (const directory of removedAtExit)
    if (existsSync(directory)) rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
}

/**
 * `process.exit()` leaves the owner no time, so the directory is also removed then. After a kill, `sweepOnce` finds it
 * by its name.
 */
function ownDirectory(directory: string): ReservedDirectory {
  if (removedAtExit.add(directory).size === 1) process.on("exit", removeAllNow);
  return {
    path: directory,
    async remove() {
      if (existsSync(directory)) await rm(directory, { recursive: true, force: true, maxRetries: 3 });
      if (removedAtExit.delete(directory) && removedAtExit.size === 0) process.off("exit", removeAllNow);
    },
  };
}

/** `parent`: default is the system's temporary directory. */
export function reserveDirectory(parent?: string): ReservedDirectory {
  return ownDirectory(temporaryName(parent));
}

/** Creates a reserved directory, which only this user can read. */
export async function createPrivateDirectory(directory: string): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 }).catch((cause: NodeJS.ErrnoException) => {
    const remedy = "set spillDirectory or TMPDIR to a writable directory";
    throw new DatasetError("write-failed", `${path.dirname(directory)} cannot be written (${cause.code}); ${remedy}`, {
      cause,
    });
  });
}

/**
 * Creates a directory for files that live as long as their owner. Also removed at the end of the process, or by a later
 * one after a kill.
 */
export async function openSharedDirectory(parent?: string): Promise<FragmentDirectory> {
  const directory = await openFragmentDirectory(parent);
  return { ...directory, ...claimed(ownDirectory(directory.path), Promise.resolve()) };
}

/**
 * Like `openSharedDirectory`, but returns the name at once. The caller creates its subdirectories, and reports their
 * errors.
 */
export function startSharedDirectory(): ReservedDirectory {
  const directory = reserveDirectory();
  return claimed(directory, createPrivateDirectory(directory.path));
}

/** Marks a directory as this process's, as soon as it exists. */
function claimed(directory: ReservedDirectory, creating: Promise<void>): ReservedDirectory {
  const claiming = creating.then(
    () => claimDirectory(directory.path),
    () => undefined,
  );
  return {
    path: directory.path,
    async remove() {
      const socket = await claiming;
      await directory.remove().finally(() => socket?.close());
    },
  };
}

/** Returns a new name for a temporary directory of this process. */
function temporaryName(parent: string = tmpdir()): string {
  return path.resolve(parent, `${fragmentPrefix(process.pid)}${randomUuid()}`);
}

const swept = new Set<string>();

/** A directory for the files of one task. The task removes it. */
export interface FragmentDirectory {
  readonly path: string;
  /** Removes one of its files. */
  removeFile(name: string): Promise<void>;
  remove(): Promise<void>;
}

/** `parent`: default is the system's temporary directory. */
export async function openFragmentDirectory(parent?: string): Promise<FragmentDirectory> {
  await sweepOnce(parent ?? tmpdir());
  if (parent !== undefined) await mkdir(parent, { recursive: true });
  const made = await mkdtemp(path.join(parent ?? tmpdir(), fragmentPrefix(process.pid)));
  return {
    path: made,
    removeFile: (name) => rm(name, { force: true }),
    remove: () => rm(made, { recursive: true, force: true }),
  };
}

/** Reads and removes a small temporary file. undefined: it does not exist. */
export function takeTextFile(file: string): string | undefined {
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, "utf8");
  rmSync(file);
  return text;
}

/** Removes the directories of killed processes: the claimed ones at once, and others after a day. */
export async function sweepOnce(parent: string): Promise<void> {
  if (swept.has(parent)) return;
  swept.add(parent);
  await removeDeadDirectories(parent, { prefix, expires: "all" });
}
