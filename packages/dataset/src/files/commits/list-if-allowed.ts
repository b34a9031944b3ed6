import { detailOf } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import type { FileAccess, FileEntry } from "../file-access.ts";

/**
 * Lists a directory that the reader has not named. It counts as empty if it is missing, or if the reader may not list
 * it.
 */
export async function listIfAllowed(files: Pick<FileAccess, "list">, directory: string): Promise<readonly FileEntry[]> {
  return await files.list(directory).catch((thrown: unknown) => {
    // Rights may be limited to the file or the partition that the caller named.
    const isMissing = thrown instanceof DatasetError && thrown.code === "not-found";
    if (isMissing || detailOf(thrown, "denied") !== undefined) return [];
    throw thrown;
  });
}
