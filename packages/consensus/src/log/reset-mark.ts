import type { Disk } from "../ports/disk.ts";

/** An empty file. Logs of releases that did not call `restore([])` at the start lack it. */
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
