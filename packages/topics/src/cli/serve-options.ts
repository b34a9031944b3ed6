import { parseArgs } from "node:util";
import type { EnsembleProgram, EnsembleTarget } from "@tutti/consensus/internal";
import { lineLogger, withoutBrackets } from "@tutti/stdx";
import { readTextSecret } from "@tutti/stdx/server";
import type { KafkaMemberOptions, KafkaMemberServer } from "../server/start-kafka-member.ts";
import type { KafkaServerOptions } from "../server/start-kafka-server.ts";
import { invalidOptions } from "../topics-error.ts";
import { readFlagFile, securityFlags, securityOptionsOf, tlsOf } from "./security-flags.ts";
import { addressFormat } from "../server/address-format.ts";

export interface WatchedFiles {
  readonly usersFile: string | undefined;
  /** The files of certificates and keys. */
  readonly paths: readonly string[];
  readonly read: () => Pick<KafkaMemberOptions, "tls" | "linkTls">;
}

/** Options of `serve`: for a single server, or for one of an ensemble. */
export type ServeOptions =
  | { readonly kind: "help" }
  | { readonly kind: "server"; readonly options: KafkaServerOptions; readonly files: WatchedFiles }
  | { readonly kind: "member"; readonly options: KafkaMemberOptions; readonly files: WatchedFiles };

type Values = ReturnType<typeof parseValues>;

const timingFlags = [
  ["silence-ms", "silenceMs"],
  ["join-timeout-ms", "joinTimeoutMs"],
  ["disk-stall-ms", "diskStallMs"],
] as const;

function refuse(message: string): never {
  throw invalidOptions(message);
}

const flags = {
  directory: { type: "string" },
  port: { type: "string" },
  host: { type: "string" },
  advertised: { type: "string" },
  partitions: { type: "string" },
  sync: { type: "boolean" },
  "no-sync": { type: "boolean" },
  id: { type: "string" },
  server: { type: "string", multiple: true },
  "secret-file": { type: "string" },
  "accepted-secret-file": { type: "string" },
  "silence-ms": { type: "string" },
  "join-timeout-ms": { type: "string" },
  "disk-stall-ms": { type: "string" },
  ...securityFlags,
  "network-trusted": { type: "boolean" },
  acls: { type: "boolean" },
  "super-user": { type: "string", multiple: true },
  "disk-reserve-bytes": { type: "string" },
  "fetch-memory-bytes": { type: "string" },
  "link-tls-ca": { type: "string" },
  "operator-name": { type: "string", multiple: true },
  "metrics-port": { type: "string" },
  "metrics-host": { type: "string" },
  "log-level": { type: "string" },
  "log-format": { type: "string" },
  help: { type: "boolean" },
} as const;

export const serveFlags: EnsembleProgram["flags"] = flags;

function parseValues(args: readonly string[]) {
  return parseArgs({ args: [...args], options: flags }).values;
}

export function numberOf(name: string, value: string): number {
  return /^\d+$/.test(value) ? Number(value) : refuse(`--${name} must be a non-negative integer, got ${value}`);
}

function parseServer(text: string): readonly [id: number, server: KafkaMemberServer] {
  const [, id, addresses = ""] = /^(\d+)=(.+)$/.exec(text) ?? [];
  const server = addressFormat.parse(Number(id), addresses);
  return [Number(id), server ?? refuse(`--server must be N=HOST:CLIENTPORT:LINKPORT, got ${text}`)];
}

/** Returns the options that both kinds of servers have. */
function sharedOptions(
  values: Values,
): Pick<
  KafkaServerOptions,
  "tls" | "sasl" | "metrics" | "logger" | "acls" | "isNetworkTrusted" | "diskReserveBytes" | "fetchMemoryBytes"
> {
  const { "metrics-port": port, "metrics-host": host, "log-level": level, "log-format": format } = values;
  if (port === undefined && host !== undefined) refuse("--metrics-host requires --metrics-port");
  const { acls = false, "super-user": superUsers = [] } = values;
  if (!acls && superUsers.length > 0) refuse("--super-user requires --acls");
  if (acls && superUsers.length === 0)
    refuse("--acls requires --super-user, because only a super user can create the first ACL");
  const bytesOf = (flag: "disk-reserve-bytes" | "fetch-memory-bytes"): number | undefined =>
    values[flag] === undefined ? undefined : numberOf(flag, values[flag]);
  return {
    ...securityOptionsOf(values),
    ...(values["network-trusted"] === true && { isNetworkTrusted: true }),
    acls: acls ? { superUsers } : undefined,
    diskReserveBytes: bytesOf("disk-reserve-bytes"),
    fetchMemoryBytes: bytesOf("fetch-memory-bytes"),
    metrics:
      port === undefined
        ? undefined
        : { port: numberOf("metrics-port", port), host: withoutBrackets(host ?? "127.0.0.1") },
    logger: lineLogger({ level, format, write: (line) => process.stderr.write(line) }, invalidOptions),
  };
}

