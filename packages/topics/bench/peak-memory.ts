import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

export interface PeakMemory {
  /** Heaps, buffers, stacks and compiled code. */
  readonly privateMb: number;
  /** Pages of executables and other files. Processes share them, and the system may drop them at any time. */
  readonly sharedMb: number;
}

function memoryIn(status: string): PeakMemory {
  const mbOf = (name: string): number => (Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)?.[1]) * 1024) / 1e6;
  return { privateMb: mbOf("RssAnon"), sharedMb: mbOf("RssFile") };
}

/**
 * Samples a process until the returned function is called. Linux's own peak of resident memory would be too low, because
 * it drops shared pages during a long run.
 */
export function watchMemory(processId: number): () => PeakMemory {
  const peak = { privateMb: 0, sharedMb: 0 };
  const sample = (): PeakMemory => {
    const current = memoryIn(readFileSync(`/proc/${processId}/status`, "utf8"));
    peak.privateMb = Math.max(peak.privateMb, current.privateMb);
    peak.sharedMb = Math.max(peak.sharedMb, current.sharedMb);
    return peak;
  };
  const timer = setInterval(sample, 200).unref();
  return () => {
    clearInterval(timer);
    return sample();
  };
}

/** Returns the memory of Node.js with a module that loads nothing. */
export function emptyProcessMemory(): PeakMemory {
  const program = 'const fs = process.getBuiltinModule("fs"); fs.writeSync(1, fs.readFileSync("/proc/self/status"));';
  return memoryIn(spawnSync(process.execPath, ["--input-type=module", "-e", program], { encoding: "utf8" }).stdout);
}
