import { checkServerIdentity, type PeerCertificate } from "node:tls";
import type { Client } from "cassandra-driver";
import type { Cluster } from "./cassandra-options.ts";
import type { Driver } from "./session.ts";

const shared = new Map<string, { readonly client: Client; userCount: number; timer?: NodeJS.Timeout }>();

/** The driver's sockets and timers keep the process alive, so an unused client only waits for the next step of a program. */
const idleMsMax = 250;

/** Returns the client that all queries with this login use at once. Call `release` once. */
export function shareClient(
  driver: Driver,
  cluster: Cluster,
  password: string | undefined,
): { readonly client: Client; readonly release: () => void } {
  const key = JSON.stringify([cluster, password]);
  const entry = shared.get(key) ?? { client: createClient(driver, cluster, password), userCount: 0 };
  shared.set(key, entry);
  clearTimeout(entry.timer);
  entry.userCount += 1;
  const close = (): void => {
    shared.delete(key);
    entry.client.shutdown().catch(() => undefined);
  };
  return {
    client: entry.client,
    release() {
      entry.userCount -= 1;
      if (entry.userCount === 0) entry.timer = setTimeout(close, idleMsMax);
    },
  };
}

function createClient(driver: Driver, cluster: Cluster, password: string | undefined): Client {
  const { contactPoints, localDataCenter, user, tls, consistency } = cluster;
  const client = new driver.Client({
    contactPoints: [...contactPoints],
    localDataCenter,
    ...(user !== undefined && { credentials: { username: user, password: password ?? "" } }),
    ...(tls && {
      sslOptions: { ca: tls.ca, rejectUnauthorized: true, checkServerIdentity: identityCheck(contactPoints) },
    }),
    encoding: { useBigIntAsLong: true, useBigIntAsVarint: true, map: Map },
    isMetadataSyncEnabled: false,
    policies: { reconnection: new driver.policies.reconnection.ConstantReconnectionPolicy(500) },
    queryOptions: { prepare: true, consistency: driver.types.consistencies[consistency] },
  });
  // After losing all nodes, the driver replaces its hosts without ending the old ones, whose timers would keep the process alive.
  client.hosts.on("remove", (host: { readonly shutdown?: () => Promise<void> }) => void host.shutdown?.());
  return client;
}

/** The driver connects to addresses, so Node.js alone would reject a certificate for the name of a contact point. */
function identityCheck(contactPoints: readonly string[]): typeof checkServerIdentity {
  const names = contactPoints.map((one) => one.replace(/:\d+$/, ""));
  return (address: string, certificate: PeerCertificate) =>
    names.some((name) => checkServerIdentity(name, certificate) === undefined)
      ? undefined
      : checkServerIdentity(address, certificate);
}
