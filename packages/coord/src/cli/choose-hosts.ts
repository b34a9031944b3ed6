import { hostname, networkInterfaces } from "node:os";
import { isLoopback, withoutBrackets } from "@tutti/stdx";
import type { EnsembleConfig } from "../core/tree/ensemble-config.ts";
import { loginsOf } from "../server/shared/open-access.ts";
import type { ServerOptions } from "../server/shared/server-options.ts";

/** All addresses of both versions, as Java binds without an address. */
const anyHost = "::";
const loopback = "127.0.0.1";

export interface ChosenHosts {
  readonly hosts: Pick<ServerOptions, "host" | "tls" | "admin">;
  /** The ports that serve only loopback although ZooKeeper would open them, for the log. */
  readonly closedPorts: readonly string[];
}

/**
 * Chooses the addresses that a `zoo.cfg` does not name. They follow `clientPortAddress`, or else are all addresses, as
 * in ZooKeeper. If nothing in the file concerns other machines, a port without a login serves only loopback.
 */
export function chooseHosts(options: ServerOptions, servers: EnsembleConfig): ChosenHosts {
  const { host, tls, admin, isNetworkTrusted = false } = options;
  const isLocal =
    [host, tls?.host, admin?.host].every((named) => named === undefined || isLoopback(named)) &&
    [...servers.values()].every((server) => isOwnHost(server.host));
  const logins = loginsOf(options);
  const closedPorts: string[] = [];
  const choose = (port: string, hasLogin: boolean): string => {
    if (host !== undefined) return host;
    if (isNetworkTrusted || hasLogin || !isLocal) return anyHost;
    closedPorts.push(port);
    return loopback;
  };
  const hosts = {
    ...(tls?.isOnly !== true && { host: choose("clientPort", logins.plain) }),
    ...(tls && { tls: { ...tls, host: tls.host ?? choose("secureClientPort", logins.secure) } }),
    ...(admin && { admin: { ...admin, host: admin.host ?? choose("the AdminServer", logins.admin) } }),
  };
  return { hosts, closedPorts };
}

function isOwnHost(host: string): boolean {
  if (isLoopback(host) || host.toLowerCase() === hostname().toLowerCase()) return true;
  return Object.values(networkInterfaces()).some((own) =>
    own?.some(({ address }) => address === withoutBrackets(host)),
  );
}
