import { isError } from "./is-error.ts";

/** True if an error, or one of its causes, reports that a host name does not resolve. */
export function isUnresolvedName(thrown: unknown): boolean {
  if (!isError(thrown)) return false;
  const { code } = thrown as NodeJS.ErrnoException;
  return code === "ENOTFOUND" || code === "EAI_AGAIN" || isUnresolvedName(thrown.cause);
}
