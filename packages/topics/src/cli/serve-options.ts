import { parseArgs } from "node:util";
import { parseAddress, withoutBrackets } from "@tutti/stdx";
import { readTextSecret } from "@tutti/stdx/server";
import type { KafkaMemberOptions, KafkaMemberServer } from "../server/start-kafka-member.ts";
import type { KafkaServerOptions } from "../server/start-kafka-server.ts";
import { TopicsError } from "../topics-error.ts";

/** Options of `serve`: for a single server, or for one of an ensemble. */
export type ServeOptions =
  | { readonly kind: "help" }
  | { readonly kind: "server"; readonly options: KafkaServerOptions }
  | { readonly kind: "member"; readonly options: KafkaMemberOptions };

type Values = ReturnType<typeof parseValues>;

const timingFlags = [
  ["silence-ms", "silenceMs"],
  ["join-timeout-ms", "joinTimeoutMs"],
  ["disk-stall-ms", "diskStallMs"],
] as const;

function refuse(message: string): never {
  throw new TopicsError("invalid-options", message);
}

function parseValues(args: readonly string[]) {
  return parseArgs({
    args: [...args],
    options: {
      directory: { type: "string" },
      port: { type: "string" },
      host: { type: "string" },
      advertised: { type: "string" },
      partitions: { type: "string" },
      sync: { type: "boolean" },
      id: { type: "string" },
      server: { type: "string", multiple: true },
      "secret-file": { type: "string" },
      "silence-ms": { type: "string" },
      "join-timeout-ms": { type: "string" },
      "disk-stall-ms": { type: "string" },
      help: { type: "boolean" },
    },
  }).values;
}

function numberOf(name: string, value: string): number {
  return /^\d+$/.test(value) ? Number(value) : refuse(`--${name} must be a non-negative integer, got ${value}`);
}

function parseServer(text: string): readonly [id: number, server: KafkaMemberServer] {
  const [, id, clientAddress = "", port] = /^(\d+)=(.+):(\d+)$/.exec(text) ?? [];
  const client = parseAddress(clientAddress);
  if (client === undefined) return refuse(`--server must be N=HOST:CLIENTPORT:LINKPORT, got ${text}`);
  return [Number(id), { host: client.host, clientPort: client.port, port: Number(port) }];
}

function memberOptions(values: Values, onWarning: (message: string) => void): KafkaMemberOptions {
  const { id, server: servers = [], directory, host, partitions = "1", "secret-file": secretFile } = values;
  for (const name of ["port", "advertised"] as const) {
    if (values[name] !== undefined) refuse(`--${name} cannot be used in an ensemble; set the address in --server`);
  }
  if (id === undefined) return refuse("--id is required for a server of an ensemble");
  if (directory === undefined) return refuse("--directory is required for a server of an ensemble");
  const secret = secretFile === undefined ? undefined : readTextSecret(secretFile);
  return {
    id: numberOf("id", id),
    servers: new Map(servers.map(parseServer)),
    directory,
    partitionsOfNewTopics: numberOf("partitions", partitions),
    onWarning,
    onLinkProblem: ({ peer, message }) => onWarning(`link to server ${peer ?? "?"}: ${message}`),
    ...(host === undefined ? {} : { listenHost: withoutBrackets(host) }),
    ...(secret === undefined ? {} : { secret }),
    ...Object.fromEntries(
      timingFlags.flatMap(([flag, name]) => (values[flag] === undefined ? [] : [[name, numberOf(flag, values[flag])]])),
    ),
  };
}

function serverOptions(values: Values, onWarning: (message: string) => void): KafkaServerOptions {
  const { directory, host, advertised, port = "9092", partitions = "1", sync = false } = values;
  for (const [flag] of timingFlags) if (values[flag] !== undefined) refuse(`--${flag} can only be used in an ensemble`);
  return {
    ...(directory === undefined ? {} : { directory }),
    ...(host === undefined ? {} : { host: withoutBrackets(host) }),
    ...(advertised === undefined ? {} : { advertisedAddress: advertised }),
    port: numberOf("port", port),
    partitionsOfNewTopics: numberOf("partitions", partitions),
    durability: sync ? "disk" : "process",
    onWarning,
  };
}

/** Parses the options of `serve`. Throws a TypeError or `invalid-options` if the command line is wrong. */
export function parseServeOptions(args: readonly string[], onWarning: (message: string) => void): ServeOptions {
  const values = parseValues(args);
  if (values.help === true) return { kind: "help" };
  if (values.server === undefined && values.id === undefined) {
    return { kind: "server", options: serverOptions(values, onWarning) };
  }
  return { kind: "member", options: memberOptions(values, onWarning) };
}
