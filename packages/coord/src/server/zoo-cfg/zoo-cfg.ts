import { nearestName } from "@tutti/stdx";
import { CoordError } from "../../coord-error.ts";
import { type EnsembleConfig, parseServerSpec, type ServerSpec } from "../../core/tree/ensemble-config.ts";
import { fourLetterWords, type FourLetterWord } from "../../protocol/four-letter-words.ts";
import type { ServerOptions } from "../shared/server-options.ts";
import { operationsKeys, operationsOf } from "./zoo-cfg-operations.ts";
import { parseProperties } from "./java-properties.ts";
import { ensembleKeys, GivenSettings, unusedKeys } from "./zoo-cfg-unused.ts";
import { authKeys, authOf } from "./zoo-cfg-auth.ts";
import {
  type AdminSecurePart,
  adminSecureOf,
  linkSecureOf,
  type LinkSecurePart,
  type SecurePart,
  secureKeys,
  secureOf,
} from "./zoo-cfg-tls.ts";
import { flagKeys, isZooKeeperKey, otherZooKeeperKeys } from "./zookeeper-keys.ts";

/** The content of a `zoo.cfg`. */
export interface ZooCfg {
  readonly options: ServerOptions & { readonly dataDir: string };
  /** Servers by id; empty for a standalone server. */
  readonly servers: EnsembleConfig;
  /** File with more `server.N` lines. */
  readonly dynamicConfigFile: string | undefined;
  /** TLS settings for clients; undefined: no TLS port. */
  readonly secure: SecurePart | undefined;
  /** TLS settings of the AdminServer; undefined: no TLS. */
  readonly adminSecure: AdminSecurePart | undefined;
  /** TLS settings for links; undefined: no TLS. */
  readonly linkSecure: LinkSecurePart | undefined;
  /** True if links from other servers are accepted on all addresses, not only on that of the `server.N` line. */
  readonly listensOnAll: boolean;
  /** File with the secret that the servers share. Tutti's own key `tutti.secretFile`. */
  readonly secretFile: string | undefined;
  /** File with a second secret that other servers may use. `tutti.acceptedSecretFile`. */
  readonly acceptedSecretFile: string | undefined;
  /** Directory for the log; undefined: `dataDir`. */
  readonly dataLogDir: string | undefined;
  /** Keys of ZooKeeper that this server does not read. */
  readonly ignored: readonly string[];
  /** Known keys that have no effect in this configuration, each with the reason. */
  readonly unused: readonly string[];
}

/** Java classes whose work Tutti always does: the schemes of ACLs, and the network. */
const fulfilled =
  /^org\.apache\.zookeeper\.server\.(auth\.(Digest|IP|SASL|X509)AuthenticationProvider|(NIO|Netty)ServerCnxnFactory)$/;

/** Returns an error for a setting that changes guarantees and is not supported. To ignore it would be dangerous. */
function unsupported(key: string, value: string): string | undefined {
  const isOn = value.toLowerCase() === "true";
  if (flagKeys.has(key) && !/^(true|false)$/i.test(value)) return `${key} must be true or false, got ${value}`;
  if (key.startsWith("group.") || key.startsWith("weight.")) return `${key}: hierarchical quorums are not supported`;
  if (key === "tutti.protocol" && value !== "zab" && value !== "paxos")
    return `${key} must be zab or paxos, got ${value}`;
  if (key === "forceSync" && value.toLowerCase() === "no") return "forceSync=no: writes are always synced to disk";
  if (key === "quorum.auth.enableSasl" && isOn) return "quorum.auth.enableSasl: use tutti.secretFile between servers";
  if (/^ssl\.(quorum\.)?(keyStore|trustStore)\.type$/i.test(key) && value.toUpperCase() !== "PEM") {
    return `${key}=${value}: only PEM is supported; convert the keys with keytool and openssl`;
  }
  return undefined;
}

/** Sets an option. Returns the rule that the value breaks; undefined: it is valid. */
type Setting = (value: string, options: Record<string, unknown>) => string | undefined;

function number(name: keyof ServerOptions, convert: (given: number) => number = Number): Setting {
  return (value, options) => {
    // ZooKeeper's guide writes jute.maxbuffer in hexadecimal.
    if (!/^(-?\d+|0x[\da-f]+)$/i.test(value)) return "an integer";
    options[name] = convert(Number(value));
    return undefined;
  };
}

/** As in ZooKeeper, 0 or less means no limit. */
function bytesOfKilobytes(kilobytes: number): number {
  return kilobytes > 0 ? kilobytes * 1024 : Number.MAX_SAFE_INTEGER;
}

