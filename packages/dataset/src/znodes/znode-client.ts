import { isError } from "@tutti/stdx";

/** The calls that this module needs. A session of `@tutti/coord` has them. */
export interface ZnodeClient {
  /** The latest zxid that the session has seen. */
  readonly lastZxid: bigint;
  /** Waits until the session's server has all committed changes. */
  sync?(path: string): Promise<void>;
  /** Reads a node. */
  get(path: string): Promise<ZnodeData>;
  /** Returns the names of the children of a node. */
  children(path: string): Promise<readonly string[]>;
  /** Deletes a node if it has this version. */
  delete(path: string, options: { readonly version: number }): Promise<void>;
  /** Creates a node and its missing parents. */
  ensurePath(path: string): Promise<void>;
  /** Iterates over the changes at a path. */
  watch(path: string, options: ZnodeWatchOptions): AsyncIterable<ZnodeChange>;
  /** Starts a list of writes that are applied together. */
  transaction(): ZnodeTransaction;
}

/** `initial`: starts with a change of the type `resync`. */
export interface ZnodeWatchOptions {
  /** True to start with a `resync`. */
  readonly initial: boolean;
  /** True to report changes below the path, too. */
  readonly recursive: boolean;
  /** Aborting the signal ends the watch. */
  readonly signal: AbortSignal;
}

/** The data of a node, and its metadata. */
export interface ZnodeData {
  /** Data of the node. */
  readonly data: Uint8Array;
  /** Metadata of the node. */
  readonly stat: {
    readonly version: number;
    readonly mzxid: bigint;
    readonly mtime: bigint;
    readonly czxid?: bigint;
    readonly ctime?: bigint;
    readonly pzxid?: bigint;
    readonly numChildren?: number;
  };
}

/** A change at or below a watched node. */
export interface ZnodeChange {
  /** The type of the change, or `resync` if changes may be missing. */
  readonly type: string;
  /** Path of the node that changed. */
  readonly path: string;
}

/** Writes that are applied together or not at all. Each call returns the longer transaction. */
export interface ZnodeTransaction {
  /** Adds the creation of a node. */
  create(path: string, data: string): ZnodeTransaction;
  /** Adds a write of the data of a node. */
  set(path: string, data: string, options?: { readonly version: number }): ZnodeTransaction;
  /** Adds the deletion of a node. Only the option `deletesStale` needs it. */
  delete?(path: string, options?: { readonly version: number }): ZnodeTransaction;
  /** Applies all writes, or none. */
  commit(): Promise<unknown>;
}

/** The child in which a sink keeps its query and the number of its last batch. */
export const markerName = "_batch";

/** True for an error of the client with this code. */
export function hasCode(thrown: unknown, code: string): boolean {
  return isError(thrown) && (thrown as { readonly code?: unknown }).code === code;
}

/** How many nodes are read at once. */
export const readsMax: number = 64;

/** Reads a node. undefined: it does not exist. */
export async function findNode(client: ZnodeClient, path: string): Promise<ZnodeData | undefined> {
  try {
    return await client.get(path);
  } catch (thrown) {
    if (hasCode(thrown, "no-node")) return undefined;
    throw thrown;
  }
}

/** Repeats a write whose reply was lost with its connection. The write must be harmless if it is applied twice. */
export async function repeated(write: () => Promise<void>): Promise<void> {
  for (;;) {
    try {
      return await write();
    } catch (thrown) {
      // The next attempt waits for a connection, and ends with the session.
      if (!hasCode(thrown, "connection-lost")) throw thrown;
    }
  }
}
