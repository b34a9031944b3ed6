import type { EnsembleTiming, LinkProblem, MemberAddress, TransportTls } from "@tutti/consensus";
import { kinds, type OptionNames, type OptionRules } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../call-checks.ts";
import { TopicsError } from "../topics-error.ts";
import { checkPresent } from "../client/option-checks.ts";
import type { PortableTopics } from "../client/topics.ts";
import type { Logger } from "../ports/logger.ts";
import { foreignAclOptions } from "./access/client-access.ts";
import { securityOptionNames } from "./listen-for-clients.ts";
import { checkMetricsOptions, type MetricsOptions, type Monitoring } from "./monitoring.ts";
import type { SecurityOptions, ServerSasl, ServerTls } from "./security/security-options.ts";

/** Addresses of a server of an ensemble. */
export interface KafkaMemberServer extends MemberAddress {
  /** Port for Kafka's clients. */
  readonly clientPort: number;
  /** Host for Kafka's clients. Default: `host`. */
  readonly clientHost?: string;
}

/** Options of `startKafkaMember`. */
export interface KafkaMemberOptions extends EnsembleTiming, SecurityOptions {
  /** Id of this server: a key of `servers`. Clients see it as that of a broker. */
  readonly id: number;
  /** Addresses at which the servers accept links from each other, and clients. They must be the same on all servers. */
  readonly servers: ReadonlyMap<number, KafkaMemberServer>;
  /** Directory for the topics and for the log of the ensemble. */
  readonly directory: string;
  /** Address to bind for links and clients. Default: that of this server in `servers`. */
  readonly listenHost?: string;
  /**
   * A secret that all servers share, at least 16 bytes. It authenticates their links. Required if clients are
   * authenticated.
   */
  readonly secret?: Uint8Array;
  /** A second secret that other servers may connect with, while `secret` is rotated. */
  readonly acceptedSecret?: Uint8Array | undefined;
  /** Encrypts the links between the servers, which carry all records. Default: none. */
  readonly linkTls?: TransportTls | undefined;
  /**
   * Allows clients without a login and links without a secret beyond loopback, and such links beside authenticated
   * clients. Default false.
   */
  readonly isNetworkTrusted?: boolean;
  /**
   * Lets a server without data vote at once. Default false: a new ensemble starts when all its servers are reachable
   * and empty, and a server that lost its data gets no vote until it is in sync.
   */
  readonly bootstrap?: boolean;
  /** Partitions of a topic that a client creates by using it, default 1; 0: it must create topics first. */
  readonly partitionsOfNewTopics?: number;
  /** Time between two runs of retention and compaction. Default 30000. */
  readonly cleanEveryMs?: number;
  /** Receives warnings. Default: `logger`, or else `process.emitWarning`. */
  readonly onWarning?: (message: string) => void;
  /** Receives log messages, including the warnings. Default none. */
  readonly logger?: Logger;
  /** Memory for the fetch responses of all clients. Default 128 MiB. */
  readonly fetchMemoryBytes?: number | undefined;
  /** Free space below which records are rejected. Default: an eighth of the disk, and at most 128 MiB. */
  readonly diskReserveBytes?: number | undefined;
  /** Port for `/metrics` and `/health`, default none. */
  readonly metrics?: MetricsOptions | undefined;
  /** Called when a link to another server is refused or breaks. The server tries again. */
  readonly onLinkProblem?: (problem: LinkProblem) => void;
}

/** A server of an ensemble. */
export interface KafkaMember extends Monitoring, AsyncDisposable {
  /** Number of this server in the ensemble. */
  readonly id: number;
  /** Address of this server for clients. Name several servers in their `brokers` or `bootstrap.servers`. */
  readonly address: string;
  /** The topics of the ensemble. Calls go to the leader over the links, so they need neither a client nor a login. */
  readonly topics: PortableTopics;
  /** The server that leads all partitions; undefined: there is none at present, or it is not ready. */
  readonly leaderId: number | undefined;
  /**
   * Resolves when the server has stopped: with the error that stopped it, or with undefined after `close`. A full disk
   * only pauses it.
   */
  readonly stopped: Promise<TopicsError | undefined>;
  /**
   * Uses new certificates for new connections of clients. Throws `invalid-options` and keeps the old ones if they are
   * not usable.
   */
  reloadTls(tls: ServerTls): void;
  /** Does the same for the links between the servers. */
  reloadTls(tls: TransportTls, port: "links"): void;
  /** Replaces `sasl.users` of this server, and disconnects users that it lacks. Keeps the old ones if it rejects. */
  reloadUsers(users: ServerSasl["users"]): Promise<void>;
  /** Closes `topics`, and stops the server. */
  close(): Promise<void>;
}

