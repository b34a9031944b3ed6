import { kinds } from "@tutti/stdx";
import { checkOptions } from "../call-checks.ts";
import type { Disk } from "../ports/disk.ts";

/** Options of {@link createUnsyncedDisk}. */
export interface UnsyncedDiskOptions {
  /**
   * Returns true for files whose syncs do nothing but resolve. Simulates the mistake that a test must find. Default:
   * none.
   */
  readonly neverSyncs?: (name: string) => boolean;
}

/**
 * Wraps a disk so that writes stay in the memory of the process until they are synced.
 *
 * On an ordinary disk, the page cache survives `kill -9`, so a program that forgets to sync loses nothing. On this disk
 * it loses everything. For tests with real processes; simulated ones have their own disk.
 *
 * ```ts
 * import { createMemoryDisk } from "@tutti/consensus";
 * import { createUnsyncedDisk } from "@tutti/consensus/sim";
 *
 * const inner = createMemoryDisk();
 * const file = await createUnsyncedDisk(inner).open("log");
 * await file.write(Uint8Array.of(1, 2), 0);
 * console.log((await inner.read("log"))?.length); // => 0
 * await file.sync();
 * console.log((await inner.read("log"))?.length); // => 2
 * ```
 */
export function createUnsyncedDisk(disk: Disk, { neverSyncs }?: UnsyncedDiskOptions): Disk;
export function createUnsyncedDisk(disk: Disk, options: UnsyncedDiskOptions = {}): Disk {
  options ??= {};
  checkOptions("createUnsyncedDisk", options, { neverSyncs: kinds.callback });
  const { neverSyncs = () => false } = options;
  return {
    ...disk,
    open: async (name) => {
      const file = await disk.open(name);
      let held: { readonly bytes: Uint8Array; readonly offset: number }[] = [];
      return {
        write: async (bytes, offset) => {
          held.push({ bytes: bytes.slice(), offset });
        },
        sync: async () => {
          if (neverSyncs(name)) return;
          const due = held;
          held = [];
          for (const { bytes, offset } of due) await file.write(bytes, offset);
          await file.sync();
        },
        close: () => file.close(),
      };
    },
  };
}
