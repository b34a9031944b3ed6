/**
 * The files of all partitions. An interface, so that tests can run the log's own code on a disk with faults, and so
 * that topics can live in memory.
 *
 * Contract: a write survives the end of the process once it has resolved, and a power cut once `sync` of its file has.
 * A new or renamed file survives a power cut once `sync` of its directory has resolved.
 */
export interface LogStore {
  /** undefined: the store has no disk. */
  readonly space?: StoreSpace;
  /** Returns the names of all directories at the top. */
  listDirectories(): Promise<readonly string[]>;
  /** Opens a directory, which may be inside others. Creates it if it does not exist. */
  openDirectory(path: string): Promise<LogDirectory>;
  removeDirectory(path: string): Promise<void>;
  /** Ends the use of the store. Other processes may open it. */
  release(): Promise<void>;
}

/** The free space of a store. Records must leave a reserve, which the journal, markers and cleaning may use. */
export interface StoreSpace {
  readonly reserveBytes: number;
  /** Infinity: the system does not report it. */
  freeBytes(): number;
  /** Counts bytes of records until `settle`. Throws `storage-failed` if they would use the reserve. */
  admit(byteCount: number): void;
  /** Reports that admitted bytes are written, or have failed. */
  settle(byteCount: number): void;
  /** Throws `storage-failed` if work that can wait would leave too little of the reserve for the journal. */
  checkReserve(byteCount: number): void;
  /** Returns why records are rejected; undefined if they are not. */
  findProblem(): string | undefined;
  /** Makes writes fail that wait for space or for a file descriptor. */
  stopWaiting(): void;
}

export interface LogDirectory {
  list(): Promise<readonly string[]>;
  /** Opens a file for reading and writing. Creates it if it does not exist. */
  open(name: string): Promise<LogFile>;
  /** Returns a whole file; undefined if it does not exist. */
  read(name: string): Promise<Uint8Array | undefined>;
  /** Replaces `target` atomically. */
  rename(source: string, target: string): Promise<void>;
  remove(name: string): Promise<void>;
  sync(): Promise<void>;
}

export interface LogFile {
  /** Size at the time of opening. */
  readonly byteCount: number;
  /** Returns the bytes from `position` on: `length` of them, or fewer if the file ends before. */
  read(position: number, length: number): Promise<Uint8Array>;
  /** Announces a `read` that will probably follow. Nobody may write over these bytes. */
  readAhead?(position: number, length: number): void;
  /** Takes back bytes of `read` for a later read. Nobody may use them any more. */
  recycle?(bytes: Uint8Array): void;
  /** Writes the parts one after the other, and keeps none of them. The file must not have a hole before `position`. */
  write(parts: readonly Uint8Array[], position: number): Promise<void>;
  truncate(byteCount: number): Promise<void>;
  sync(): Promise<void>;
  close(): Promise<void>;
}
