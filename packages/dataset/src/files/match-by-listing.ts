import path from "node:path";
import type { FileAccess } from "./file-access.ts";

/** Finds the names below a directory that match a glob, for stores that only list directories. */
export async function* matchByListing(
  files: Pick<FileAccess, "list">,
  directory: string,
  pattern: string,
): AsyncGenerator<string> {
  const depth = pattern.includes("**") ? Infinity : pattern.split("/").length;
  const pending = [""];
  for (let below = pending.pop(); below !== undefined; below = pending.pop()) {
    for (const { name, kind } of await files.list(path.posix.join(directory, below))) {
      const whole = path.posix.join(below, name);
      // A pattern that ends with a slash matches only directories.
      if (path.posix.matchesGlob(kind === "directory" && pattern.endsWith("/") ? `${whole}/` : whole, pattern))
        yield whole;
      if (kind === "directory" && whole.split("/").length < depth) pending.push(whole);
    }
  }
}
