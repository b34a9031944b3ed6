import { DatasetError, type TableTask } from "@tutti/dataset";
import type { Client, QueryOptions, types } from "cassandra-driver";
import { isError } from "@tutti/stdx";
import { loadDriver } from "../shared/load-driver.ts";
import { withRetries } from "../shared/with-retries.ts";
import type { Cluster } from "./cassandra-options.ts";
import { untilAborted } from "@tutti/dataset/internal";
import { shareClient } from "./share-client.ts";

export type Driver = typeof import("cassandra-driver");

export interface Session {
  readonly driver: Driver;
  readonly client: Client;
  /** Repeats an idempotent call while the cluster cannot serve it. */
  readonly retrying: <T>(call: () => Promise<T>) => Promise<T>;
  /** Runs a prepared statement with retries. */
  readonly execute: (query: string, parameters: readonly unknown[], options?: QueryOptions) => Promise<types.ResultSet>;
  readonly close: () => Promise<void>;
}

export interface SessionAccess extends Pick<TableTask, "secret"> {
  readonly signal: AbortSignal | undefined;
}

/** Unavailable, overloaded, bootstrapping, and the timeouts of writes and reads. */
const transientCodes: ReadonlySet<unknown> = new Set([0x1000, 0x1001, 0x1002, 0x1100, 0x1200]);

export async function openSession(cluster: Cluster, { secret, signal }: SessionAccess): Promise<Session> {
  const { contactPoints, user, passwordVariable, reconnectMs } = cluster;
  const driver = await loadDriver("cassandra-driver", async () => (await import("cassandra-driver")).default);
  const password = secret(passwordVariable);
  if (user !== undefined && password === undefined)
    throw new DatasetError(
      "invalid-argument",
      `the user ${user} needs a password; set ${passwordVariable}, also on workers`,
    );
  const { client, connect, release } = shareClient(driver, cluster, password);
  const server = `Cassandra at ${contactPoints.join(",")}`;
  const retrying: Session["retrying"] = (call) =>
    withRetries(() => untilAborted(call, signal), {
      server,
      reconnectMs,
      signal,
      isTransient: (thrown) => isTransient(thrown, driver),
    });
  const close = async (): Promise<void> => release();
  await retrying(connect).catch(async (thrown: unknown) => {
    await close();
    const cause = causesOf(thrown, driver).find((one) => isPermanent(one, driver));
    if (cause === undefined) throw thrown;
    const code = cause instanceof driver.errors.ArgumentError ? "invalid-argument" : "not-authorized";
    throw new DatasetError(code, `${server}: ${cause.message}`);
  });
  return {
    driver,
    client,
    retrying,
    close,
    execute: (query, parameters, options) => retrying(() => client.execute(query, [...parameters], options)),
  };
}

/** Returns the error of each node that the driver has tried. */
function causesOf(thrown: unknown, { errors }: Driver): readonly Error[] {
  if (!(thrown instanceof errors.NoHostAvailableError)) return [];
  return Object.values((thrown.innerErrors ?? {}) as Readonly<Record<string, unknown>>).filter((one) => isError(one));
}

/** True for a wrong login, data center or certificate, which no retry changes. */
function isPermanent(cause: Error & { readonly code?: unknown }, { errors }: Driver): boolean {
  const isCertificate = typeof cause.code === "string" && /CERT|UNABLE_TO_VERIFY/.test(cause.code);
  return isCertificate || cause instanceof errors.AuthenticationError || cause instanceof errors.ArgumentError;
}

function isTransient(thrown: unknown, driver: Driver): boolean {
  const { errors } = driver;
  if (thrown instanceof errors.ResponseError) return transientCodes.has(thrown.code);
  if (thrown instanceof errors.NoHostAvailableError)
    return !causesOf(thrown, driver).some((cause) => isPermanent(cause, driver));
  const { isSocketError } = thrown as { readonly isSocketError?: boolean };
  return (
    isSocketError === true ||
    thrown instanceof errors.OperationTimedOutError ||
    thrown instanceof errors.BusyConnectionError
  );
}

export function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
