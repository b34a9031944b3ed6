import { readFileSync } from "node:fs";
import type { SaslMechanism, SecurityOptions, ServerSasl, ServerTls } from "../server/security/security-options.ts";
import { invalidOptions } from "../topics-error.ts";

const valueFlags = [
  "tls-cert",
  "tls-key",
  "tls-ca",
  "tls-crl",
  "tls-passphrase-file",
  "users-file",
  "sasl-mechanisms",
] as const;

type SecurityFlag = (typeof valueFlags)[number];
type Values = { readonly [Flag in SecurityFlag]?: string | undefined };

/** Options of `parseArgs`. Secrets are in files, because all users of a machine can read command lines. */
export const securityFlags = Object.fromEntries(valueFlags.map((flag) => [flag, { type: "string" }])) as Readonly<
  Record<SecurityFlag, { readonly type: "string" }>
>;

/** Returns the content of the file that a flag names. */
export function readFlagFile(flag: string, file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (thrown) {
    // The value may be the secret itself.
    throw invalidOptions(`--${flag} must name a readable file (${(thrown as NodeJS.ErrnoException).code})`);
  }
}

/** Parses lines of `tutti-topics user`. Messages do not quote a line, because it may contain a password. */
export function readUsers(file: string): ServerSasl["users"] {
  const content = readFlagFile("users-file", file);
  const users = new Map<string, { readonly keys: string }>();
  for (const [index, line] of content
    .split("\n")
    .map((one) => one.trim())
    .entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const [, name, keys] = /^(.*\S)\s+(scram:\S+)$/.exec(line) ?? [];
    if (name === undefined || keys === undefined)
      throw invalidOptions(`--users-file: line ${index + 1} must be the output of tutti-topics user NAME`);
    if (users.has(name))
      throw invalidOptions(`--users-file: line ${index + 1} repeats the user ${name}; remove the old line`);
    users.set(name, { keys });
  }
  if (users.size === 0) throw invalidOptions("--users-file has no users; add one with tutti-topics user NAME");
  return Object.fromEntries(users);
}

export function tlsOf(values: Values): ServerTls | undefined {
  const read = (flag: SecurityFlag): string | undefined =>
    values[flag] === undefined ? undefined : readFlagFile(flag, values[flag]);
  const passphrase = read("tls-passphrase-file")?.replace(/\r?\n$/, "");
  const tls = { cert: read("tls-cert"), key: read("tls-key"), ca: read("tls-ca"), crl: read("tls-crl"), passphrase };
  if (Object.values(tls).every((one) => one === undefined)) return undefined;
  if (tls.cert === undefined || tls.key === undefined)
    throw invalidOptions("TLS requires both --tls-cert and --tls-key");
  return tls;
}

export function securityOptionsOf(values: Values): SecurityOptions {
  const { "users-file": usersFile, "sasl-mechanisms": listed } = values;
  const tls = tlsOf(values);
  if (usersFile === undefined && listed !== undefined) throw invalidOptions("--sasl-mechanisms requires --users-file");
  if (usersFile === undefined) return { tls };
  const mechanisms = listed?.split(",").map((one) => one.trim() as SaslMechanism);
  return { tls, sasl: { users: readUsers(usersFile), ...(mechanisms && { mechanisms }) } };
}
