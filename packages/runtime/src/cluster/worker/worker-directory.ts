import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import path from "node:path";
import { claimDirectory, removeDeadDirectories } from "@tutti/link/owned-directory";
import { messageOf } from "@tutti/stdx";
import { RuntimeError } from "../../runtime-error.ts";

const prefix = "tutti-worker-";

export interface WorkerDirectory {
  readonly path: string;
  remove(): Promise<void>;
}

/** Creates the directory of a worker's blocks, and removes those of dead workers beside it. */
export async function openWorkerDirectory(parent: string): Promise<WorkerDirectory> {
  const directory = createDirectoryIn(parent);
  const socket = await claimDirectory(directory);
  const cleaning = removeDeadDirectories(parent, { prefix });
  return {
    path: directory,
    async remove() {
      rmSync(directory, { recursive: true, force: true });
      socket?.close();
      await cleaning;
    },
  };
}

function createDirectoryIn(parent: string): string {
  try {
    mkdirSync(path.resolve(parent), { recursive: true });
    return mkdtempSync(path.resolve(parent, prefix));
  } catch (cause) {
    const rule = "the worker's directory (--directory) must be a writable folder";
    throw new RuntimeError("invalid-argument", `${rule}, got ${parent}: ${messageOf(cause)}`, { cause });
  }
}
