import { chmodSync, existsSync, readdirSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { makeDirectoryDurably } from "@tutti/stdx/files";
import { CoordError } from "../coord-error.ts";
import { hasData } from "../server/state/locate-data.ts";

/** Mode of the files of a tree. On Linux it has the sticky bit, because systemd-tmpfiles spares such files. */
export const fileMode: number = process.platform === "linux" ? 0o1600 : 0o600;

/** Time that `rm -r` may need for the folder. It would fail if a missing file were created again earlier. */
export const removalMsMax = 200;

/** Cleaners remove files after days without a change. */
const ageMsMax = 60 * 60_000;

/**
 * Returns the folder of the tree in a shared directory. The directory itself may have other files and any permissions.
 */
export function treeFolderOf(directory: string): string {
  return join(directory, "tutti-coord");
}

/** Creates the folder of the tree if it is missing, and makes sure that only this user has access. */
export async function openTreeFolder(directory: string): Promise<string> {
  const folder = treeFolderOf(directory);
  if (!existsSync(folder)) await createTreeFolder(directory);
  const user = process.geteuid?.();
  const { uid, mode } = statSync(folder);
  // This applies to root, too, because the owner could not open the files that root creates.
  if (user !== undefined && uid !== user) {
    const remedy = "run all processes as that user, or start a server and connect by its address";
    const problem = `${folder} belongs to user ${uid}, but this is user ${user}`;
    throw new CoordError("storage-foreign", `${problem}: ${remedy}${user === 0 ? "" : `. ${remedyOfSudo(folder)}`}`);
  }
  if (user !== undefined && (mode & 0o077) !== 0) chmodSync(folder, 0o700);
  writeIgnoreFile(folder);
  return folder;
}

async function createTreeFolder(directory: string): Promise<void> {
  try {
    if (await hasData(directory)) {
      const remedy = "connect to that server by its address, or use another directory";
      throw new CoordError("storage-foreign", `${directory} has the data of a server: ${remedy}`);
    }
    // With the mode of the folder, a run under sudo would also keep the user out of its parents.
    await makeDirectoryDurably(directory);
    await makeDirectoryDurably(treeFolderOf(directory), 0o700);
  } catch (thrown) {
    const cause = ((thrown as Error).cause ?? thrown) as NodeJS.ErrnoException;
    if (cause.code !== "EACCES" || process.geteuid === undefined) throw thrown;
    const remedy = existsSync(directory)
      ? remedyOfSudo(directory)
      : "Create the directory, and give it to this user with chown";
    throw new Error(`${cause.message}. ${remedy}`, { cause });
  }
}

function remedyOfSudo(path: string): string {
  const quoted = `'${path.replaceAll("'", String.raw`'\''`)}'`;
  return `If a run under sudo has created it, end that run, and then: sudo chown -R ${process.geteuid?.()} ${quoted}`;
}

/** Keeps the folder out of `git add`, `git clean` without `-x`, and `npm pack`. */
function writeIgnoreFile(folder: string): void {
  const file = join(folder, ".gitignore");
  try {
    if (!statSync(file, { throwIfNoEntry: false })?.size) writeFileSync(file, "*\n", { mode: fileMode });
  } catch {
    // The disk may be full. The next member tries again.
  }
}

/**
 * Renews the times of all files if `witness`, a file of the caller, is an hour old. So cleaners of old files spare
 * them.
 */
export function keepFresh(folder: string, witness: string): void {
  const now = new Date();
  try {
    if (now.getTime() - statSync(join(folder, witness)).mtimeMs < ageMsMax) return;
    // The witness is last, so that the next call continues after a failure.
    const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) => name !== witness);
    for (const name of [".", ...names, witness]) utimesSync(join(folder, name), now, now);
  } catch {
    // A member has just removed its file.
  }
}

export function removedErrorOf(folder: string): CoordError {
  const remedy = "connect again, and remove the directory only while no process uses it";
  return new CoordError("storage-foreign", `${folder} was removed or replaced while it was in use: ${remedy}`);
}
