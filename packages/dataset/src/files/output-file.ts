import path from "node:path";
import type { QueryScope } from "../base/query-scope.ts";
import { withCommitAtRename } from "./commit-by-rename.ts";
import { DatasetError } from "../base/dataset-error.ts";
import { locate } from "./location.ts";
import { joinPath } from "./paths/join-path.ts";
import type { SaveMode } from "./save-mode.ts";

/**
 * Writes a single file whole or not at all. `write` writes it into a pending directory, and returns its name there and its number of
 * rows. Returns 0 if the file exists and the mode is `ignore`.
 */
export async function writeFile(
  output: string,
  mode: SaveMode,
  write: (pending: string) => Promise<readonly [name: string, rowCount: number]>,
  scope: QueryScope,
): Promise<number> {
  const { signal } = scope;
  const { files, outputs, path: target, nameOf } = locate(output, signal);
  if ((target.endsWith("/") || target.endsWith(path.sep)) && mode !== "ignore") {
    throw new DatasetError("invalid-argument", `with singleFile, the path must not end with a slash, got ${output}`);
  }
  if ((await files.look(target))?.kind === "directory" && mode !== "ignore") {
    throw new DatasetError("output-exists", `${output} is a directory; remove it or choose another name`);
  }
  const pending = await outputs.prepare(target, mode, signal);
  if (pending === undefined) return 0;
  try {
    const [name, rowCount] = await write(nameOf(pending.directory));
    await withCommitAtRename(locate(output).files, scope).rename(joinPath(pending.directory, name), target);
    return rowCount;
  } finally {
    await pending.abort();
  }
}
