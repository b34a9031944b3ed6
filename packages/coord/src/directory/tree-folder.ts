import { chmodSync, existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { makeDirectoryDurably } from "@tutti/stdx/files";
import { CoordError } from "../coord-error.ts";
import { hasData } from "../server/locate-data.ts";

/** Returns the folder of the tree in a shared directory. The directory itself may have other files and any permissions. */
export function treeFolderOf(directory: string): string {
  return join(directory, "tutti-coord");
}

/** Creates the folder of the tree if it is missing, and makes sure that only this user has access. */
export async function openTreeFolder(directory: string): Promise<string> {
  const folder = treeFolderOf(directory);
  if (!existsSync(folder)) {
    if (await hasData(directory)) {
      const remedy = "connect to that server by its address, or use another directory";
      throw new CoordError("storage-foreign", `${directory} has the data of a server: ${remedy}`);
    }
    await makeDirectoryDurably(folder, 0o700);
  }
  const user = process.geteuid?.();
  if (user === undefined) return folder;
  const { uid, mode } = statSync(folder);
  // This applies to root, too, because the owner could not open the files that root creates.
  if (uid !== user) {
    const remedy = "run all processes as that user, or start a server and connect by its address";
    throw new CoordError("storage-foreign", `${folder} belongs to user ${uid}, but this is user ${user}: ${remedy}`);
  }
  if ((mode & 0o077) !== 0) chmodSync(folder, 0o700);
  return folder;
}
