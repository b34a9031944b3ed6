import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { isOutOfFiles } from "@tutti/consensus/internal";
import { readFileLimit } from "@tutti/stdx/server";

/** Numbers of open files of this process; undefined where the system does not tell. */
export interface OpenFiles {
  readonly count: number;
  readonly countMax: number;
}

/** Reads the open files and their limit from Linux. Both take some microseconds. */
export function openFiles(): OpenFiles | undefined {
  try {
    // One of the entries is the directory itself.
    return { count: readdirSync("/proc/self/fd").length - 1, countMax: readFileLimit() ?? 0 };
  } catch {
    return undefined;
  }
}

/** Sizes of a server's files in bytes. */
export interface DataSizes {
  readonly snapshots: number;
  readonly log: number;
}

/**
 * Returns the sizes of the snapshots and of the log. There are only a few files. Both are 0 while no
 * descriptor is free.
 */
export function dataSizesOf(directory: string | undefined): DataSizes {
  const sizes = { snapshots: 0, log: 0 };
  if (directory === undefined) return sizes;
  for (const name of listFiles(directory)) {
    // A file may be deleted after it was listed.
    const bytes = statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0;
    if (name.startsWith("snapshot-")) sizes.snapshots += bytes;
    if (name.startsWith("log-")) sizes.log += bytes;
  }
  return sizes;
}

function listFiles(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch (thrown) {
    if (isOutOfFiles(thrown)) return [];
    throw thrown;
  }
}
