import { kinds, type OptionNames, type OptionRules, problemsOfValues, showValue } from "@tutti/stdx";
import type { EnsembleTiming } from "@tutti/consensus";
import { getHashes } from "node:crypto";
import { checkOptions } from "../../call-checks.ts";
import { CoordError } from "../../coord-error.ts";
import { type FourLetterWord, fourLetterWords } from "../../protocol/four-letter-words.ts";
import type { Logger } from "../../ports/logger.ts";
import type { TokenBucketOptions } from "../../core/token-bucket.ts";
import { checkCertificates, type ServerCertificates, type ServerTls, type TlsPolicy } from "./server-tls.ts";
import { problemsOfAccess } from "./open-access.ts";

/** Options of a server. All are optional. */
export interface ServerOptions extends EnsembleTiming {
  /** Port for clients; 0, the default, takes a free one. ZooKeeper's `clientPort`. */
  readonly port?: number;
  /**
   * Address to bind, default 127.0.0.1. Beyond loopback, it needs `requiredSchemes: ["sasl"]` or `isNetworkTrusted`.
   * ZooKeeper's `clientPortAddress`.
   */
  readonly host?: string;
  /**
   * Allows ports beyond loopback without a login, and links without a secret. Everyone who can reach them can then read
   * and change the data. Default false. In a `zoo.cfg`: `tutti.networkTrusted`.
   */
  readonly isNetworkTrusted?: boolean;
  /** Length of a tick in ms, default 2000. Use at least 50. ZooKeeper's `tickTime`. */
  readonly tickTimeMs?: number;
  /** Minimum session timeout, default 2 ticks. Shorter requests are raised to it. ZooKeeper's `minSessionTimeout`. */
  readonly sessionTimeoutMsMin?: number;
  /** Maximum session timeout, default 20 ticks. Longer requests are lowered to it. ZooKeeper's `maxSessionTimeout`. */
  readonly sessionTimeoutMsMax?: number;
  /**
   * Maximum size of a request in bytes, default 1048575. A larger one closes its connection. ZooKeeper's
   * `jute.maxbuffer`.
   */
  readonly frameBytesMax?: number;
  /**
   * Maximum number of connections from one address, default 60; 0: no limit. Further ones are closed at once.
   * ZooKeeper's `maxClientCnxns`.
   */
  readonly connectionsPerAddressMax?: number;
  /**
   * Maximum number of unanswered requests per connection, default 1000. At the limit, the server stops reading from it.
   */
  readonly outstandingPerConnectionMax?: number;
  /**
   * Maximum size of the data that a client has not read yet, default 64 MiB. Beyond it the connection is closed. The
   * server processes no requests of a client that has more than 1 MiB to read.
   */
  readonly unsentBytesMax?: number;
  /** Four-letter commands that are answered besides `srvr`, default none. ZooKeeper's `4lw.commands.whitelist`. */
  readonly fourLetterWords?: readonly FourLetterWord[] | "*";
  /**
   * Name and password hash of the superuser, such as `super:base64(sha1("super:password"))`, default none. ZooKeeper's
   * `superDigest`.
   */
  readonly superDigest?: string;
  /**
   * Demands authentication: a client must have an id of one of these schemes, such as `sasl`, before its first request.
   * Default: none is required. ZooKeeper's `enforce.auth.schemes`.
   */
  readonly requiredSchemes?: readonly string[];
  /** False switches the scheme `digest` off. Default true. ZooKeeper's `DigestAuthenticationProvider.enabled`. */
  readonly digestEnabled?: boolean;
  /**
   * Hash for passwords of the scheme `digest`, with Node.js's names such as `sha256`. Default `sha1`. It must be the
   * same on all servers, and fit the hashes in existing ACLs. ZooKeeper's `DigestAuthenticationProvider.digestAlg`.
   */
  readonly digestAlgorithm?: string;
  /**
   * Names of this ensemble. A client that asks for another one (scheme `ensemble`) is disconnected. Default: any name.
   * ZooKeeper's `ensembleAuthName`.
   */
  readonly ensembleNames?: readonly string[];
  /** TLS for clients, on a separate port. Default none. */
  readonly tls?: ServerTls;
  /**
   * Subject of the superuser's client certificate, default none. ZooKeeper's `X509AuthenticationProvider.superUser`.
   */
  readonly superSubject?: string;
  /** Users and passwords for SASL DIGEST-MD5, default none. ZooKeeper's `Server` section of a JAAS file. */
  readonly saslUsers?: Readonly<Record<string, string>>;
  /** User of `saslUsers` that is the superuser, default none. ZooKeeper's `superUser`. */
  readonly superSaslUser?: string;
  /** Allows TTL nodes, default false. ZooKeeper's `zookeeper.extendedTypesEnabled`. */
  readonly extendedTypesEnabled?: boolean;
  /** Rejects writes that exceed a hard quota, default false. ZooKeeper's `enforceQuota`. */
  readonly enforceQuota?: boolean;
  /**
   * Allows clients to change the servers of the ensemble, default false. Standalone servers and embedded ensembles
   * reject it in any case. ZooKeeper's `reconfigEnabled`.
   */
  readonly reconfigEnabled?: boolean;
  /**
   * Interval in ms for removing empty containers and expired TTL nodes, default 60000. ZooKeeper's
   * `znode.container.checkIntervalMs`.
   */
  readonly reapIntervalMs?: number;
  /**
   * Serves reads while there is no leader, to clients that allow it (`allowReadOnly`, Java's `canBeReadOnly`). Default
   * false. ZooKeeper's `readonlymode.enabled`.
   */
  readonly readOnlyMode?: boolean;
  /**
   * Maximum number of connections. Further ones are closed at once. Default 0: on Linux, as many as leave the server
   * file descriptors for its files, and otherwise no limit. ZooKeeper's `maxCnxns`.
   */
  readonly connectionsMax?: number;
  /**
   * Limits the rate of new connections: a burst of `tokensMax`, and `fillCount` more in each `fillIntervalMs`. Default:
   * no limit. ZooKeeper's `connectionThrottleTokens`, `connectionThrottleFillCount` and `connectionThrottleFillTime`.
   */
  readonly connectionThrottle?: TokenBucketOptions;
  /** Emits an `audit` event for each change by a client, default false. ZooKeeper's `audit.enable`. */
  readonly audit?: boolean;
  /** Receives log messages. Default none. */
  readonly logger?: Logger;
  /**
   * Port for ZooKeeper's AdminServer, `/commands` and `/commands/<name>`. Beyond loopback, it needs
   * `tls.needClientAuth` or `isNetworkTrusted`. Default none.
   */
  readonly admin?: HttpPortOptions;
  /** Port for `/metrics` in the Prometheus text format, default none. */
  readonly metrics?: HttpPortOptions;
  /**
   * Maximum number of requests in flight to the log, of all connections together, default 1000. At the limit, the
   * server takes no new ones until half of them are answered. ZooKeeper's `globalOutstandingLimit`.
   */
  readonly outstandingMax?: number;
  /**
   * Maximum total size of the large requests in flight to the log, default 16 MiB. At the limit, the server takes no
   * new requests until half of that is answered. A request is large if `outstandingMax` requests of its size would
   * exceed the limit.
   */
  readonly outstandingBytesMax?: number;
  /** Number of transactions between two snapshots, default 100000. ZooKeeper's `snapCount`. */
  readonly snapshotTxns?: number;
  /**
   * Size of the transactions after which the server takes a snapshot, even before `snapshotTxns`. Default 64 MiB, or
   * a quarter of all paths and data if that is larger. The server holds these transactions in memory. ZooKeeper's
   * `snapSizeLimitInKb`.
   */
  readonly snapshotBytes?: number;
  /** Wait for the disk after which the server logs a warning, default 1000. ZooKeeper's `fsync.warningthresholdms`. */
  readonly slowDiskMs?: number;
  /**
   * Directory for the server's data. It is created if it is missing. Default: the data is in memory only. ZooKeeper's
   * `dataDir`.
   */
  readonly dataDir?: string;
  /**
   * The consensus protocol, default `zab`. `paxos` also finds a leader if only some links between the servers fail.
   * Clients see no difference. All servers must use the same one, and a data directory is bound to it. In a `zoo.cfg`:
   * `tutti.protocol`.
   */
  readonly protocol?: "zab" | "paxos";
  /** Aborts the start, or closes the running server. */
  readonly signal?: AbortSignal;
}

