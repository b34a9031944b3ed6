import { startWhenResolved, startWithSpace } from "@tutti/consensus/internal";
import { formatAddress, isLoopback } from "@tutti/stdx";
import { makePrivateDirectory } from "@tutti/stdx/files";
import type { AuditEntry } from "../ports/server-event.ts";
import type { Logger } from "../ports/logger.ts";
import { checkNoApacheData, locateConfiguredData } from "../server/state/locate-data.ts";
import { hexOf } from "../server/shared/server-context.ts";
import { type MemberOptions, startMember } from "../server/start/start-member.ts";
import type { CoordServer } from "../server/start/start-node.ts";
import { startServer } from "../server/start/start-server.ts";
import { boundYoungGeneration, followCertificates, shutdownSignal } from "@tutti/stdx/server";
import { exitCodes } from "./exit-codes.ts";
import { type Configured, readConfig } from "./read-config.ts";
import { CoordError } from "../coord-error.ts";
import { trustLine } from "../server/shared/open-access.ts";

export const serveHelp = `usage: tutti-coord serve [--directory DIR] [--port PORT] [--host ADDRESS] [--protocol NAME]
       tutti-coord serve --config zoo.cfg

Runs a ZooKeeper server in the foreground until SIGTERM or SIGINT.

  --directory DIR      keeps the data in DIR. Default: in memory, until the server ends
  --port PORT          port for clients, default 2181; 0 takes a free one
  --host ADDRESS       address to bind, default 127.0.0.1
  --protocol NAME      zab (default) or paxos
  --config FILE        a zoo.cfg, in place of the flags above. The data is stored in its dataDir. If it has
                       server.N lines, the server joins that ensemble, and dataDir/myid has its number N
  --network-trusted    admits everyone on an address beyond loopback, which otherwise needs a login
  --log-level LEVEL    least important messages on standard error: debug, info (default), warn or error
  --log-format FORMAT  text (default) or json, one object per line with time, level and message
`;

function start(configured: Configured, logger: Logger, signal: AbortSignal): Promise<CoordServer | undefined> {
  if (configured.ignored.length > 0) logger.warn(`ignored settings: ${configured.ignored.join(", ")}`);
  if (configured.unused.length > 0) logger.warn(`settings without effect: ${configured.unused.join("; ")}`);
  if (configured.closedPorts.length > 0)
    logger.warn(
      `only this machine can reach ${configured.closedPorts.join(" and ")}. To serve others, require a login, or add this line to zoo.cfg if the network is trusted: ${trustLine}`,
    );
  if (configured.kind === "alone")
    return startWithSpace(() => startServer({ ...configured.options, logger, signal }), logger, signal);
  checkLinks(configured.options);
  const onLinkProblem = ({
    peer,
    code,
    message,
  }: {
    peer: number | undefined;
    code: string;
    message: string;
  }): void => {
    // There are many such messages while a server does not run. The log says for whom this server waits.
    const isUsual = code === "connect-failed" || code === "closed";
    logger[isUsual ? "debug" : "warn"](`link to ${peer ?? "?"}: ${message}`);
  };
  const join = (): Promise<CoordServer> => {
    signal.throwIfAborted();
    return startMember({ ...configured.options, logger, onLinkProblem, signal });
  };
  return startWithSpace(() => startWhenResolved(join, logger), logger, signal);
}

/** Rejects links that would admit strangers. The error of the transport would name options of programs. */
function checkLinks({ id, servers, listenHost, secret, linkTls, isNetworkTrusted }: MemberOptions): void {
  const host = listenHost ?? servers.get(id)?.host ?? "";
  if (isNetworkTrusted === true || (secret ?? linkTls) !== undefined || isLoopback(host)) return;
  throw new CoordError(
    "invalid-options",
    `the port for links on ${host} would admit everyone who reaches it; set tutti.secretFile or sslQuorum. If the network is trusted, add this line to zoo.cfg: ${trustLine}`,
  );
}

