import { checkArguments } from "../call-checks.ts";
import type { Disk } from "../ports/disk.ts";

interface MemoryFile {
  /** The buffer is longer than the file, so that the file can grow. */
  bytes: Uint8Array;
  length: number;
}

/**
 * A disk in memory, for tests, examples and replicas that need not survive their process. Writes are durable at once.
 *
 * ```ts
 * import { createMemoryDisk } from "@tutti/consensus";
 *
 * const disk = createMemoryDisk();
 * const file = await disk.open("log.1");
 * await file.write(Uint8Array.of(1, 2, 3), 0);
 * console.log(await disk.read("log.1")); // => Uint8Array(3) [ 1, 2, 3 ]
 * ```
 */
export function createMemoryDisk(): Disk {
  checkArguments("createMemoryDisk", arguments, 0);
  const files = new Map<string, MemoryFile>();
  return {
    list: async () => [...files.keys()],
    read: async (name) => {
      const file = files.get(name);
      return file?.bytes.slice(0, file.length);
    },
    open: async (name) => {
      const file = files.get(name) ?? { bytes: new Uint8Array(0), length: 0 };
      files.set(name, file);
      return {
        write: async (bytes, offset) => {
          const end = offset + bytes.length;
          if (end > file.bytes.length) {
            // Double the buffer, because a growing file gets many small writes.
            const grown = new Uint8Array(Math.max(end, 2 * file.bytes.length));
            grown.set(file.bytes);
            file.bytes = grown;
          }
          file.bytes.set(bytes, offset);
          file.length = Math.max(file.length, end);
        },
        sync: async () => undefined,
        close: async () => undefined,
      };
    },
    rename: async (source, target) => {
      const file = files.get(source);
      if (file === undefined) throw new Error(`cannot rename ${source}: no such file`);
      files.delete(source);
      files.set(target, file);
    },
    remove: async (name) => {
      files.delete(name);
    },
    syncDirectory: async () => undefined,
  };
}
