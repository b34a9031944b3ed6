import { readFileSync } from "node:fs";

/** Resident memory of a process on Linux. */
export interface ResidentMemory {
  readonly bytes: number;
  readonly peakBytes: number;
  /** Heaps, buffers, stacks and compiled code. */
  readonly privateBytes: number;
  /** Pages of executables and other files. Processes share them, and the system may drop them at any time. */
  readonly sharedBytes: number;
}

/** Parses the text of `/proc/<id>/status`. */
export function memoryInStatus(status: string): ResidentMemory {
  const bytesOf = (name: string): number => Number(new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(status)?.[1]) * 1024;
  return {
    bytes: bytesOf("VmRSS"),
    peakBytes: bytesOf("VmHWM"),
    privateBytes: bytesOf("RssAnon"),
    sharedBytes: bytesOf("RssFile"),
  };
}

export function memoryOfProcess(processId: number): ResidentMemory {
  return memoryInStatus(readFileSync(`/proc/${processId}/status`, "utf8"));
}