/** Address of a port for operators. */
export interface HttpPortOptions {
  /** Default 0: any free port. */
  readonly port?: number;
  /** Default 127.0.0.1. */
  readonly host?: string;
  /** Serves HTTPS only, with this certificate. With `needClientAuth`, clients need one that `ca` has signed. */
  readonly tls?: ServerCertificates & TlsPolicy & { readonly needClientAuth?: boolean };
}

type OptionalPart = "connectionThrottle" | "logger" | "admin" | "metrics";

export type ResolvedOptions = Required<
  Omit<
    ServerOptions,
    | "signal"
    | "superDigest"
    | "superSubject"
    | "superSaslUser"
    | "tls"
    | "fourLetterWords"
    | "dataDir"
    | "saslUsers"
    | "requiredSchemes"
    | "ensembleNames"
    | OptionalPart
  >
> &
  Pick<ServerOptions, OptionalPart> & {
    readonly tls: ServerTls | undefined;
    readonly superSubject: string | undefined;
    readonly superSaslUser: string | undefined;
    readonly dataDir: string | undefined;
    readonly saslUsers: ReadonlyMap<string, string>;
    readonly superDigest: string | undefined;
    readonly requiredSchemes: ReadonlySet<string>;
    readonly ensembleNames: ReadonlySet<string>;
    readonly fourLetterWords: ReadonlySet<string>;
  };