function linkTlsOf({
  "tls-cert": cert,
  "tls-key": key,
  "link-tls-ca": ca,
  "operator-name": operatorNames = [],
  ...values
}: Values): KafkaMemberOptions["linkTls"] {
  if (ca === undefined) return operatorNames.length > 0 ? refuse("--operator-name requires --link-tls-ca") : undefined;
  if (cert === undefined || key === undefined || values["tls-passphrase-file"] !== undefined)
    return refuse("--link-tls-ca requires --tls-cert, and a --tls-key without a passphrase");
  return {
    cert: readFlagFile("tls-cert", cert),
    key: readFlagFile("tls-key", key),
    ca: readFlagFile("link-tls-ca", ca),
    operatorNames,
  };
}

function secretIn(file: string | undefined): Uint8Array | undefined {
  return file === undefined ? undefined : readTextSecret(file);
}

/** Returns the ensemble that the parsed flags of `serve` name. */
export function ensembleTargetOf(parsed: Readonly<Record<string, unknown>>): EnsembleTarget {
  const values = parsed as Values;
  const { id, server = [], directory, "secret-file": secretFile } = values;
  const links = { servers: new Map(server.map(parseServer)), secret: secretIn(secretFile), tls: linkTlsOf(values) };
  return { ...links, directory, id: id === undefined ? undefined : numberOf("id", id) };
}

function watchedFilesOf(values: Values): WatchedFiles {
  const names = ["tls-cert", "tls-key", "tls-ca", "tls-crl", "tls-passphrase-file", "link-tls-ca"] as const;
  return {
    usersFile: values["users-file"],
    paths: names.flatMap((name) => values[name] ?? []),
    read: () => ({ tls: tlsOf(values), linkTls: linkTlsOf(values) }),
  };
}

function memberOptions(values: Values): KafkaMemberOptions {
  const { id, server: servers = [], directory, host, partitions = "1", "secret-file": secretFile } = values;
  for (const name of ["port", "advertised"] as const) {
    if (values[name] !== undefined) refuse(`--${name} cannot be used in an ensemble; set the address in --server`);
  }
  if (id === undefined) return refuse("--id is required for a server of an ensemble");
  if (directory === undefined) return refuse("--directory is required for a server of an ensemble");
  const secret = secretIn(secretFile);
  return {
    id: numberOf("id", id),
    servers: new Map(servers.map(parseServer)),
    directory,
    partitionsOfNewTopics: numberOf("partitions", partitions),
    ...sharedOptions(values),
    linkTls: linkTlsOf(values),
    acceptedSecret: secretIn(values["accepted-secret-file"]),
    ...(host === undefined ? {} : { listenHost: withoutBrackets(host) }),
    ...(secret === undefined ? {} : { secret }),
    ...Object.fromEntries(
      timingFlags.flatMap(([flag, name]) => (values[flag] === undefined ? [] : [[name, numberOf(flag, values[flag])]])),
    ),
  };
}

function serverOptions(values: Values): KafkaServerOptions {
  const { directory, host, advertised, port = "9092", partitions = "1", sync } = values;
  if (sync === true && values["no-sync"] === true) refuse("only one of --sync and --no-sync may be given");
  for (const flag of [
    ...timingFlags.map(([one]) => one),
    "link-tls-ca",
    "operator-name",
    "accepted-secret-file",
  ] as const)
    if (values[flag] !== undefined) refuse(`--${flag} can only be used in an ensemble`);
  return {
    ...(directory === undefined ? {} : { directory }),
    ...(host === undefined ? {} : { host: withoutBrackets(host) }),
    ...(advertised === undefined ? {} : { advertisedAddress: advertised }),
    port: numberOf("port", port),
    partitionsOfNewTopics: numberOf("partitions", partitions),
    ...(sync === true && { durability: "disk" }),
    ...(values["no-sync"] === true && { durability: "process" }),
    ...sharedOptions(values),
  };
}

/** Parses the options of `serve`. Throws a TypeError or `invalid-options` if the command line is wrong. */
export function parseServeOptions(args: readonly string[]): ServeOptions {
  const values = parseValues(args);
  if (values.help === true) return { kind: "help" };
  if (values.server === undefined && values.id === undefined) {
    return { kind: "server", options: serverOptions(values), files: watchedFilesOf(values) };
  }
  return { kind: "member", options: memberOptions(values), files: watchedFilesOf(values) };
}
