import { constants } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { dirname } from "node:path";
import type { FileShortage } from "@tutti/consensus/internal";
import { entryModesIn } from "@tutti/stdx/files";
import { readFileLimit } from "@tutti/stdx/server";

/** Returns the descriptors that log files may take. Three quarters of the limit stay for other uses. */
export function logFilesMax(): number {
  return Math.min(16_384, Math.max(4, Math.floor((readFileLimit() ?? 1024) / 4)));
}

/** A file whose descriptor may be closed while no call uses it. */
export interface CachedFile {
  path: string;
  /** undefined: an open fails if the process has no free descriptor. */
  readonly shortage: FileShortage | undefined;
  handle: FileHandle | undefined;
  opening: Promise<FileHandle> | undefined;
  /** Calls in flight. */
  userCount: number;
  isClosed: boolean;
  /** True if a call has used it since the last search for a descriptor to close. */
  isRecent: boolean;
}

/**
 * Bounds the descriptors of log files, so that a process can have more partitions than it may have open files. A sync
 * on a later descriptor also flushes the writes of an earlier one.
 */
export class OpenFiles {
  readonly #countMax: number;
  readonly #byPath = new Map<string, Set<CachedFile>>();
  /** Files that count against the limit, in the order in which their descriptors are closed. */
  readonly #counted = new Set<CachedFile>();
  /** Calls that wait because every descriptor is in use. */
  readonly #waiting: (() => void)[] = [];

  constructor(countMax: number = logFilesMax()) {
    this.#countMax = countMax;
  }

  /** Opens a file, and creates it if it does not exist. */
  async open(path: string, shortage?: FileShortage): Promise<CachedFile> {
    const file: CachedFile = {
      path,
      shortage,
      handle: undefined,
      opening: undefined,
      userCount: 1,
      isClosed: false,
      isRecent: true,
    };
    try {
      await this.#openHandle(file, constants.O_CREAT);
    } finally {
      this.release(file);
    }
    this.#byPath.set(path, (this.#byPath.get(path) ?? new Set()).add(file));
    return file;
  }

  /**
   * Returns the descriptor of a file, at once if it is open. It stays open until `release`, which must follow also if
   * this fails.
   */
  acquire(file: CachedFile): FileHandle | Promise<FileHandle> {
    file.userCount += 1;
    file.isRecent = true;
    if (file.isClosed) return Promise.reject(new Error(`${file.path} is closed`));
    return file.handle ?? (file.opening ??= this.#openHandle(file, 0).finally(() => (file.opening = undefined)));
  }

  release(file: CachedFile): void {
    file.userCount -= 1;
    if (file.userCount === 0) this.#waiting.shift()?.();
  }

  async #openHandle(file: CachedFile, flags: number): Promise<FileHandle> {
    let closing: Promise<void> | undefined;
    while (this.#counted.size >= this.#countMax) {
      closing = this.#closeIdle();
      if (closing === undefined) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
    this.#counted.add(file);
    try {
      await closing;
      const mode = flags & constants.O_CREAT ? entryModesIn(dirname(file.path)).file : undefined;
      const opening = (): Promise<FileHandle> => open(file.path, constants.O_RDWR | flags, mode);
      return (file.handle = await (file.shortage?.run(opening) ?? opening()));
    } catch (thrown) {
      this.#uncount(file);
      throw thrown;
    }
  }

  /** Closes a descriptor that no call uses, if possible one that was not used recently. undefined: all are in use. */
  #closeIdle(): Promise<void> | undefined {
    for (let restCount = 2 * this.#counted.size; restCount > 0; restCount -= 1) {
      const file = this.#counted.values().next().value as CachedFile;
      const { handle, userCount, isRecent } = file;
      this.#counted.delete(file);
      if (handle !== undefined && userCount === 0 && !isRecent) {
        file.handle = undefined;
        return handle.close();
      }
      file.isRecent = false;
      this.#counted.add(file);
    }
    return undefined;
  }

  #uncount(file: CachedFile): void {
    if (this.#counted.delete(file)) this.#waiting.shift()?.();
  }

  /** Call it before a name is removed or replaced. Readers of the file then keep its present content. */
  async keepOpen(path: string): Promise<void> {
    for (const file of this.#take(path)) await this.#pin(file);
  }

  /** Runs `rename`, and follows the file to its new name. */
  async rename(source: string, target: string, rename: () => Promise<void>): Promise<void> {
    await this.keepOpen(target);
    const moved = this.#take(source);
    for (const file of moved) await this.#pin(file);
    await rename();
    for (const file of moved.filter(({ isClosed }) => !isClosed)) {
      file.path = target;
      this.#byPath.set(target, (this.#byPath.get(target) ?? new Set()).add(file));
      this.#counted.add(file);
    }
  }

  #take(path: string): readonly CachedFile[] {
    const files = [...(this.#byPath.get(path) ?? [])];
    this.#byPath.delete(path);
    return files;
  }

  /** Opens a file, and exempts it from the limit, so that it stays open. */
  async #pin(file: CachedFile): Promise<void> {
    if (file.isClosed) return;
    try {
      await this.acquire(file);
      this.#uncount(file);
    } finally {
      this.release(file);
    }
  }

  async close(file: CachedFile): Promise<void> {
    file.isClosed = true;
    const named = this.#byPath.get(file.path);
    if (named?.delete(file) === true && named.size === 0) this.#byPath.delete(file.path);
    await file.opening?.catch(() => undefined);
    const { handle } = file;
    file.handle = undefined;
    try {
      await handle?.close();
    } finally {
      this.#uncount(file);
    }
  }
}
