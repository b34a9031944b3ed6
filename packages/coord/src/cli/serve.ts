import { startWhenResolved, startWithSpace } from "@tutti/consensus";
import { formatAddress } from "@tutti/stdx";
import type { AuditEntry } from "../ports/server-event.ts";
import type { Logger } from "../ports/logger.ts";
import { checkNoApacheData, locateConfiguredData } from "../server/state/locate-data.ts";
import { hexOf } from "../server/shared/server-context.ts";
import { startMember } from "../server/start/start-member.ts";
import type { CoordServer } from "../server/start/start-node.ts";
import { startServer } from "../server/start/start-server.ts";
import { boundYoungGeneration, followCertificates, shutdownSignal } from "@tutti/stdx/server";
import { exitCodes } from "./exit-codes.ts";
import { type Configured, readConfig } from "./read-config.ts";

export const serveHelp = `usage: tutti-coord serve [--directory DIR] [--port PORT] [--host ADDRESS] [--protocol NAME]
       tutti-coord serve --config zoo.cfg

Runs a ZooKeeper server in the foreground until SIGTERM or SIGINT.

  --directory DIR      keeps the data in DIR. Default: in memory, until the server ends
  --port PORT          port for clients, default 2181; 0 takes a free one
  --host ADDRESS       address to bind, default 127.0.0.1
  --protocol NAME      zab (default) or paxos
  --config FILE        a zoo.cfg, in place of the flags above. The data is stored in its dataDir. If it has
                       server.N lines, the server joins that ensemble, and dataDir/myid has its number N
  --log-level LEVEL    least important messages on standard error: debug, info (default), warn or error
  --log-format FORMAT  text (default) or json, one object per line with time, level and message
`;

function start(configured: Configured, logger: Logger, signal: AbortSignal): Promise<CoordServer | undefined> {
  if (configured.ignored.length > 0) logger.warn(`ignored settings: ${configured.ignored.join(", ")}`);
  if (configured.unused.length > 0) logger.warn(`settings without effect: ${configured.unused.join("; ")}`);
  if (configured.kind === "alone")
    return startWithSpace(() => startServer({ ...configured.options, logger, signal }), logger, signal);
  if ((configured.options.secret ?? configured.options.linkTls) === undefined && configured.servers.size > 1) {
    logger.warn("links between servers are not authenticated: set tutti.secretFile, or block access to their ports");
  }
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

/** Formats an entry like ZooKeeper's audit log. */
function auditLine({ sessionId, user, address, operation, path, nodeType, result }: AuditEntry): string {
  const type = nodeType === undefined ? "" : `\tznode_type=${nodeType}`;
  const client = `session=${hexOf(sessionId)}\tuser=${user}\tip=${address}`;
  return `${client}\toperation=${operation}\tznode=${path}${type}\tresult=${result}`;
}

type ServeFlags = Readonly<Partial<Record<"config" | "directory" | "port" | "host" | "protocol", string>>>;

/** Throws a TypeError for a wrong command line. */
async function configure(flags: ServeFlags): Promise<Configured> {
  const { config, directory, port = "2181", host = "127.0.0.1", protocol = "zab" } = flags;
  for (const name of ["directory", "port", "host", "protocol"] as const) {
    if (flags[name] === "") throw new TypeError(`--${name} must not be empty`);
    if (flags[name] !== undefined && config !== undefined)
      throw new TypeError(`--${name} cannot be combined with --config; set it in ${config}`);
  }
  if (config !== undefined) return readConfig(config, process.env);
  if (!/^\d+$/.test(port) || Number(port) > 65_535)
    throw new TypeError(`--port must be an integer from 0 to 65535, got ${port}`);
  if (protocol !== "zab" && protocol !== "paxos")
    throw new TypeError(`--protocol must be zab or paxos, got ${protocol}`);
  const variables = ["ZK_SYSTEM_PROPERTIES", "ZK_SUPER_DIGEST", "ZK_JAAS_CONFIG"].filter((name) => process.env[name]);
  return {
    kind: "alone",
    options: {
      host,
      protocol,
      port: Number(port),
      ...(directory !== undefined && { dataDir: await locateConfiguredData(directory, undefined) }),
    },
    ignored: [],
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
  else await checkNoApacheData(configured.options.dataDir, configured.zooDataDir);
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