/** Schemes that identify a client. */
const schemes: readonly string[] = ["digest", "ip", "sasl", "x509"];
const tickTimeMsDefault = 2000;
const int32Max = 0x7fff_ffff;

const numberKinds = {
  port: kinds.port,
  tickTimeMs: kinds.count(1, int32Max),
  sessionTimeoutMsMin: kinds.count(1, int32Max),
  sessionTimeoutMsMax: kinds.count(1, int32Max),
  frameBytesMax: kinds.count(64, int32Max - 4),
  connectionsPerAddressMax: kinds.count(0, int32Max),
  connectionsMax: kinds.count(0, int32Max),
  outstandingPerConnectionMax: kinds.count(1, int32Max),
  outstandingMax: kinds.count(1, int32Max),
  outstandingBytesMax: kinds.count(1),
  snapshotTxns: kinds.count(1, int32Max),
  snapshotBytes: kinds.count(1),
  unsentBytesMax: kinds.count(1),
  reapIntervalMs: kinds.count(1, int32Max),
  silenceMs: kinds.count(100),
  joinTimeoutMs: kinds.count(100),
  diskStallMs: kinds.count(100),
  slowDiskMs: kinds.count(1, int32Max),
} satisfies Partial<OptionNames<ResolvedOptions>>;

function problemsOf(options: ResolvedOptions): readonly string[] {
  const problems = [...problemsOfValues(options, numberKinds)];
  if (!["zab", "paxos"].includes(options.protocol))
    problems.push(`protocol must be "zab" or "paxos", got ${showValue(options.protocol)}`);
  if (options.sessionTimeoutMsMin > options.sessionTimeoutMsMax) {
    problems.push(
      `sessionTimeoutMsMin must be at most sessionTimeoutMsMax (${options.sessionTimeoutMsMax}), got ${showValue(options.sessionTimeoutMsMin)}`,
    );
  }
  for (const name of ["tls", "admin", "metrics"] as const) {
    problems.push(
      ...problemsOfValues(options[name], { port: kinds.orNull(kinds.port) }).map((one) => `${name}.${one}`),
    );
  }
  for (const [name, value] of Object.entries(options.connectionThrottle ?? {})) {
    const fits = Number.isInteger(value) && value >= 1;
    if (!fits) problems.push(`connectionThrottle.${name} must be a positive integer, got ${showValue(value)}`);
  }
  const known: readonly string[] = fourLetterWords;
  for (const word of options.fourLetterWords) {
    if (!known.includes(word))
      problems.push(`each of fourLetterWords must be one of ${known.join(" ")}, got "${word}"`);
  }
  if (options.superDigest !== undefined && !/^[^:]*:[A-Za-z0-9+/]+=*$/.test(options.superDigest)) {
    problems.push('superDigest must be a name, ":" and a hash in base64, such as super:D/InIHSb7yEEbrWz8b9l71RjZJU=');
  }
  if (!getHashes().includes(options.digestAlgorithm)) {
    problems.push(`digestAlgorithm must be a hash that Node.js supports, got "${options.digestAlgorithm}"`);
  }
  for (const scheme of options.requiredSchemes) {
    if (!schemes.includes(scheme))
      problems.push(`each of requiredSchemes must be one of ${schemes.join(" ")}, got "${scheme}"`);
  }
  return problems;
}

