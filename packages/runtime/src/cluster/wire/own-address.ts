import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { isLoopback } from "@tutti/stdx";
import { defaultListen, type ClusterAddress, type ClusterSecurity } from "./cluster-link.ts";

/** True for a host that listens on all interfaces, and that nobody can connect to from another machine. */
export function isWildcard(host: string): boolean {
  return host === "0.0.0.0" || host === "::";
}

/** Returns the address of this machine from which it reaches a peer. Sends nothing. */
async function hostToward({ host, port }: ClusterAddress): Promise<string> {
  if (isLoopback(host) || isWildcard(host)) return defaultListen.host;
  const { address, family } = await lookup(host, { order: "ipv4first" });
  const socket = createSocket(family === 6 ? "udp6" : "udp4");
  try {
    socket.connect(port, address);
    await once(socket, "connect");
    return socket.address().address;
  } finally {
    socket.close();
  }
}

/**
 * Returns the host on which a member listens by default: the one that reaches its peer. It stays loopback with the
 * default secret, and with certificates that must name the host.
 */
export async function defaultHostToward(peer: ClusterAddress, { secret, tls }: ClusterSecurity): Promise<string> {
  const mayBeReached = secret !== undefined && (tls === undefined || tls.servername !== undefined);
  return mayBeReached ? await hostToward(peer) : defaultListen.host;
}

/** Returns the address under which others reach a server. `peer`: a process that this one connects to. */
export async function addressToAdvertise(bound: ClusterAddress, peer?: ClusterAddress): Promise<ClusterAddress> {
  if (!isWildcard(bound.host)) return bound;
  const toward = peer === undefined ? defaultListen.host : await hostToward(peer);
  const external = Object.values(networkInterfaces())
    .flat()
    .find((one) => one?.internal === false && one.family === "IPv4");
  return { host: isLoopback(toward) ? (external?.address ?? toward) : toward, port: bound.port };
}
