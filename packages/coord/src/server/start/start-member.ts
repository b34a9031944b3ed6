import {
  createFileDisk,
  createTcpTransport,
  type LinkProblem,
  type MemberAddress,
  type TransportTls,
} from "@tutti/consensus";
import { createServerRoster } from "@tutti/consensus/internal";
import { isUnresolvedName, kinds, showValue, type OptionNames } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../../call-checks.ts";
import { type EnsembleConfig, membersOf, type ServerSpec } from "../../core/tree/ensemble-config.ts";
import { CoordError } from "../../coord-error.ts";
import { checkNoApacheData, locateData } from "../state/locate-data.ts";
import { addressFormat } from "../state/config-node.ts";
import { coordErrorOf, type Membership } from "../state/open-pipeline.ts";
import { resolveServerOptions, type ServerOptions, checkServerOptions } from "../shared/server-options.ts";
import { startDurableNode } from "./start-durable-node.ts";
import type { CoordServer } from "./start-node.ts";
import { closeOnAbort } from "./start-server.ts";
import { WaitReport } from "../operating/wait-report.ts";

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
   * servers. The first start stores the members; an edited list takes effect once a majority has it.
   */
  readonly servers: ReadonlyMap<number, MemberServer>;
  readonly dataDir: string;
  /**
   * Address on which links from other servers are accepted, default that of this server in `servers`. ZooKeeper's
   * `quorumListenOnAllIPs`.
   */
  readonly listenHost?: string;
  /** A secret that all servers share, at least 16 bytes. */
  readonly secret?: Uint8Array | undefined;
  /** A second secret that other servers may connect with, while `secret` is rotated. */
  readonly acceptedSecret?: Uint8Array | undefined;
  /** Encrypts and authenticates the links between the servers. ZooKeeper's `sslQuorum`. Default: none. */
  readonly linkTls?: TransportTls | undefined;
  /**
   * Lets a server without data vote at once. Default false: a new ensemble starts when all its servers are reachable
   * and empty, and a server that lost its data gets no vote until it is in sync.
   */
  readonly bootstrap?: boolean;
  /** Called when a link to another server is refused or breaks. The server tries again. */
  readonly onLinkProblem?: (problem: LinkProblem) => void;
}

export const idMax = 254;
/** Links that carry only heartbeats need this time, even if the leader is dropped sooner. */
const linkSilenceMsMin = 4000;

const memberNames: OptionNames<Omit<MemberOptions, keyof ServerOptions>> = {
  id: kinds.number(),
  servers: true,
  listenHost: true,
  secret: true,
  acceptedSecret: true,
  linkTls: true,
  bootstrap: kinds.flag,
  onLinkProblem: kinds.callback,
};
const serverNames: OptionNames<ServerSpec> = {
  id: kinds.number(),
  host: true,
  port: true,
  electionPort: true,
  isObserver: kinds.flag,
  clientHost: true,
  clientPort: true,
};

function specOf(id: number, server: MemberServer): ServerSpec {
  const { host, port, isObserver = false, electionPort = 0, clientHost, clientPort } = server;
  return { id, host, port, electionPort, isObserver, clientHost, clientPort };
}

function listenErrorOf(thrown: unknown): CoordError {
  const error = coordErrorOf(thrown);
  if (!isUnresolvedName(thrown)) return error;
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
  checkArguments("startMember", arguments, 1);
  checkServerOptions("startMember", options, memberNames);
  const resolved = resolveServerOptions(options);
  const {
    id,
    servers,
    secret,
    acceptedSecret,
    linkTls,
    isNetworkTrusted = false,
    bootstrap = false,
    signal,
    onLinkProblem,
  } = options;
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
  const config: EnsembleConfig = new Map([...servers].map(([member, server]) => [member, specOf(member, server)]));
  const directory = await locateData(options.dataDir);
  await checkNoApacheData(directory, options.dataDir);
  const member = await startDurableNode({ ...resolved, dataDir: directory }, async (start) => {
    const roster = createServerRoster(config, addressFormat, resolved.logger);
    const wait = new WaitReport(roster);
    const transport = await createTcpTransport({
      id,
      listen: { host: options.listenHost ?? own.host, port: own.port },
      ...roster.transportOptions,
      isNetworkTrusted,
      silenceMs: Math.max(resolved.silenceMs, linkSilenceMsMin),
      secret,
      acceptedSecret,
      tls: linkTls,
      onProblem: (problem) => {
        wait.failed(problem);
        onLinkProblem?.(problem);
      },
    }).catch((thrown: unknown) => {
      throw listenErrorOf(thrown);
    });
    try {
      const membership: Membership = {
        id,
        transport,
        bootstrap,
        roster,
        members: membersOf(config),
        servers: config,
        storage: createFileDisk(directory),
        waitsFor: (replica) => wait.explain(replica),
        ...(linkTls && { reloadLinkTls: (tls) => transport.reloadTls({ ...linkTls, ...tls }) }),
      };
      return await start(membership);
    } catch (thrown) {
      await transport.close();
      throw thrown;
    }
  });
  closeOnAbort(member, signal);
  return member;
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
    checkOptions<MemberServer>("startMember: an entry of servers", server, serverNames);
  }
}
