import { isMainThread, workerData } from "node:worker_threads";
import { processMemoryBytes, defaultThreadCount } from "./process-memory.ts";

/** Memory that Node.js needs by itself, and for the rows of each task thread. */
const nodeBytes = 128 * 1024 * 1024;

const key = "tutti:nativeBytes";

/** Returns how much memory native libraries may use on each of the task threads of a process. */
export function nativeShareOf(processBytes: number, threadCount: number): number {
  return Math.max(0, (processBytes - nodeBytes) / threadCount - nodeBytes);
}

/** Returns the `workerData` that tells a thread its share. */
export function nativeMemoryData(bytes: number | undefined): Readonly<Record<string, unknown>> {
  return bytes === undefined ? {} : { [key]: bytes };
}

/**
 * Returns how much memory native libraries may use on this thread. On the main thread that is all that Node.js leaves,
 * and on a task thread its share. The limit of a cluster's worker counts as the memory of its process.
 */
export function nativeMemoryBytes(): number {
  if (isMainThread) return processMemoryBytes() - nodeBytes;
  const given = (workerData as Readonly<Record<string, unknown>> | null | undefined)?.[key];
  return typeof given === "number" ? given : nativeShareOf(processMemoryBytes(), defaultThreadCount());
}
