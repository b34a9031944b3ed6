import { fdatasync, read, readSync, writev, writevSync } from "node:fs";
import type { FileHandle } from "node:fs/promises";
import { BlockingBudget } from "@tutti/stdx/files";
import type { LogFile } from "../ports/log-files.ts";
import { buffers } from "./buffer-pool.ts";
import type { DiskSpace } from "./disk-space.ts";
import { idleClock } from "./idle-clock.ts";
import type { CachedFile, OpenFiles } from "./open-files.ts";
import { ReadsAhead } from "./reads-ahead.ts";

/** Larger reads and writes always use the thread pool. */
const blockingBytesMax = 65_536;
/** At most this many parts in one call. Systems refuse more. */
const partsMax = 1024;

// The limits of both are for the whole process.
const budget = new BlockingBudget(idleClock);
const readsAhead = new ReadsAhead(idleClock);

/** Every request waits for these calls. The callback functions take half the time of the methods of a FileHandle. */
function inThreadPool<Result>(call: (done: (error: Error | null, result: Result) => void) => void): Promise<Result> {
  return new Promise((resolve, reject) => call((error, result) => (error === null ? resolve(result) : reject(error))));
}

/** Returns the parts without their first bytes. */
function partsAfter(parts: readonly Uint8Array[], byteCount: number): readonly Uint8Array[] {
  let rest = byteCount;
  for (const [index, part] of parts.entries()) {
    if (rest < part.length) return [part.subarray(rest), ...parts.slice(index + 1)];
    rest -= part.length;
  }
  return [];
}

async function withHandle<Result>(
  files: OpenFiles,
  file: CachedFile,
  run: (handle: FileHandle) => Promise<Result>,
): Promise<Result> {
  try {
    const handle = files.acquire(file);
    return await run(handle instanceof Promise ? await handle : handle);
  } finally {
    files.release(file);
  }
}

/** A file of a log on a real disk. */
export class DiskFile implements LogFile {
  readonly byteCount: number;
  readonly #files: OpenFiles;
  readonly #file: CachedFile;
  readonly #space: DiskSpace;
  /** Position from which the bytes were written last, so that the page cache probably has them. */
  #cachedFrom = Number.POSITIVE_INFINITY;

  private constructor(files: OpenFiles, file: CachedFile, byteCount: number, space: DiskSpace) {
    this.#files = files;
    this.#space = space;
    this.#file = file;
    this.byteCount = byteCount;
  }

  static async open(files: OpenFiles, path: string, space: DiskSpace): Promise<DiskFile> {
    const file = await files.open(path, space.shortage);
    const { size } = await withHandle(files, file, (handle) => handle.stat());
    return new DiskFile(files, file, size, space);
  }

  read(position: number, length: number): Promise<Uint8Array> {
    return readsAhead.take({ file: this, position, length }) ?? this.#read(position, length);
  }

  readAhead(position: number, length: number): void {
    readsAhead.begin({ file: this, position, length }, () => this.#readInThreadPool(buffers.take(length), position));
  }

  #read(position: number, length: number): Promise<Uint8Array> {
    const buffer = buffers.take(length);
    const { handle } = this.#file;
    const isQuick = handle !== undefined && position >= this.#cachedFrom && length <= blockingBytesMax;
    const count = isQuick ? budget.tryRun(() => readSync(handle.fd, buffer, 0, length, position)) : undefined;
    return count === length ? Promise.resolve(buffer) : this.#readInThreadPool(buffer, position);
  }

  #readInThreadPool(buffer: Uint8Array, position: number): Promise<Uint8Array> {
    return withHandle(this.#files, this.#file, async ({ fd }) => {
      const { length } = buffer;
      let filled = 0;
      while (filled < length) {
        const count = await inThreadPool<number>((done) =>
          read(fd, buffer, filled, length - filled, position + filled, done),
        );
        if (count === 0) return buffer.subarray(0, filled);
        filled += count;
      }
      return buffer;
    });
  }

  recycle(bytes: Uint8Array): void {
    buffers.giveBack(bytes);
  }

  write(parts: readonly Uint8Array[], position: number): Promise<void> {
    return this.#space.guard(() => this.#write(parts, position));
  }

  async #write(parts: readonly Uint8Array[], position: number): Promise<void> {
    const { handle } = this.#file;
    this.#file.isRecent = true;
    const byteCount = parts.reduce((sum, part) => sum + part.length, 0);
    const isQuick = handle !== undefined && byteCount <= blockingBytesMax && parts.length <= partsMax;
    let written = isQuick ? (budget.tryRun(() => writevSync(handle.fd, parts, position)) ?? 0) : 0;
    // A single write may be short.
    while (written < byteCount) {
      const next = partsAfter(parts, written).slice(0, partsMax);
      const at = position + written;
      written += await withHandle(this.#files, this.#file, ({ fd }) =>
        inThreadPool<number>((done) => writev(fd, next, at, done)),
      );
    }
    this.#cachedFrom = Math.max(this.byteCount, position + byteCount - blockingBytesMax);
  }

  async truncate(byteCount: number): Promise<void> {
    await readsAhead.drop(this);
    await withHandle(this.#files, this.#file, (handle) => handle.truncate(byteCount));
  }

  sync(): Promise<void> {
    return this.#space.watchSync(
      withHandle(this.#files, this.#file, ({ fd }) => inThreadPool<void>((done) => fdatasync(fd, done))),
    );
  }

  async close(): Promise<void> {
    await readsAhead.drop(this);
    await this.#files.close(this.#file);
  }
}
