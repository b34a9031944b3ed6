import { DatasetError } from "../base/dataset-error.ts";

/** The store cannot create a file only if its name is free. */
export class UnsupportedCreation extends DatasetError {
  static override readonly name: string = DatasetError.name;
}

/** The codes of `link` on a file system without hard links. FAT gives EPERM on Linux, and EISDIR on Windows. */
const withoutLinks: readonly unknown[] = ["ENOTSUP", "ENOSYS", "EPERM", "EISDIR"];

/** Returns the error for a local file that could not be created. */
export function creationFailure(name: string, cause: unknown): DatasetError {
  const { code, syscall } = cause as NodeJS.ErrnoException;
  if (syscall !== "link" || !withoutLinks.includes(code))
    return new DatasetError("write-failed", `${name} cannot be written: ${String(cause)}`, { cause });
  return new UnsupportedCreation(
    "write-failed",
    `${name} cannot be written, because its file system has no hard links (${code}); tables, checkpoints and dynamic overwrites need them, so use a local disk, NFS, a bucket or HDFS`,
    { cause },
  );
}

/** True for an error of `createDurably` after which the file was certainly not created. */
export function isCreationDenied(thrown: unknown): boolean {
  if (thrown instanceof UnsupportedCreation) return true;
  const error = DatasetError.from(thrown);
  const { code = "", syscall = "" } = (error.cause ?? {}) as Partial<NodeJS.ErrnoException>;
  return (
    error.code === "write-failed" &&
    ["EACCES", "EROFS", "ENOTDIR"].includes(code) &&
    ["open", "mkdir"].includes(syscall)
  );
}
