import { concatBytes } from "../core/bytes.ts";
import type { LogDirectory, LogFile, LogStore } from "../ports/log-files.ts";

/** The bytes of a file as blocks, so that a growing file is never copied. */
class MemoryFile {
  readonly #blocks: { readonly start: number; readonly bytes: Uint8Array }[] = [];
  byteCount = 0;

  append(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.#blocks.push({ start: this.byteCount, bytes });
    this.byteCount += bytes.length;
  }

  truncate(byteCount: number): void {
    for (let last = this.#blocks.at(-1); last !== undefined && this.byteCount > byteCount; last = this.#blocks.at(-1)) {
      this.#blocks.pop();
      this.byteCount = last.start;
      if (last.start < byteCount) this.append(last.bytes.subarray(0, byteCount - last.start));
    }
  }

  read(position: number, length: number): Uint8Array {
    const end = Math.min(this.byteCount, position + length);
    const parts: Uint8Array[] = [];
    for (let index = this.#indexOf(position); index < this.#blocks.length; index += 1) {
      const { start, bytes } = this.#blocks[index] as { start: number; bytes: Uint8Array };
      if (start >= end) break;
      parts.push(bytes.subarray(Math.max(0, position - start), Math.min(bytes.length, end - start)));
    }
    // Always a copy, because readers may change the bytes of their records.
    return parts.length === 1 ? concatBytes(parts).slice() : concatBytes(parts);
  }

  /** Index of the block with the byte at `position`. */
  #indexOf(position: number): number {
    let low = 0;
    let high = this.#blocks.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const { start, bytes } = this.#blocks[middle] as { start: number; bytes: Uint8Array };
      if (start + bytes.length <= position) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function openFile(file: MemoryFile): LogFile {
  return {
    byteCount: file.byteCount,
    read: async (position, length) => file.read(position, length),
    write: async (parts, position) => {
      file.truncate(position);
      // A copy, because the caller uses the memory of the parts again.
      for (const part of parts) file.append(new Uint8Array(part));
    },
    truncate: async (byteCount) => file.truncate(byteCount),
    sync: async () => undefined,
    close: async () => undefined,
  };
}

function openDirectory(files: Map<string, MemoryFile>): LogDirectory {
  return {
    list: async () => [...files.keys()],
    open: async (name) => {
      const file = files.get(name) ?? new MemoryFile();
      files.set(name, file);
      return openFile(file);
    },
    read: async (name) => {
      const file = files.get(name);
      return file?.read(0, file.byteCount);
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
    sync: async () => undefined,
  };
}

/** Keeps topics in memory. They end with the process. */
export function createMemoryStore(): LogStore {
  const directories = new Map<string, Map<string, MemoryFile>>();
  return {
    listDirectories: async () => [...new Set([...directories.keys()].map((path) => path.split("/", 1)[0] as string))],
    openDirectory: async (path) => {
      const files = directories.get(path) ?? new Map<string, MemoryFile>();
      directories.set(path, files);
      return openDirectory(files);
    },
    removeDirectory: async (path) => {
      for (const name of directories.keys()) if (name === path || name.startsWith(`${path}/`)) directories.delete(name);
    },
    release: async () => undefined,
  };
}
