import path from "node:path";
import type { QueryScope } from "../base/queries/query-scope.ts";
import { outputExists, publishByRename } from "./commits/rename/commit-by-rename.ts";
import { DatasetError } from "../base/dataset-error.ts";
import { isTemporary, openFragmentDirectory } from "./fragment-directory.ts";
import { locate } from "./location.ts";
import { joinPath } from "./paths/join-path.ts";
import { cleanUp } from "./publish/clean-up.ts";
import { isDenied } from "./buckets/store-failure.ts";
import type { SaveMode } from "./save-mode.ts";
import { copyFile } from "./copy-file.ts";
import { copyMode } from "./file-modes.ts";
import { localFiles } from "./local-files.ts";
import { openWrite } from "../base/detached/open-write.ts";

/**
 * Writes a single file whole or not at all. `write` writes it into a pending directory, and returns its name there and
 * its number of rows. Returns 0 if the file exists and the mode is `ignore`.
 */
export async function writeFile(
  output: string,
  mode: SaveMode,
  write: (pending: string) => Promise<readonly [name: string, rowCount: number, ...rest: unknown[]]>,
  scope: QueryScope,
): Promise<number> {
  const { signal } = scope;
  const { files, outputs, path: target, nameOf } = locate(output, signal);
  if ((target.endsWith("/") || target.endsWith(path.sep)) && mode !== "ignore") {
    throw new DatasetError("invalid-argument", `with singleFile, the path must not end with a slash, got ${output}`);
  }
  const old = await files.look(target);
  if (old?.kind === "directory" && mode !== "ignore") {
    throw new DatasetError("output-exists", `${output} is a directory; remove it or choose another name`);
  }
  if (files.hasAtomicWrites === true) {
    if (old !== undefined && mode === "ignore") return 0;
    if (old !== undefined && mode === "errorIfExists") throw outputExists(output);
    const local = await openFragmentDirectory();
    try {
      const [name, rowCount] = await write(local.path);
      await storeReceipt(path.join(local.path, name), rowCount, signal);
      await copyFile(path.join(local.path, name), output, {
        signal,
        commit: (close) => scope.changes.apply(close, isDenied),
      });
      return rowCount;
    } finally {
      await cleanUp(local.remove());
    }
  }
  // The owner of a temporary directory is the only reader of its file, and removes it after a failure.
  if (old === undefined && isTemporary(target)) {
    const [name, rowCount] = await write(path.dirname(target));
    await localFiles.rename(path.join(path.dirname(target), name), target);
    return rowCount;
  }
  const pending = await outputs.prepare(target, mode, signal);
  if (pending === undefined) return 0;
  try {
    const [name, rowCount] = await write(nameOf(pending.directory));
    const from = joinPath(pending.directory, name);
    if (files === localFiles && mode === "overwrite") await copyMode(target, [from]);
    await files.sync?.([from]);
    await storeReceipt(nameOf(from), rowCount, signal);
    await publishByRename(locate(output).files, { from, to: target, replaces: mode === "overwrite" }, scope);
    return rowCount;
  } finally {
    await cleanUp(pending.abort());
  }
}

/** A single file confirms a detached write by its content. */
async function storeReceipt(staged: string, rowCount: number, signal: AbortSignal): Promise<void> {
  const open = openWrite();
  if (open?.store !== "files") return;
  open.result = { rowCount };
  await open.begin({ kind: "file", hash: await (await import("./hash-file.ts")).hashFile(staged, signal) });
}
