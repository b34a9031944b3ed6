/** The calls that this module needs. A session of `@tutti/coord` has them. */
export interface ZnodeClient {
  readonly lastZxid: bigint;
  get(path: string): Promise<ZnodeData>;
  children(path: string): Promise<readonly string[]>;
  delete(path: string, options: { readonly version: number }): Promise<void>;
  ensurePath(path: string): Promise<void>;
  watch(path: string, options: ZnodeWatchOptions): AsyncIterable<ZnodeChange>;
  transaction(): ZnodeTransaction;
}

/** `initial`: starts with a change of the type `resync`. */
export interface ZnodeWatchOptions {
  readonly initial: boolean;
  readonly recursive: boolean;
  readonly signal: AbortSignal;
}

/** The data of a node, and its metadata. */
export interface ZnodeData {
  readonly data: Uint8Array;
  readonly stat: { readonly version: number; readonly mzxid: bigint; readonly mtime: bigint };
}

/** A change at or below a watched node. */
export interface ZnodeChange {
  readonly type: string;
  readonly path: string;
}

/** Writes that are applied together or not at all. Each call returns the longer transaction. */
export interface ZnodeTransaction {
  create(path: string, data: string): ZnodeTransaction;
  set(path: string, data: string, options?: { readonly version: number }): ZnodeTransaction;
  commit(): Promise<unknown>;
}

/** The child in which a sink keeps its query and the number of its last batch. */
export const markerName = "_batch";

/** True for an error of the client with this code. */
export function hasCode(thrown: unknown, code: string): boolean {
  return thrown instanceof Error && (thrown as { readonly code?: unknown }).code === code;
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
