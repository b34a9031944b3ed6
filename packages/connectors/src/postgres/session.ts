import { createPools, type LeaseRequest } from "../shared/connection-pools.ts";
import { withRetries } from "../shared/with-retries.ts";
import { connect, type Access, type Connection } from "./connect.ts";
import { tlsKeyVariable, type CheckedOptions } from "./postgres-options.ts";
import { sqlStateOf } from "./server-error.ts";

/** A leased connection. Only the first call of `release` or `discard` counts. */
export interface Session extends Pick<Connection, "client" | "database" | "query" | "errorOf"> {
  /** Returns the connection to its pool. It must have no transaction. */
  readonly release: () => void;
  /** Ends the connection, which rolls back its transaction. */
  readonly discard: () => void;
  /** Keeps the connection even if the signal aborts. */
  readonly ignoreSignal: () => void;
}

export interface SessionAccess extends Access, Pick<LeaseRequest<Connection>, "ifFull"> {}

const lease = createPools<Connection>();

export function accessOf({ server, secrets }: CheckedOptions, signal?: AbortSignal): Access {
  return { server, signal, secret: (name) => secrets[name] ?? process.env[name] };
}

/** Returns a string that is equal if connections are interchangeable. It contains the password. */
export function loginOf({ server, secret }: Access): string {
  const variables = ["PGHOST", "PGPORT", "PGDATABASE", "PGUSER", "PGOPTIONS", "PGSSLMODE"].map(
    (name) => process.env[name],
  );
  return JSON.stringify([server.url, server.tls, secret(server.passwordVariable), secret(tlsKeyVariable), variables]);
}

/** Leases a connection, and runs `start`. If that succeeds, the caller must end the session. */
export async function leaseSession<T>(access: SessionAccess, start: (session: Session) => Promise<T>): Promise<T> {
  const { server, signal, ifFull } = access;
  const { connection, release } = await lease(loginOf(access), {
    connect: () => connect(access),
    countMax: server.connectionsMax,
    isLimitError: (thrown) => sqlStateOf(thrown) === "53300",
    ifFull,
    signal,
  });
  let isEnded = false;
  const session: Session = {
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

/** The same with retries while the server is unreachable. */
export function openSession<T>(access: SessionAccess, start: (session: Session) => Promise<T>): Promise<T> {
  const { server, signal } = access;
  return withRetries(() => leaseSession(access, start), {
    server: server.name,
    reconnectMs: server.reconnectMs,
    signal,
  });
}

/** Runs idempotent work that leaves no transaction open. */
export function withSession<T>(access: SessionAccess, use: (session: Session) => Promise<T>): Promise<T> {
  return openSession(access, async (session) => {
    const result = await use(session);
    session.release();
    return result;
  });
}

/** Ends the transaction of a read, and the session. */
export async function rollBack(session: Session): Promise<void> {
  await session.query("ROLLBACK").then(session.release, session.discard);
}