function optionalPart({
  connectionThrottle,
  logger,
  admin,
  metrics,
}: ServerOptions): Pick<ServerOptions, OptionalPart> {
  return {
    ...(connectionThrottle && { connectionThrottle }),
    ...(logger && { logger }),
    ...(admin && { admin }),
    ...(metrics && { metrics }),
  };
}

/** Fills in the defaults. Throws one `invalid-options` error that names all problems. */
export function resolveServerOptions(options: ServerOptions): ResolvedOptions {
  const tickTimeMs = options.tickTimeMs ?? tickTimeMsDefault;
  const words = options.fourLetterWords ?? [];
  const silenceMs = options.silenceMs ?? 4000;
  const readOnlyMode = options.readOnlyMode ?? false;
  const resolved: ResolvedOptions = {
    port: options.port ?? 0,
    host: options.host ?? "127.0.0.1",
    isNetworkTrusted: options.isNetworkTrusted ?? false,
    tickTimeMs,
    sessionTimeoutMsMin: options.sessionTimeoutMsMin ?? 2 * tickTimeMs,
    sessionTimeoutMsMax: options.sessionTimeoutMsMax ?? 20 * tickTimeMs,
    frameBytesMax: options.frameBytesMax ?? 0xf_ffff,
    connectionsPerAddressMax: options.connectionsPerAddressMax ?? 60,
    connectionsMax: options.connectionsMax ?? 0,
    ...optionalPart(options),
    audit: options.audit ?? false,
    outstandingPerConnectionMax: options.outstandingPerConnectionMax ?? 1000,
    unsentBytesMax: options.unsentBytesMax ?? 64 * 1024 * 1024,
    // Health probes ask `srvr`. Clients of a read-only server use `isro` to find a writable one.
    fourLetterWords: new Set<string>([
      "srvr",
      ...(words === "*" ? fourLetterWords : words),
      ...(readOnlyMode ? ["isro"] : []),
    ]),
    readOnlyMode,
    superDigest: options.superDigest,
    superSubject: options.superSubject,
    superSaslUser: options.superSaslUser,
    requiredSchemes: new Set(options.requiredSchemes),
    digestEnabled: options.digestEnabled ?? true,
    digestAlgorithm: options.digestAlgorithm ?? "sha1",
    ensembleNames: new Set(options.ensembleNames),
    tls: options.tls && { ...options.tls, isOnly: options.tls.isOnly ?? options.port === undefined },
    saslUsers: new Map(Object.entries(options.saslUsers ?? {})),
    dataDir: options.dataDir,
    protocol: options.protocol ?? "zab",
    outstandingMax: options.outstandingMax ?? 1000,
    outstandingBytesMax: options.outstandingBytesMax ?? 16 * 1024 * 1024,
    snapshotTxns: options.snapshotTxns ?? 100_000,
    snapshotBytes: options.snapshotBytes ?? 64 * 1024 * 1024,
    extendedTypesEnabled: options.extendedTypesEnabled ?? false,
    enforceQuota: options.enforceQuota ?? false,
    reconfigEnabled: options.reconfigEnabled ?? false,
    reapIntervalMs: options.reapIntervalMs ?? 60_000,
    silenceMs,
    joinTimeoutMs: options.joinTimeoutMs ?? 20_000,
    diskStallMs: options.diskStallMs ?? Math.max(silenceMs || 0, 5000),
    slowDiskMs: options.slowDiskMs ?? 1000,
  };
  const problems = problemsOf(resolved);
  if (problems.length > 0) throw new CoordError("invalid-options", problems.join("; "));
  if (resolved.tls !== undefined) checkCertificates(resolved.tls);
  if (resolved.admin?.tls !== undefined) checkCertificates(resolved.admin.tls);
  const [problem] = problemsOfAccess(resolved);
  if (problem !== undefined) throw new CoordError("invalid-options", problem);
  return resolved;
}

