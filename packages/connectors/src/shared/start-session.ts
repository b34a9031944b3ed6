import type { Lease, Poolable } from "./connection-pools.ts";

/** The ways to end the lease of a connection. Only the first call of `release` or `discard` counts. */
export interface SessionEnds {
  /** Returns the connection to its pool. It must have no transaction. */
  readonly release: () => void;
  /** Ends the connection, which rolls back its transaction. */
  readonly discard: () => void;
  /** Keeps the connection even if the signal aborts. */
  readonly ignoreSignal: () => void;
}

/** Runs `start` on a leased connection, which the signal ends. If that succeeds, the caller must end the session. */
export async function startSession<Connection extends Poolable, T>(
  { connection, release }: Lease<Connection>,
  signal: AbortSignal | undefined,
  start: (session: Connection & SessionEnds) => Promise<T>,
): Promise<T> {
  let isEnded = false;
  const session: Connection & SessionEnds = {
    ...connection,
    ignoreSignal: () => signal?.removeEventListener("abort", session.discard),
    release() {
      session.ignoreSignal();
      if (!isEnded) release();
      isEnded = true;
    },
    discard() {
      if (!isEnded) connection.close();
      session.release();
    },
  };
  signal?.addEventListener("abort", session.discard);
  try {
    signal?.throwIfAborted();
    return await start(session);
  } catch (thrown) {
    session.discard();
    throw thrown;
  }
}
