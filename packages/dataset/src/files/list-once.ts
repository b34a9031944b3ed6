import path from "node:path";
import type { FileAccess, FileEntry } from "./file-access.ts";
import { parsePartitionName } from "./paths/partition-name.ts";

/**
 * Returns a `list` that remembers its results, because the expansion of a glob and the selection of files need the same directories.
 * `readsPartitions`: all partitions of a listed directory will be listed, too, so an object store lists them at once.
 */
export function listOnce(
  files: FileAccess,
  { readsPartitions }: { readonly readsPartitions: boolean },
): FileAccess["list"] {
  const known = new Map<string, Promise<readonly FileEntry[]>>();
  const listCommitted = async (directory: string): Promise<ReadonlyMap<string, readonly FileEntry[]>> =>
    (await files.listCommitted?.(directory)) ?? new Map([["", await files.list(directory)]]);
  const list = async (directory: string): Promise<readonly FileEntry[]> => {
    let tree = await listCommitted(directory);
    if (readsPartitions && files.listBelow !== undefined && tree.size === 1 && hasOnlyPartitions(tree.get("") ?? []))
      tree = await files.listBelow(directory);
    // A writer may have changed the directory between the two listings.
    if (!tree.has("")) tree = await listCommitted(directory);
    for (const [name, inner] of tree) {
      if (name !== "") known.set(path.join(directory, name, "/"), Promise.resolve(inner));
    }
    return tree.get("") ?? [];
  };
  return (directory) => {
    const key = path.join(directory, "/");
    const entries = known.get(key) ?? list(directory);
    known.set(key, entries);
    return entries;
  };
}

/** Other directories may hold any number of files that are not read. */
function hasOnlyPartitions(entries: readonly FileEntry[]): boolean {
  const directories = entries.filter(({ kind }) => kind === "directory");
  return directories.length > 1 && directories.every(({ name }) => parsePartitionName(name) !== undefined);
}
