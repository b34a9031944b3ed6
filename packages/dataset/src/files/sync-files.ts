import { open, readdir } from "node:fs/promises";
import path from "node:path";
import { DatasetError } from "../base/dataset-error.ts";
import { isRemote, locate } from "./location.ts";

/**
 * Makes a local directory survive a power loss: its files, and the entries of the directories from it up to `top`. Other stores have
 * done that when a write returns.
 */
export async function syncTree(directory: string, top: string = directory): Promise<void> {
  if (isRemote(directory)) return;
  const [root, last] = [resolved(directory), resolved(top)];
  const names = (await readdir(root, { recursive: true })).map((name) => path.join(root, name));
  for (let name = root; name.startsWith(last) && !names.includes(name); name = path.dirname(name)) names.push(name);
  await Promise.all(names.map(syncEntry));
}

/** Makes the list of entries of a local directory survive a power loss. */
export async function syncDirectory(directory: string): Promise<void> {
  if (!isRemote(directory)) await syncEntry(resolved(directory));
}

/** Makes a local file and its entry in its directory survive a power loss. */
export async function syncFile(file: string): Promise<void> {
  if (!isRemote(file)) await Promise.all([resolved(file), path.dirname(resolved(file))].map(syncEntry));
}

function resolved(name: string): string {
  return path.resolve(locate(name).path);
}

/** Windows and some network file systems cannot sync a directory. */
const unsupported: readonly unknown[] = ["EISDIR", "EPERM", "EINVAL", "ENOTSUP", "EACCES"];

async function syncEntry(name: string): Promise<void> {
  try {
    const file = await open(name, process.platform === "win32" ? "r+" : "r");
    try {
      await file.sync();
    } finally {
      await file.close();
    }
  } catch (thrown) {
    if (unsupported.includes((thrown as NodeJS.ErrnoException).code)) return;
    throw new DatasetError("write-failed", `${name} cannot be synced to disk: ${String(thrown)}`, { cause: thrown });
  }
}

/** Creates a file and its parent directories, atomically and durably. Returns false, and changes nothing, if the file exists. */
export async function createDurably(name: string, content: string, signal?: AbortSignal): Promise<boolean> {
  const { files, path: file } = locate(name, signal);
  await files.makeDirectory(path.dirname(file));
  const isCreated = await files.create(file, content);
  if (isCreated && !isRemote(name)) await syncDirectory(path.dirname(file));
  return isCreated;
}

/** True for an error of {@link createDurably} after which the file was certainly not created. */
export function isCreationDenied(thrown: unknown): boolean {
  const error = DatasetError.from(thrown);
  const { code = "", syscall = "" } = (error.cause ?? {}) as Partial<NodeJS.ErrnoException>;
  return (
    error.code === "write-failed" &&
    ["EACCES", "EROFS", "ENOTDIR"].includes(code) &&
    ["open", "mkdir"].includes(syscall)
  );
}
