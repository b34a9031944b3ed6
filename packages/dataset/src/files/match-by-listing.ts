import path from "node:path";
import type { FileAccess } from "./file-access.ts";

/** Finds the names below a directory that match a glob, for stores that only list directories. */
export async function* matchByListing(
  files: Pick<FileAccess, "list" | "join">,
  directory: string,
  pattern: string,
): AsyncGenerator<string> {
  const parts = pattern.split("/");
  const depth = pattern.includes("**") ? Infinity : parts.length;
  // From the first of these on, a part of the pattern does not stand for exactly one level.
  const end = parts.findIndex((part) =>
    /\*\*|[{(]|^\.{0,2}$/.test(part.replaceAll(/\{[^{}*.,]+(,[^{}*.,]+)*\}/g, "x")),
  );
  const levels = end < 0 ? parts : parts.slice(0, end);
  const pending = [""];
  for (let below = pending.pop(); below !== undefined; below = pending.pop()) {
    for (const { name, kind } of await files.list(
      files.join?.(directory, below) ?? path.posix.join(directory, below),
    )) {
      const whole = path.posix.join(below, name);
      // A pattern that ends with a slash matches only directories.
      if (path.posix.matchesGlob(kind === "directory" && pattern.endsWith("/") ? `${whole}/` : whole, pattern))
        yield whole;
      const level = whole.split("/").length;
      if (kind !== "directory" || level >= depth) continue;
      const part = levels[level - 1];
      if (part === undefined || path.posix.matchesGlob(name, part)) pending.push(whole);
    }
  }
}
