import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

export interface PeakMemory {
  /** Heaps, buffers, stacks and compiled code. */
  readonly privateMb: number;
  /** The same, and the pages of executables and other files, which processes share. */
  readonly residentMb: number;
}

function memoryIn(status: string): PeakMemory {
  const mbOf = (name: string): number => (Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)?.[1]) * 1024) / 1e6;
  return { privateMb: mbOf("RssAnon"), residentMb: mbOf("VmHWM") };
}

/** Watches a process until the returned function is called. Linux keeps no peak of private memory, so that is sampled. */
export function watchMemory(processId: number): () => PeakMemory {
  let privateMb = 0;
  const sample = (): PeakMemory => {
    const current = memoryIn(readFileSync(`/proc/${processId}/status`, "utf8"));
    privateMb = Math.max(privateMb, current.privateMb);
    return { privateMb, residentMb: current.residentMb };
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
