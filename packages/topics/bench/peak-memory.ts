import { spawnSync } from "node:child_process";
import { memoryInStatus, memoryOfProcess, type ResidentMemory } from "@tutti/testkit";

export type PeakMemory = Pick<ResidentMemory, "privateBytes" | "sharedBytes">;

/**
 * Samples a process until the returned function is called. Linux's own peak of resident memory would be too low, because
 * it drops shared pages during a long run.
 */
export function watchMemory(processId: number): () => PeakMemory {
  const peak = { privateBytes: 0, sharedBytes: 0 };
  const sample = (): PeakMemory => {
    const current = memoryOfProcess(processId);
    peak.privateBytes = Math.max(peak.privateBytes, current.privateBytes);
    peak.sharedBytes = Math.max(peak.sharedBytes, current.sharedBytes);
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
  return memoryInStatus(
    spawnSync(process.execPath, ["--input-type=module", "-e", program], { encoding: "utf8" }).stdout,
  );
}

export function describePeak(name: string, { privateBytes, sharedBytes }: PeakMemory): string {
  const mbOf = (byteCount: number): string => `${(byteCount / 1e6).toFixed(0)} MB`;
  return `peak memory of ${name}: ${mbOf(privateBytes)} private, ${mbOf(sharedBytes)} shared`;
}
