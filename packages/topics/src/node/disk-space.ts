import { rmSync, statfsSync, statSync } from "node:fs";
import { stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Disk } from "@tutti/consensus";
import { FileShortage } from "@tutti/consensus/internal";
import { isOutOfSpace, processClock } from "@tutti/stdx";
import { entryModesIn } from "@tutti/stdx/files";
import type { StoreSpace } from "../ports/log-files.ts";
import type { Logger } from "../ports/logger.ts";
import { TopicsError } from "../topics-error.ts";

export interface SpaceOptions {
  /** Default: an eighth of the disk, and at most 128 MiB. */
  readonly reserveBytes?: number | undefined;
  /** True for a member of an ensemble. It cannot reject a committed change, so its writes wait for space. */
  readonly isMember?: boolean;
  /** Makes writes fail that wait for space. */
  readonly signal?: AbortSignal | undefined;
  /** Set for a store that serves clients. Only such a store keeps a ballast file. */
  readonly logger?: Pick<Logger, "info" | "warn">;
}

const mebibyte = 1_048_576;
/** A measurement is repeated after this time, or after so many bytes of records. */
const staleMs = 100;
const staleBytes = 262_144;
const retryMs = 200;

function measure(directory: string): { readonly freeBytes: number; readonly totalBytes: number } {
  try {
    const { bavail, blocks, bsize } = statfsSync(directory);
    if (blocks > 0) return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
  } catch {
    // The next write reports a lost disk.
  }
  return { freeBytes: Infinity, totalBytes: Infinity };
}

/**
 * Admission control for a directory. Another program may take the reserve, so a ballast file holds a little more space.
 * It is deleted when a write finds the disk full.
 */
export class DiskSpace implements StoreSpace {
  readonly reserveBytes: number;
  /** Size of a segment of an ensemble's log, such that the growth of that log fits the default reserve. */
  readonly logSegmentBytes: number;
  /** Size of the changes between two snapshots of an ensemble. */
  readonly snapshotBytes: number;
  /** Runs the operations that need a file descriptor. Their shortage is no reason to delete the ballast. */
  readonly shortage: FileShortage = new FileShortage();
  readonly #directory: string;
  readonly #options: SpaceOptions;
  readonly #ballastPath: string;
  /** undefined: the ballast must be written. */
  #ballast: Promise<void> | undefined;
  /** The size of the deleted ballast. It is no space for records, and must not hide that the reserve is lost. */
  #borrowedBytes = 0;
  #freeBytes = 0;
  #measuredAtMs = -Infinity;
  #settledBytes = 0;
  #inFlightBytes = 0;
  /** Size of the last rejected batch, or 0. undefined: the disk is not full. */
  #rejectedBytes: number | undefined;
  #waitingCount = 0;
  #isStopped = false;

  constructor(directory: string, options: SpaceOptions) {
    const standard = Math.min(128 * mebibyte, Math.floor(measure(directory).totalBytes / 8));
    this.reserveBytes = options.reserveBytes ?? standard;
    this.logSegmentBytes = Math.min(4 * mebibyte, 65_536 * Math.ceil(standard / mebibyte));
    this.snapshotBytes = 4 * this.logSegmentBytes;
    this.#directory = directory;
    this.#options = options;
    this.shortage.waiting = {
      after: (delayMs, run) => {
        if (options.signal?.aborted === true) this.stopWaiting();
        processClock.after(delayMs, run);
      },
      warn: (message) => options.logger?.warn(message),
    };
    this.#ballastPath = join(directory, "_ballast");
  }

  freeBytes(): number {
    this.#freeBytes = Math.max(0, measure(this.#directory).freeBytes - this.#borrowedBytes);
    this.#measuredAtMs = performance.now();
    this.#settledBytes = 0;
    return this.#freeBytes;
  }