/** Formats an entry like ZooKeeper's audit log. */
function auditLine({ sessionId, user, address, operation, path, nodeType, result }: AuditEntry): string {
  const type = nodeType === undefined ? "" : `\tznode_type=${nodeType}`;
  const client = `session=${hexOf(sessionId)}\tuser=${user}\tip=${address}`;
  return `${client}\toperation=${operation}\tznode=${path}${type}\tresult=${result}`;
}

type ServeFlags = Readonly<Partial<Record<"config" | "directory" | "port" | "host" | "protocol", string>>> & {
  readonly "network-trusted"?: boolean;
};

/** Throws a TypeError for a wrong command line. */
async function configure(flags: ServeFlags): Promise<Configured> {
  const { config, directory, port = "2181", host = "127.0.0.1", protocol = "zab" } = flags;
  for (const name of ["directory", "port", "host", "protocol"] as const) {
    if (flags[name] === "") throw new TypeError(`--${name} must not be empty`);
    if (flags[name] !== undefined && config !== undefined)
      throw new TypeError(`--${name} cannot be combined with --config; set it in ${config}`);
  }
  const isNetworkTrusted = flags["network-trusted"] === true;
  if (config !== undefined) return readConfig(config, process.env, { isNetworkTrusted });
  if (!/^\d+$/.test(port) || Number(port) > 65_535)
    throw new TypeError(`--port must be an integer from 0 to 65535, got ${port}`);
  if (protocol !== "zab" && protocol !== "paxos")
    throw new TypeError(`--protocol must be zab or paxos, got ${protocol}`);
  const variables = ["ZK_SYSTEM_PROPERTIES", "ZK_SUPER_DIGEST", "ZK_JAAS_CONFIG"].filter((name) => process.env[name]);
  return {
    kind: "alone",
    options: {
      host,
      isNetworkTrusted,
      protocol,
      port: Number(port),
      ...(directory !== undefined && { dataDir: await locateConfiguredData(directory, undefined) }),
    },
    ignored: [],
    closedPorts: [],
    unused: variables.map((name) => `${name} (it needs --config)`),
    zooDataDir: directory ?? "",
    dataLogDir: undefined,
    certificates: { clients: undefined, admin: undefined, links: undefined },
  };
}

/** Runs a server until it gets a signal or fails. Returns the exit code. */
export async function serve(flags: ServeFlags, logger: Logger): Promise<number> {
  boundYoungGeneration(32 * 1024 * 1024);
  const configured = await configure(flags);
  if (configured.options.dataDir === undefined) logger.warn("the data is in memory only; --directory DIR keeps it");
  else {
    await checkNoApacheData(configured.options.dataDir, configured.zooDataDir);
    // The data goes into a folder of this directory. The start reports a directory that cannot be written.
    await makePrivateDirectory(configured.dataLogDir ?? configured.zooDataDir).catch(() => undefined);
  }
  const server = await start(configured, logger, shutdownSignal());
  if (server === undefined) return exitCodes.ok;
  const unfollows = (["clients", "admin", "links"] as const).map((port) => {
    const files = configured.certificates[port];
    return files && followCertificates(files.paths, async () => server.reloadTls(await files.read(), port), logger);
  });
  if (configured.options.audit === true) {
    server.events.on("audit", (entry) => void process.stdout.write(`${auditLine(entry)}\n`));
  }
  const { secureAddress, adminAddress, metricsAddress } = server;
  const scheme = configured.options.admin?.tls === undefined ? "http" : "https";
  if (adminAddress !== undefined) logger.info(`commands on ${scheme}://${formatAddress(adminAddress)}/commands`);
  if (metricsAddress !== undefined) logger.info(`metrics on http://${formatAddress(metricsAddress)}/metrics`);
  if (secureAddress !== undefined) logger.info(`serving TLS on ${formatAddress(secureAddress)}`);
  const error = await server.stopped;
  for (const unfollow of unfollows) unfollow?.();
  return error === undefined ? exitCodes.ok : exitCodes.failed;
}
