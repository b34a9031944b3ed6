import { readFileSync } from "node:fs";

let known: number | undefined;

/** Returns the limit of open files of this process. undefined: it is unknown, because only Linux reports it cheaply. */
export function readFileLimit(): number | undefined {
  try {
    const [, limit] = /^Max open files\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8")) ?? [];
    return (known = limit === undefined ? undefined : Number(limit));
  } catch {
    // The read itself needs a descriptor.
    return known;
  }
}

/**
 * Returns how many connections leave a server descriptors for its files, its links and Node.js. `takenCount`: the
 * descriptors that it needs besides those.
 */
export function connectionsWithin(fileLimit: number | undefined, takenCount: number = 0): number {
  if (fileLimit === undefined) return Infinity;
  const reserve = Math.min(1024, Math.max(64, Math.floor(fileLimit / 4)));
  return Math.max(8, fileLimit - reserve - takenCount);
}
