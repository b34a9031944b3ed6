import {
  createFileDisk,
  createTcpTransport,
  type LinkProblem,
  type MemberAddress,
  type ReplicaStatus,
} from "@tutti/consensus";
import { guardLogger, checkOptions, type OptionNames, showValue, withValidCallback } from "@tutti/stdx";
import { type EnsembleConfig, membersOf, type ServerSpec } from "../core/ensemble-config.ts";
import { CoordError } from "../coord-error.ts";
import { hasData, locateData } from "./locate-data.ts";
import { isLone, markAsLone, unmarkAsLone } from "./lone-data.ts";
import { coordErrorOf } from "./open-pipeline.ts";
import { resolveServerOptions, type ServerOptions, warnOfUnknownServerOptions } from "./server-options.ts";
import { type CoordServer, startNode } from "./start-node.ts";
import { closeOnAbort, failMark } from "./start-server.ts";
import { WaitReport } from "./wait-report.ts";

/** The address of a server for links from other servers, and its properties in `/zookeeper/config`. */
export interface MemberServer extends MemberAddress {
  /** True if the server does not vote. Default false. */
  readonly isObserver?: boolean;
  /** ZooKeeper's second port. It is shown in the configuration, but not opened. */
  readonly electionPort?: number;
  /** Host of the client port, as the configuration shows it. */
  readonly clientHost?: string | undefined;
  /** The client port, as the configuration shows it. */
  readonly clientPort?: number | undefined;
}

/** Options of one server of an ensemble. */
export interface MemberOptions extends ServerOptions {
  /** Id of this server in the ensemble, 1 to 254. */
  readonly id: number;
  /**
   * Addresses at which the servers, including this one, accept links from each other. They must be the same on all
   * servers.
   */
  readonly servers: ReadonlyMap<number, MemberServer>;
  readonly dataDir: string;
  /**
   * Address on which links from other servers are accepted, default that of this server in `servers`. ZooKeeper's
   * `quorumListenOnAllIPs`.
   */
  readonly listenHost?: string;
  /** A secret that all servers share, at least 16 bytes. */
  readonly secret?: Uint8Array;
  /** Allows links beyond loopback without a secret. Default false. */
  readonly isNetworkTrusted?: boolean;
  /**
   * Lets a server without data vote at once. Default false: a new ensemble starts when all its servers are reachable
   * and empty, and a server that lost its data gets no vote until it is in sync.
   */
  readonly bootstrap?: boolean;
  /** Called when a link to another server is refused or breaks. The server tries again. */
  readonly onLinkProblem?: (problem: LinkProblem) => void;
}

const idMax = 254;
/** Links that carry only heartbeats need this time, even if the leader is dropped sooner. */
const linkSilenceMsMin = 4000;

const memberNames: OptionNames<Omit<MemberOptions, keyof ServerOptions>> = {
  id: true,
  servers: true,
  listenHost: true,
  secret: true,
  isNetworkTrusted: true,
  bootstrap: true,
  onLinkProblem: true,
};
const serverNames: OptionNames<ServerSpec> = {
  id: true,
  host: true,
  port: true,
  electionPort: true,
  isObserver: true,
  clientHost: true,
  clientPort: true,
};

function specOf(id: number, server: MemberServer): ServerSpec {
  const { host, port, isObserver = false, electionPort = 0, clientHost, clientPort } = server;
  return { id, host, port, electionPort, isObserver, clientHost, clientPort };
}

function listenErrorOf(thrown: unknown): CoordError {
  const error = coordErrorOf(thrown);
  if (!/ENOTFOUND|EAI_AGAIN/.test(error.message)) return error;
  const remedy =
    "if the name of this server resolves only later, set listenHost, or quorumListenOnAllIPs=true in zoo.cfg";
  return new CoordError(error.code, `${error.plainMessage}; ${remedy}`, { cause: thrown });
}

