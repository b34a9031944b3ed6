import { readFile } from "node:fs/promises";
import type { ConnectOptions } from "../client/connection/connect-options.ts";
import type { ClientTls } from "../client/connection/socket-channel.ts";
import { CoordError } from "../coord-error.ts";
import type { CommandArguments } from "./tree-command.ts";

export const timeoutMsDefault = 10_000;

/** The flags of every command that opens a session. */
export const connectionOptions = {
  server: { type: "string" },
  directory: { type: "string" },
  auth: { type: "string", multiple: true },
  "timeout-ms": { type: "string" },
  tls: { type: "boolean" },
  "tls-ca": { type: "string" },
  "tls-cert": { type: "string" },
  "tls-key": { type: "string" },
} as const;

async function readPem(args: CommandArguments, name: string): Promise<Buffer | undefined> {
  const file = args.text(name);
  if (file === undefined) return undefined;
  return readFile(file).catch((cause: unknown) => {
    throw new CoordError("invalid-options", `--${name} ${file} is not readable`, { cause });
  });
}

async function tlsOf(args: CommandArguments): Promise<ClientTls | undefined> {
  const [ca, cert, key] = await Promise.all(["tls-ca", "tls-cert", "tls-key"].map((name) => readPem(args, name)));
  if (!args.has("tls") && ca === undefined && cert === undefined && key === undefined) return undefined;
  return { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
}

/** undefined: the variable is empty or not set. */
function loginIn(variable: string): ConnectOptions["sasl"] {
  const login = process.env[variable]?.trim() ?? "";
  if (login === "") return undefined;
  const colon = login.indexOf(":");
  if (colon < 1) throw new CoordError("invalid-options", `${variable} must be user:password`);
  return { user: login.slice(0, colon), password: login.slice(colon + 1) };
}

/** Returns the login in `TUTTI_COORD_AUTH` in the form of `--auth`. undefined: there is none. */
export function authOfEnvironment(): string | undefined {
  const login = loginIn("TUTTI_COORD_AUTH");
  return login && `digest:${login.user}:${login.password}`;
}

export async function connectOptionsOf(args: CommandArguments): Promise<ConnectOptions> {
  const tls = await tlsOf(args);
  const sasl = args.text("directory") === undefined ? loginIn("TUTTI_COORD_SASL") : undefined;
  const logins = args.texts("auth").length > 0 ? args.texts("auth") : [authOfEnvironment() ?? []].flat();
  const auth = logins.map((text) => {
    const colon = text.indexOf(":");
    if (colon < 1)
      throw new CoordError("invalid-options", "--auth must be scheme:credential, such as digest:user:password");
    return { scheme: text.slice(0, colon), credential: text.slice(colon + 1) };
  });
  return {
    connectTimeoutMs: args.number("timeout-ms", 1) ?? timeoutMsDefault,
    allowReadOnly: args.has("read-only"),
    auth,
    ...(sasl && { sasl }),
    ...(tls === undefined ? {} : { tls }),
  };
}
