import { lineLogger } from "@tutti/stdx";
import type { Logger } from "../ports/logger.ts";
import type { ConnectOptions, SaslLogin } from "../remote/connect-topics.ts";
import { invalidOptions } from "../topics-error.ts";
import { readFlagFile } from "./security-flags.ts";
import { numberOf } from "./serve-options.ts";

const names = [
  "bootstrap-server",
  "user",
  "password-file",
  "sasl-mechanism",
  "tls-ca",
  "tls-cert",
  "tls-key",
  "timeout-ms",
] as const;
type ValueFlag = (typeof names)[number];
type Values = { readonly [Flag in ValueFlag]?: string | undefined } & { readonly tls?: boolean | undefined };

/** Options of `parseArgs` for commands that connect as a client. */
export const clientFlags = {
  ...Object.fromEntries(names.map((flag) => [flag, { type: "string" }])),
  tls: { type: "boolean" },
} as Readonly<Record<ValueFlag, { readonly type: "string" }> & { tls: { readonly type: "boolean" } }>;

export const stderrLogger: Logger = lineLogger(
  { level: undefined, format: undefined, write: (line) => process.stderr.write(line) },
  invalidOptions,
);

export function printLine(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Returns the arguments of `connectTopics`. */
export function connectionOf(values: Values): readonly [address: string, options: ConnectOptions] {
  const { "bootstrap-server": address, user: username, "sasl-mechanism": mechanism, "timeout-ms": timeout } = values;
  if (address === undefined) throw invalidOptions("--bootstrap-server HOST:PORT is required");
  const read = (flag: ValueFlag): string | undefined =>
    values[flag] === undefined ? undefined : readFlagFile(flag, values[flag]);
  const password = read("password-file")?.replace(/\r?\n$/, "");
  if ((username ?? password ?? mechanism) !== undefined && (username === undefined || password === undefined))
    throw invalidOptions("a login requires both --user and --password-file");
  const files = { ca: read("tls-ca"), cert: read("tls-cert"), key: read("tls-key") };
  if ((files.cert === undefined) !== (files.key === undefined))
    throw invalidOptions("a client certificate requires both --tls-cert and --tls-key");
  const tls = (files.ca ?? files.cert) === undefined ? values.tls : files;
  const sasl =
    username === undefined ? undefined : ({ mechanism: mechanism ?? "SCRAM-SHA-512", username, password } as SaslLogin);
  const timeoutMs = timeout === undefined ? undefined : numberOf("timeout-ms", timeout);
  return [
    address,
    { tls, sasl, logger: stderrLogger, ...(timeoutMs !== undefined && { timeoutMs, connectTimeoutMs: timeoutMs }) },
  ];
}