const optionRules: OptionRules<ServerOptions> = {
  bare: (value) => (typeof value === "string" && !/(^|:)\d+$/.test(value) ? "dataDir" : "port"),
  foreign: {
    directory: { use: "dataDir" },
    clientPort: { use: "port" },
    clientPortAddress: { use: "host" },
    maxClientCnxns: { use: "connectionsPerAddressMax" },
    minSessionTimeout: { use: "sessionTimeoutMsMin" },
    maxSessionTimeout: { use: "sessionTimeoutMsMax" },
    syncLimit: { use: "silenceMs" },
    initLimit: { use: "joinTimeoutMs" },
    snapCount: { use: "snapshotTxns" },
  },
};
const certificateNames: OptionNames<ServerCertificates & TlsPolicy> = {
  cert: true,
  key: true,
  ca: true,
  passphrase: true,
  crl: true,
  minVersion: true,
  maxVersion: true,
  ciphers: true,
};
const tlsNames: OptionNames<ServerTls> = {
  ...certificateNames,
  port: true,
  host: true,
  clientAuth: kinds.oneOf("none", "want", "need"),
  isOnly: kinds.flag,
};
const throttleNames: OptionNames<TokenBucketOptions> = { tokensMax: true, fillIntervalMs: true, fillCount: true };

/** `resolveServerOptions` checks the numbers, with their defaults. */
const serverNames: OptionNames<ServerOptions> = {
  ...resolveServerOptions({}),
  host: kinds.text,
  dataDir: kinds.text,
  superSubject: kinds.text,
  superSaslUser: kinds.text,
  requiredSchemes: kinds.list,
  ensembleNames: kinds.list,
  saslUsers: kinds.object,
  audit: kinds.flag,
  digestEnabled: kinds.flag,
  enforceQuota: kinds.flag,
  extendedTypesEnabled: kinds.flag,
  readOnlyMode: kinds.flag,
  isNetworkTrusted: kinds.flag,
  reconfigEnabled: kinds.flag,
  signal: kinds.signal,
  logger: kinds.logger,
  connectionThrottle: true,
  admin: true,
  metrics: true,
};

/** Throws for options that no server has. `more` has the options that only the function `caller` has. */
export function checkServerOptions(caller: string, options: ServerOptions, more: object = {}): void {
  checkOptions(caller, options, { ...serverNames, ...more }, optionRules);
  const { connectionThrottle } = options;
  checkOptions(`${caller}: tls`, options.tls, tlsNames);
  checkOptions(`${caller}: connectionThrottle`, connectionThrottle, throttleNames);
  for (const name of ["admin", "metrics"] as const) {
    checkOptions(`${caller}: ${name}`, options[name], { port: true, host: true, tls: true });
    checkOptions(`${caller}: ${name}.tls`, options[name]?.tls, { ...certificateNames, needClientAuth: kinds.flag });
  }
}