function flag(name: keyof ServerOptions): Setting {
  return (value, options) => void (options[name] = value.toLowerCase() === "true");
}

function verbatim(name: keyof ServerOptions): Setting {
  return (value, options) => void (options[name] = value);
}

const words: Setting = (value, options) => {
  const known: readonly string[] = fourLetterWords;
  const listed = value.split(",").map((word) => word.trim());
  options["fourLetterWords"] = listed.includes("*")
    ? "*"
    : (listed.filter((word) => known.includes(word)) as FourLetterWord[]);
  return undefined;
};

/** Settings by key. System properties have the same names, with or without the prefix `zookeeper.`. */
const settings: ReadonlyMap<string, Setting> = new Map<string, Setting>([
  ["clientPort", number("port")],
  ["clientPortAddress", verbatim("host")],
  ["tickTime", number("tickTimeMs")],
  ["minSessionTimeout", number("sessionTimeoutMsMin")],
  ["maxSessionTimeout", number("sessionTimeoutMsMax")],
  ["maxClientCnxns", number("connectionsPerAddressMax")],
  ["maxCnxns", number("connectionsMax")],
  ["fsync.warningthresholdms", number("slowDiskMs")],
  ["tutti.diskStallMs", number("diskStallMs")],
  ["tutti.protocol", verbatim("protocol")],
  ["tutti.networkTrusted", flag("isNetworkTrusted")],
  ["audit.enable", flag("audit")],
  ["4lw.commands.whitelist", words],
  ["snapCount", number("snapshotTxns")],
  ["snapSizeLimitInKb", number("snapshotBytes", bytesOfKilobytes)],
  ["globalOutstandingLimit", number("outstandingMax")],
  ["jute.maxbuffer", number("frameBytesMax")],
  ["extendedTypesEnabled", flag("extendedTypesEnabled")],
  ["enforceQuota", flag("enforceQuota")],
  ["reconfigEnabled", flag("reconfigEnabled")],
  ["readonlymode.enabled", flag("readOnlyMode")],
  ["znode.container.checkIntervalMs", number("reapIntervalMs")],
  ["X509AuthenticationProvider.superUser", verbatim("superSubject")],
  ["DigestAuthenticationProvider.superDigest", verbatim("superDigest")],
]);

const pathKeys: ReadonlySet<string> = new Set([
  "dataDir",
  "dataLogDir",
  "dynamicConfigFile",
  "tutti.secretFile",
  "tutti.acceptedSecretFile",
]);

/** ZooKeeper's default. It differs from that of `startServer`. */
const tickTimeMsDefault = 3000;

function unset(value: unknown): boolean {
  return value === undefined || value === -1;
}

function hasClientPort(servers: EnsembleConfig): boolean {
  return [...servers.values()].some(({ clientPort }) => clientPort !== undefined);
}

const limitNames: ReadonlyMap<string, "joinTimeoutMs" | "silenceMs"> = new Map([
  ["initLimit", "joinTimeoutMs"],
  ["syncLimit", "silenceMs"],
]);
/** Shorter limits would be less than two pings. */
const limitMsMin = 100;

/** Returns the limits between servers, which a `zoo.cfg` gives in ticks. */
function limitsOf(all: ReadonlyMap<string, string>, tickTimeMs: number): Partial<ServerOptions> {
  const limits: { joinTimeoutMs?: number; silenceMs?: number } = {};
  for (const [key, name] of limitNames) {
    const ticks = Number(all.get(key));
    if (ticks > 0 && tickTimeMs > 0) limits[name] = Math.max(limitMsMin, Math.ceil(ticks * tickTimeMs));
  }
  return limits;
}

function unusedOf(
  all: ReadonlyMap<string, string>,
  { unread, isAlone }: { readonly unread: readonly string[]; readonly isAlone: boolean },
): readonly string[] {
  const reasonOf = (key: string, value: string): string | undefined => {
    if (unread.includes(key)) return "the other settings do not use it";
    if (isAlone && ensembleKeys.has(key)) return "there are no server.N lines";
    if (limitNames.has(key) && !(Number(value) > 0)) return `must be a positive number, got ${value}`;
    if (key === "metricsProvider.className" && !/Prometheus|DefaultMetrics/.test(value))
      return "only Prometheus is built in";
    if (key !== "4lw.commands.whitelist") return unusedKeys.get(key);
    const answered: readonly string[] = ["*", "", ...fourLetterWords.filter((word) => !/hash|tmk/.test(word))];
    const others = value
      .split(",")
      .map((word) => word.trim())
      .filter((word) => !answered.includes(word));
    return others.length === 0 ? undefined : `for ${others.join(", ")}, which the server does not answer`;
  };
  return [...all].flatMap(([key, value]) => {
    const reason = reasonOf(key, value);
    return reason === undefined ? [] : [`${key} (${reason})`];
  });
}

