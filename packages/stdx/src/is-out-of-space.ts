import { isError } from "./is-error.ts";

/** True if an error, or one of its causes, reports a full disk or an exhausted quota. */
export function isOutOfSpace(thrown: unknown): boolean {
  if (!isError(thrown)) return false;
  // Node.js has no name for EDQUOT of Linux.
  return /^(ENOSPC|EDQUOT|Unknown system error -122)\b/.test(thrown.message) || isOutOfSpace(thrown.cause);
}
