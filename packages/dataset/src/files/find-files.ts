import path from "node:path";
import { DatasetError } from "../base/dataset-error.ts";
import type { FileAccess, FileEntry } from "./file-access.ts";
import { locate } from "./location.ts";

/** A file to read, with its size and time when it was found. */
export interface FoundFile {
  /** With the scheme of the path that was searched. */
  readonly path: string;
  /** The directory that the caller named. `name=value` directories below it are columns. */
  readonly directory: string;
  readonly bytes: number;
  readonly modifiedMs: number;
}

/**
 * Finds the files of a path: a single file, the files of a directory, or the matches of a glob, ordered by name. A name that exists is
 * that name, whatever characters it has. Skips hidden files in directories and globs, as Spark does. Their names begin with `.` or
 * `_`, such as `_SUCCESS`.
 */
export async function findFiles(pattern: string): Promise<readonly FoundFile[]> {
  const { files, path: name, nameOf } = locate(pattern);
  const named = await files.look(name);
  if (named?.kind === "file") return [{ ...named, path: pattern, directory: nameOf(path.dirname(name)) }];
  const { directory, entries } =
    named?.kind === "directory" ? await entriesOf(files, name) : await matchesOf(files, name);
  const found: FoundFile[] = [];
  const shown = entries.filter((one) => !isHidden(path.basename(one.name)));
  for (const one of shown.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const status = one.status ?? (await files.look(one.name));
    if (status?.kind === "file") found.push({ ...status, path: nameOf(one.name), directory: nameOf(directory) });
  }
  if (found.length > 0) return found;
  if (named?.kind === "directory") return [];
  throw new DatasetError("not-found", `${pattern} does not exist, and matches no files`);
}

/** Finds the files for an RDD. Refuses a directory that has only directories, because its files are not read. */
export async function findDirectFiles(pattern: string): Promise<readonly FoundFile[]> {
  const found = await findFiles(pattern);
  if (found.length > 0) return found;
  const { files, path: name } = locate(pattern);
  const inner = (await files.list(name)).find((entry) => entry.kind === "directory" && !isHidden(entry.name));
  if (inner === undefined) return [];
  throw new DatasetError(
    "not-found",
    `${pattern} contains only directories, such as ${inner.name}; use a glob such as ${path.join(name, "*", "*")}, or read a frame`,
  );
}

interface Matches {
  readonly directory: string;
  /** With whole names. */
  readonly entries: readonly Pick<FileEntry, "name" | "status">[];
}

async function entriesOf(files: FileAccess, directory: string): Promise<Matches> {
  const entries = await files.list(directory);
  return { directory, entries: entries.map((entry) => ({ ...entry, name: path.join(directory, entry.name) })) };
}

/** Matches a glob below the deepest directory whose name exists as it stands. */
async function matchesOf(files: FileAccess, pattern: string): Promise<Matches> {
  const parts = pattern.split(/(?<=[/\\])/);
  let directory = "";
  let depth = 0;
  for (; depth < parts.length - 1; depth += 1) {
    const next = `${directory}${parts[depth]}`;
    if ((await files.look(next))?.kind !== "directory") break;
    directory = next;
  }
  const entries: { readonly name: string }[] = [];
  for await (const name of files.match(directory || ".", parts.slice(depth).join(""))) {
    entries.push({ name: directory === "" ? name : path.join(directory, name) });
  }
  return { directory: directory || ".", entries };
}

/** Finds the files of several paths. Searches a directory without files recursively, because it holds partitioned data. */
export async function findFilesDeep(patterns: readonly string[]): Promise<readonly FoundFile[]> {
  const lists = await Promise.all(
    patterns.map(async (pattern) => {
      const found = await findFiles(pattern);
      return found.length > 0 ? found : await filesBelow(pattern, pattern);
    }),
  );
  return lists.flat();
}

async function filesBelow(directory: string, top: string): Promise<readonly FoundFile[]> {
  const { files, path: name, nameOf } = locate(directory);
  const shown = (await files.list(name)).filter((entry) => !isHidden(entry.name));
  const lists = await Promise.all(
    shown
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .map(async (entry) => {
        const full = path.join(name, entry.name);
        if (entry.kind === "directory") return await filesBelow(nameOf(full), top);
        const status = entry.status ?? (await files.look(full));
        return status === undefined ? [] : [{ ...status, path: nameOf(full), directory: top }];
      }),
  );
  return lists.flat();
}

function isHidden(baseName: string): boolean {
  return /^[._]/.test(baseName);
}