const timeLimit = kinds.orNull(kinds.finite(kinds.number(100)));
const optionNames: OptionNames<KafkaMemberOptions> = {
  id: true,
  servers: true,
  directory: true,
  listenHost: true,
  secret: true,
  acceptedSecret: true,
  isNetworkTrusted: kinds.flag,
  bootstrap: kinds.flag,
  silenceMs: timeLimit,
  joinTimeoutMs: timeLimit,
  diskStallMs: timeLimit,
  partitionsOfNewTopics: kinds.count(0, Infinity),
  cleanEveryMs: true,
  onWarning: kinds.callback,
  onLinkProblem: kinds.callback,
  linkTls: true,
  logger: kinds.logger,
  metrics: true,
  fetchMemoryBytes: kinds.orNull(kinds.count(1)),
  diskReserveBytes: kinds.orNull(kinds.count()),
  ...securityOptionNames,
};
const optionRules: OptionRules<KafkaMemberOptions> = {
  foreign: {
    dataDir: { use: "directory" },
    durability: { remedy: "an ensemble always syncs records to disk" },
    ssl: { use: "tls" },
    ...foreignAclOptions,
    users: { remedy: "use sasl: { users }" },
    port: { remedy: "set clientPort in servers" },
  },
};
const serverNames: OptionNames<KafkaMemberServer> = { host: true, port: true, clientHost: true, clientPort: true };

function ownServer(options: KafkaMemberOptions): KafkaMemberServer {
  const { id, servers, directory } = options;
  const refuse = (message: string): never => {
    throw new TopicsError("invalid-options", message);
  };
  // Programs without types may forget them.
  if (typeof directory !== "string") refuse("directory is required for a server of an ensemble");
  return (
    (servers as KafkaMemberOptions["servers"] | undefined)?.get(id) ?? refuse(`id must be a key of servers, got ${id}`)
  );
}

/**
 * Starts a server of an ensemble for Kafka's clients. Resolves when it listens. Topics stay available while most
 * servers run, and no acknowledged record is lost with the others.
 *
 * ```ts
 * import { tmpdir } from "node:os";
 * import { startKafkaMember } from "@tutti/topics/server";
 *
 * const directory = `${tmpdir()}/member-${process.pid}`;
 * const servers = new Map([[1, { host: "127.0.0.1", port: 0, clientPort: 0 }]]); // an ensemble of one
 * const member = await startKafkaMember({ id: 1, servers, directory });
 * console.log(member.id); // => 1
 * await member.close();
 * ```
 */
export async function startKafkaMember(options: KafkaMemberOptions): Promise<KafkaMember> {
  checkArguments("startKafkaMember", arguments, 1);
  return startMemberUntil(options, undefined);
}

/** Starts a server like `startKafkaMember`. The signal ends its waits for space, which may begin during the start. */
export async function startMemberUntil(
  options: KafkaMemberOptions,
  signal: AbortSignal | undefined,
): Promise<KafkaMember> {
  signal?.throwIfAborted();
  checkPresent("startKafkaMember", options, "id, servers and directory");
  checkOptions("startKafkaMember", options, optionNames, optionRules);
  const own = ownServer(options);
  checkMetricsOptions(options.metrics);
  for (const server of options.servers.values())
    checkOptions("startKafkaMember: an entry of servers", server, serverNames);
  // Loaded only if needed, because a single server must start quickly and with little memory.
  const { openMemberHandle } = await import("./kafka-member-handle.ts");
  return openMemberHandle(options, own, signal);
}