function unknownKey(key: string): string {
  const read = [settings.keys(), pathKeys, secureKeys, operationsKeys, authKeys, limitNames.keys(), unusedKeys.keys()];
  const known = [...read.flatMap((keys) => [...keys]), ...flagKeys, ...otherZooKeeperKeys];
  const nearest = nearestName(key.replace(/^zookeeper\./, ""), known);
  return `${key} is no setting of ZooKeeper or Tutti${nearest === undefined ? "" : ` (did you mean ${nearest}?)`}`;
}

/**
 * Parses a `zoo.cfg`. `properties` are ZooKeeper's system properties, which override the file. Throws one
 * `invalid-options` error that names all problems.
 */
export function parseZooCfg(text: string, properties: Readonly<Record<string, string>> = {}): ZooCfg {
  const options: Record<string, unknown> = { tickTimeMs: tickTimeMsDefault };
  const servers = new Map<number, ServerSpec>();
  const problems: string[] = [];
  const secureGiven = new GivenSettings();
  const operationsGiven = new GivenSettings();
  const authGiven = new GivenSettings();
  const ignored: string[] = [];
  let listensOnAll = false;
  const given = Object.entries(properties).map(([key, value]) => [key.replace(/^zookeeper\./, ""), value] as const);
  const all = new Map([...parseProperties(text), ...given]);
  for (const [key, value] of all) {
    const problem = unsupported(key, value);
    const server = /^server\.(\d+)$/.exec(key);
    const setting = settings.get(key);
    if (problem !== undefined) problems.push(problem);
    else if (server !== null) {
      const parsed = parseServerSpec(Number(server[1]), value);
      if (parsed === undefined) problems.push(`${key} must be host:port:port[:type][;clientPort], got ${value}`);
      else servers.set(Number(server[1]), parsed);
    } else if (pathKeys.has(key)) continue;
    else if (secureKeys.has(key)) secureGiven.set(key, value);
    else if (operationsKeys.has(key)) operationsGiven.set(key, value);
    else if (authKeys.has(key)) authGiven.set(key, value);
    else if (key === "quorumListenOnAllIPs") listensOnAll = value.toLowerCase() === "true";
    else if (setting !== undefined) {
      const rule = setting(value, options);
      if (rule !== undefined) problems.push(`${key} must be ${rule}, got ${value}`);
    } else if (unusedKeys.has(key) || limitNames.has(key)) continue;
    else if (!isZooKeeperKey(key)) problems.push(unknownKey(key));
    else if (!fulfilled.test(value)) ignored.push(key);
  }
  for (const name of ["sessionTimeoutMsMin", "sessionTimeoutMsMax"]) if (unset(options[name])) delete options[name];
  const secure = secureOf(secureGiven, "port" in options || hasClientPort(servers), problems);
  const adminSecure = adminSecureOf(secureGiven, problems);
  const linkSecure = linkSecureOf(secureGiven, problems);
  const auth = authOf(authGiven, problems);
  if (secure === undefined && adminSecure === undefined && linkSecure === undefined) {
    // Somebody expects protection from them.
    ignored.push(...[...secureGiven.keys()].filter((key) => /crl|ocsp|rotocol|ciphersuites|needClientAuth/.test(key)));
  }
  const operations = operationsOf(operationsGiven);
  const limits = limitsOf(all, Number(options["tickTimeMs"]));
  const unread = [secureGiven, operationsGiven, authGiven].flatMap((one) => one.unread);
  if (adminSecure !== undefined && operations.admin === undefined) unread.push("admin.forceHttps");
  const dataDir = all.get("dataDir");
  if (dataDir === undefined) problems.push("dataDir is required");
  if (problems.length > 0) throw new CoordError("invalid-options", problems.join("; "));
  return {
    options: { ...(options as ServerOptions), ...operations, ...limits, ...auth, dataDir: dataDir ?? "" },
    servers,
    dynamicConfigFile: all.get("dynamicConfigFile"),
    dataLogDir: all.get("dataLogDir"),
    secure,
    adminSecure,
    listensOnAll,
    linkSecure,
    secretFile: all.get("tutti.secretFile"),
    acceptedSecretFile: all.get("tutti.acceptedSecretFile"),
    ignored,
    unused: unusedOf(all, { unread: unread.filter((key) => !ignored.includes(key)), isAlone: servers.size === 0 }),
  };
}
