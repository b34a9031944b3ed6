import path from "node:path";
import type { OutputPart } from "./commits/output-committer.ts";
import type { FilePlace } from "./publish/publish-steps.ts";

/** Returns where the files of a part go, relative to the output. */
export function placesOf({ attempt, kind, name }: OutputPart, inside: readonly string[]): FilePlace[] {
  if (kind === "file") return [{ from: attempt, to: name }];
  return inside
    .filter((file) => file.startsWith(`${attempt}/`))
    .map((file) => {
      const below = file.slice(attempt.length + 1);
      return {
        from: file,
        to: path.posix.join(path.posix.dirname(below), renamePart(path.posix.basename(below), name)),
      };
    });
}

function renamePart(file: string, name: string): string {
  return file.replace(/^part/, name);
}

/** For files that are added to an output: `part-00000.parquet` becomes `part-00000-<id>.parquet`. */
export function uniqueName(name: string, id: string): string {
  return path.posix.join(path.posix.dirname(name), path.posix.basename(name).replace(/^([^.]*)/, `$1-${id}`));
}
