import { isError, isOutOfSpace } from "@tutti/stdx";

/**
 * True if an error, or one of its causes, reports that the process or the system has no free file descriptor.
 * @internal
 */
export function isOutOfFiles(thrown: unknown): boolean {
  return isError(thrown) && (/^(\w+ )?E[MN]FILE\b/.test(thrown.message) || isOutOfFiles(thrown.cause));
}

/** True for a lack of disk space or of file descriptors. Both are temporary. */
export function isShortage(thrown: unknown): boolean {
  return isOutOfSpace(thrown) || isOutOfFiles(thrown);
}
