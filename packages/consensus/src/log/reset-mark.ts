import type { Disk } from "../ports/disk.ts";

/**
 * An empty file. Logs of releases that did not call `restore([])` at the start lack it.
 *
 * If `restore` is synchronous, a start compares the machine's `snapshot()` before and after `restore([])`. A difference
 * has two possible causes, and this file tells them apart. With it, an earlier start found no difference, so the state
 * is left over from an earlier process: the replica discards it, and applies the log again. Without it, the constructor
 * has created an initial state that `restore([])` does not load: the replica keeps that state, warns, and takes an
 * early snapshot. Only logs of earlier releases are like that, because such a machine cannot begin a log.
 */
const fileName = "begins-with-reset";

/** Records that a log begins with the state that `restore([])` loads. */
export interface ResetMark {
  readonly isSet: () => Promise<boolean>;
  readonly set: () => Promise<void>;
}

export function resetMarkOn(disk: Disk): ResetMark {
  return {
    isSet: async () => (await disk.read(fileName)) !== undefined,
    async set() {
      const file = await disk.open(fileName);
      await file.close();
      await disk.syncDirectory();
    },
  };
}
