import { statSync } from "node:fs";

/** Modes for new entries of a directory. The umask still applies. */
export interface EntryModes {
  readonly file: number;
  readonly folder: number;
}

const setGroupId = 0o2000;

/**
 * Returns the modes for data in a directory. Only the owner gets access, unless the directory is shared with its group:
 * it has the setgid bit, or its group can enter it and other users cannot.
 */
export function entryModesIn(directory: string): EntryModes {
  let mode = 0;
  try {
    ({ mode } = statSync(directory));
  } catch {
    // The creation of the entry reports the failure.
  }
  const isShared = (mode & 0o010) !== 0 && ((mode & setGroupId) !== 0 || (mode & 0o001) === 0);
  return isShared ? { file: 0o660, folder: 0o770 } : { file: 0o600, folder: 0o700 };
}
