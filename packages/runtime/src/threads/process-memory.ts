import { readFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";

/** Facts that determine the memory of a process. */
export interface MemoryFacts {
  readonly machineBytes: number;
  /**
   * `process.constrainedMemory()`, which knows only the innermost cgroup. 0, or more than the machine has: no limit.
   */
  readonly constrainedBytes: number;
  /** Returns the text of a file. undefined: there is no such file. */
  readonly readText: (path: string) => string | undefined;
}

/** Returns how much memory this process may use: that of the machine, or less in a container. */
export function processMemoryBytes(): number {
  return memoryBytesOf({
    machineBytes: totalmem(),
    constrainedBytes: process.constrainedMemory(),
    readText: readTextIfThere,
  });
}

/** Memory of the main thread, and of each other thread, before there are any rows. */
export const mainBytes: number = 128 * 1024 * 1024;
export const threadBytes: number = 64 * 1024 * 1024;

/**
 * Returns one thread for each core, but no more than fit into memory, because a container may see all cores of its
 * host.
 */
export function defaultThreadCount(
  memoryBytes: number = processMemoryBytes(),
  coreCount: number = availableParallelism(),
): number {
  return Math.max(1, Math.min(coreCount, Math.floor((memoryBytes - mainBytes) / threadBytes)));
}

/** Returns the least of the machine's memory and the limits of all cgroups around the process. */
export function memoryBytesOf({ machineBytes, constrainedBytes, readText }: MemoryFacts): number {
  const groups = (readText("/proc/self/cgroup") ?? "").split("\n").flatMap(limitFilesOf);
  const limits = groups.flatMap((file) => limitsIn(readText(file) ?? ""));
  return [machineBytes, constrainedBytes, ...limits].reduce((least, one) => (one > 0 ? Math.min(least, one) : least));
}

/**
 * Returns the files that limit memory for a line `<id>:<controllers>:<path>` of `/proc/self/cgroup`. Inside a container
 * the path may be that of the host. Then only the files of the outermost folder exist, and they have the container's
 * limit.
 */
function limitFilesOf(line: string): string[] {
  const [, controllers, ...path] = line.split(":");
  if (controllers === undefined) return [];
  const isFirst = controllers.split(",").includes("memory");
  if (!isFirst && controllers !== "") return [];
  const folders = foldersOf(path.join(":"));
  if (isFirst) return folders.flatMap((one) => [`/sys/fs/cgroup/memory${one}/memory.limit_in_bytes`]);
  const names = ["memory.max", "memory.high"];
  const roots = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified"];
  return roots.flatMap((root) => folders.flatMap((one) => names.map((name) => `${root}${one}/${name}`)));
}

/** Returns a folder and all folders around it: `/a/b`, `/a` and the root. */
function foldersOf(path: string): string[] {
  const parts = path.split("/").filter((part) => part !== "" && part !== "..");
  return [...parts.map((_, index) => `/${parts.slice(0, parts.length - index).join("/")}`), ""];
}

/** Returns no limit for `max` and other text that is not a number. */
function limitsIn(text: string): number[] {
  const bytes = Number.parseInt(text, 10);
  return Number.isNaN(bytes) ? [] : [bytes];
}

function readTextIfThere(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    // Other systems have no such files, and a cgroup may have no limit.
    return undefined;
  }
}
