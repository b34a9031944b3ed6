/**
 * A directory of files for the log. The interface is a disk and not a log, so that tests can run the log's own code
 * with every fault that a disk can have. Names are plain file names without directories.
 *
 * Contract: a write is durable once `sync` of its file has resolved. A new or renamed file is durable once
 * `syncDirectory` has resolved. Every rejection is final, except `EMFILE` and `ENFILE`, after which a running replica
 * repeats the call. The log never retries a failed sync, because the kernel may have dropped the pages that it could
 * not write.
 */
export interface Disk {
  /** Returns the names of all files. */
  list(): Promise<readonly string[]>;
  /** Returns the whole file; undefined if it does not exist. */
  read(name: string): Promise<Uint8Array | undefined>;
  /**
   * Opens a file to read it in parts; undefined if it does not exist. The file stays readable if it is removed
   * meanwhile. Default: streamed snapshots are loaded with `read`, so they must fit in memory.
   */
  openReader?(name: string): Promise<DiskReader | undefined>;
  /** Opens a file for writing at any offset. Creates it if it does not exist. */
  open(name: string): Promise<DiskFile>;
  /** Replaces `target` atomically. */
  rename(source: string, target: string): Promise<void>;
  /** Deletes a file. */
  remove(name: string): Promise<void>;
  /** Makes new and renamed files durable. */
  syncDirectory(): Promise<void>;
  /**
   * Locks the directory for one replica, before anything in it is read. Rejects with `storage-in-use` if another
   * replica has the lock. The lock ends with its process at the latest. A disk without this method must have only one
   * user.
   */
  lock?(): Promise<DiskLock>;
}

/** A file of a {@link Disk} that is open for reading. */
export interface DiskReader {
  /** Returns `length` bytes from `offset`, or fewer at the end of the file. */
  read(offset: number, length: number): Promise<Uint8Array>;
  /** Size of the file. */
  readonly bytes: number;
  /** Closes the file. */
  close(): Promise<void>;
}

/** A lock on a {@link Disk}. */
export interface DiskLock {
  /** Releases the disk for the next replica. */
  release(): Promise<void>;
}

/** An open file of a {@link Disk}. */
export interface DiskFile {
  /** Writes bytes at an offset. They are durable after `sync`. */
  write(bytes: Uint8Array, offset: number): Promise<void>;
  /** Makes everything written to this file so far durable. */
  sync(): Promise<void>;
  /** Writes these bytes durably in one call, if the system can do that. Earlier writes do not become durable by it. */
  writeDurably?(bytes: Uint8Array, offset: number): Promise<void>;
  /** Closes the file. */
  close(): Promise<void>;
}
