import { stat } from "node:fs/promises";
import { dirname, resolve } from "node:path";

/** If this process is root, returns the other user who owns a path, or else its nearest parent that exists. */
export async function findOtherOwner(path: string): Promise<number | undefined> {
  if (process.geteuid?.() !== 0) return undefined;
  const found = await stat(path).catch(() => undefined);
  if (found !== undefined) return found.uid === 0 ? undefined : found.uid;
  const parent = dirname(resolve(path));
  return parent === path ? undefined : findOtherOwner(parent);
}

/**
 * Warns before root writes into the directory of another user. It is no error, because the server may run as root, too.
 * @internal
 */
export async function warnOfOtherOwner(directory: string, warn: (message: string) => void): Promise<void> {
  const uid = await findOtherOwner(directory);
  if (uid === undefined) return;
  warn(
    `root writes into a directory of user ${uid}, whose server cannot use the new files; before you start it, run chown -R ${uid} on ${directory}`,
  );
}