/**
 * Starts one server of an ensemble. Resolves when it listens. To wait until it serves clients, await `serving`.
 *
 * ```ts
 * import { tmpdir } from "node:os";
 * import { startMember } from "@tutti/coord/server";
 *
 * const server = await startMember({
 *   id: 1,
 *   servers: new Map([[1, { host: "127.0.0.1", port: 0 }]]), // an ensemble of one
 *   dataDir: `${tmpdir()}/member-${process.pid}`,
 * });
 * await server.serving;
 * console.log(server.mode); // => standalone
 * await server.close();
 * ```
 */
export async function startMember(options: MemberOptions): Promise<CoordServer> {
  warnOfUnknownServerOptions("startMember", options, memberNames);
  const resolved = resolveServerOptions(options);
  const { id, servers, secret, isNetworkTrusted = false, bootstrap = false, signal } = options;
  const { onLinkProblem } = withValidCallback("startMember", options, "onLinkProblem");
  checkServers(servers);
  const own = servers.get(id);
  if (own === undefined || !Number.isInteger(id) || id < 1 || id > idMax) {
    throw new CoordError(
      "invalid-options",
      `id must be an integer from 1 to ${idMax} and a key of servers, got ${showValue(id)}`,
    );
  }
  if (!options.dataDir)
    throw new CoordError(
      "invalid-options",
      `dataDir must be the path of a directory, got ${showValue(options.dataDir)}`,
    );
  let config: EnsembleConfig = new Map([...servers].map(([member, server]) => [member, specOf(member, server)]));
  const wait = new WaitReport(id, () => config);
  const transport = await createTcpTransport({
    id,
    listen: { host: options.listenHost ?? own.host, port: own.port },
    addressOf: (member) => config.get(member),
    isNetworkTrusted,
    silenceMs: Math.max(resolved.silenceMs, linkSilenceMsMin),
    ...(secret === undefined ? {} : { secret }),
    onProblem: (problem) => {
      wait.failed(problem);
      onLinkProblem?.(problem);
    },
  }).catch((thrown: unknown) => {
    throw listenErrorOf(thrown);
  });
  try {
    const directory = await locateData(options.dataDir);
    const waitsFor = (status: ReplicaStatus): string => wait.explain(status);
    const shared = { id, storage: createFileDisk(directory), transport: wait.watch(transport), bootstrap, waitsFor };
    const onServers = (next: EnsembleConfig): void => void (config = next);
    // A standalone server with data first leads alone. The others have no data, so they must not outvote it.
    const grows = config.size > 1 && (await isLone(directory));
    // A new ensemble of one is a standalone server, too. ZooKeeper's Docker image configures one like this.
    const isNewAndAlone = config.size === 1 && !(await hasData(directory));
    const logger = resolved.logger === undefined ? undefined : guardLogger(resolved.logger);
    if (grows) logger?.info("this server was alone until now: it serves its data, and adds the other servers to it");
    const onGrown = (): void => {
      logger?.info(`the ensemble has all of its servers: ${[...config.keys()].join(", ")}`);
      // If it fails, the next start grows the ensemble again, which changes nothing.
      unmarkAsLone(directory).catch(() => undefined);
    };
    const membership = grows
      ? { members: { voters: [id], observers: [] }, growsTo: config, onGrown }
      : { members: membersOf(config), servers: config };
    const server = await startNode({ ...resolved, dataDir: directory }, { ...shared, ...membership, onServers });
    if (isNewAndAlone) await markAsLone(directory).catch((thrown: unknown) => failMark(server, thrown));
    closeOnAbort(server, signal);
    return server;
  } catch (thrown) {
    await transport.close();
    throw thrown;
  }
}

function checkServers(servers: MemberOptions["servers"] | undefined): void {
  if (typeof servers?.get !== "function")
    throw new CoordError(
      "invalid-options",
      `servers must be a Map from id to { host, port }, got ${showValue(servers)}`,
    );
  for (const [id, server] of servers) {
    if (typeof server !== "object")
      throw new CoordError("invalid-options", `server ${id} must be { host, port }, got ${showValue(server)}`);
    checkOptions<MemberServer>("startMember: an entry of servers", server, serverNames, { flags: ["isObserver"] });
  }
}
