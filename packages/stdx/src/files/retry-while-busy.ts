import { rename, rm } from "node:fs/promises";
import { retry } from "../retry.ts";

/**
 * Windows and its network shares return these codes while a virus scanner or another reader has a file open.
 * On other systems they are usually permanent, so the wait is shorter.
 */
const busy: readonly unknown[] = ["EPERM", "EACCES", "EBUSY"];

function retryWhileBusy(attempt: () => Promise<void>): Promise<void> {
  return retry(attempt, {
    timeoutMs: process.platform === "win32" ? 5000 : 1000,
    firstDelayMs: 10,
    delayMsMax: 200,
    isRetryable: (thrown) => busy.includes((thrown as NodeJS.ErrnoException).code),
  });
}

/** Renames a file or a directory, and retries while it is busy. Throws the last error of Node.js. */
export function renameWithRetry(source: string, target: string): Promise<void> {
  return retryWhileBusy(() => rename(source, target));
}

/** Removes a file, or with `recursive` a directory, and retries while it is busy. A missing one is no error. */
export function removeWithRetry(name: string, options: { readonly recursive?: boolean } = {}): Promise<void> {
  return retryWhileBusy(() => rm(name, { ...options, force: true }));
}