  #fits(byteCount: number): boolean {
    // A member writes each record to the log of the ensemble, too.
    const copyCount = this.#options.isMember === true ? 2 : 1;
    return this.#freeBytes - copyCount * (this.#settledBytes + this.#inFlightBytes + byteCount) >= this.reserveBytes;
  }

  admit(byteCount: number): void {
    const isStale = this.#settledBytes + byteCount > staleBytes || performance.now() - this.#measuredAtMs > staleMs;
    if (isStale || !this.#fits(byteCount)) this.freeBytes();
    if (!this.#fits(byteCount) || this.#waitingCount > 0)
      throw new TopicsError("storage-failed", this.#markFull(byteCount));
    if (isStale) void this.recover();
    this.#inFlightBytes += byteCount;
  }

  settle(byteCount: number): void {
    this.#inFlightBytes -= byteCount;
    this.#settledBytes += byteCount;
  }

  checkReserve(byteCount: number): void {
    if (this.freeBytes() - byteCount < this.reserveBytes / 2) throw new TopicsError("storage-failed", this.#describe());
  }

  #describe(): string {
    return `the disk is full: ${this.#freeBytes} bytes are free, and records must leave diskReserveBytes=${this.reserveBytes}; delete topics, shorten their retention, or enlarge the disk`;
  }

  /** Returns the problem, and logs it if it is new. */
  #markFull(rejectedBytes: number): string {
    if (this.#rejectedBytes === undefined) this.#options.logger?.warn(this.#describe());
    this.#rejectedBytes = rejectedBytes;
    return this.#describe();
  }

  findProblem(): string | undefined {
    if (this.#waitingCount > 0)
      return "the disk is full, including its reserve; this server waits until space is freed";
    this.freeBytes();
    void this.recover();
    const byteCount = this.#rejectedBytes ?? 0;
    return this.#fits(byteCount) ? undefined : this.#markFull(byteCount);
  }

  /** Ends the state of a full disk if the last measurement allows it. Resolves when the ballast is written. */
  async recover(): Promise<void> {
    const { logger, isMember } = this.#options;
    // A member that starts opens a segment, and repeats the changes since its snapshot, also those of deleted topics.
    const byteCount =
      Math.min(mebibyte, this.logSegmentBytes) + (isMember === true ? this.logSegmentBytes + this.snapshotBytes : 0);
    if (
      logger === undefined ||
      this.#isStopped ||
      !this.#fits(byteCount - this.#borrowedBytes + (this.#rejectedBytes ?? 0))
    )
      return;
    if (this.#rejectedBytes !== undefined) logger.info("the disk has space again");
    this.#rejectedBytes = undefined;
    this.#borrowedBytes = 0;
    await (this.#ballast ??= this.#writeBallast(byteCount));
  }

  async #writeBallast(byteCount: number): Promise<void> {
    if ((await stat(this.#ballastPath).catch(() => undefined))?.size === byteCount) return;
    await writeFile(this.#ballastPath, new Uint8Array(byteCount), {
      mode: entryModesIn(dirname(this.#ballastPath)).file,
    }).catch((thrown: unknown) => this.#options.logger?.warn(`cannot write ${this.#ballastPath}: ${String(thrown)}`));
  }

  /**
   * Runs an operation that needs space and can be repeated. A sync cannot, because the system may have dropped its
   * pages.
   */
  guard<T>(write: () => Promise<T>): Promise<T> {
    return write().catch((thrown: unknown) => {
      if (!isOutOfSpace(thrown)) throw thrown;
      this.#dropBallast();
      return write().catch((again: unknown) => this.#waitForSpace(write, again));
    });
  }

  /** Waits for a sync. If the disk is full, it fails, and leaves space for the recovery. */
  watchSync(syncing: Promise<void>): Promise<void> {
    return syncing.catch((thrown: unknown) => {
      if (isOutOfSpace(thrown)) this.#dropBallast();
      throw thrown;
    });
  }

  #dropBallast(): void {
    this.#borrowedBytes ||= statSync(this.#ballastPath, { throwIfNoEntry: false })?.size ?? 0;
    rmSync(this.#ballastPath, { force: true });
    this.#ballast = undefined;
    this.freeBytes();
  }

  async #waitForSpace<T>(write: () => Promise<T>, first: unknown): Promise<T> {
    if (this.#options.isMember !== true || !isOutOfSpace(first)) throw first;
    this.#waitingCount += 1;
    try {
      if (this.#waitingCount === 1) this.#options.logger?.warn(this.findProblem() ?? "");
      while (!this.#isStopped && this.#options.signal?.aborted !== true) {
        await delay(retryMs);
        try {
          return await write();
        } catch (thrown) {
          if (!isOutOfSpace(thrown)) throw thrown;
        }
      }
      throw first;
    } finally {
      this.#waitingCount -= 1;
    }
  }

  stopWaiting(): void {
    this.#isStopped = true;
    this.shortage.waiting = undefined;
  }

  async close(): Promise<void> {
    this.stopWaiting();
    await this.#ballast;
  }
}

/** Returns a disk for the log of an ensemble whose writes wait for space. Its syncs fail instead. */
export function guardDisk(disk: Disk, space: DiskSpace): Disk {
  const lock = disk.lock?.bind(disk);
  return {
    ...disk,
    ...(lock && { lock: () => space.guard(lock) }),
    rename: (source, target) => space.guard(() => disk.rename(source, target)),
    syncDirectory: () => space.watchSync(disk.syncDirectory()),
    async open(name) {
      const file = await space.guard(() => disk.open(name));
      const writeDurably = file.writeDurably?.bind(file);
      return {
        write: (bytes, offset) => space.guard(() => file.write(bytes, offset)),
        ...(writeDurably && { writeDurably: (bytes, offset) => space.watchSync(writeDurably(bytes, offset)) }),
        sync: () => space.watchSync(file.sync()),
        close: () => file.close(),
      };
    },
  };
}
