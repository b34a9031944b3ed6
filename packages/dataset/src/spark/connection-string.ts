import { isLoopback, withoutBrackets } from "@tutti/stdx";
import { DatasetError } from "../base/dataset-error.ts";

/** The parts of a connection string: `sc://host:port/;name=value;…`. */
export interface SparkAddress {
  readonly host: string;
  readonly port: number;
  readonly isSecure: boolean;
  readonly token?: string;
  readonly userId?: string;
  readonly userAgent?: string;
  readonly sessionId?: string;
  /** Parameters that the protocol does not define. They are sent as headers, for example to choose a cluster. */
  readonly headers: Readonly<Record<string, string>>;
}

const defaultPort = 15_002;

const form = "sc://host:port/;name=value";

/** Reads a connection string of Spark Connect. Names of parameters are case-sensitive. */
export function parseConnectionString(text: string): SparkAddress {
  const match = /^sc:\/\/(\[[0-9a-fA-F:.]+\]|[^/:;?#@\s[\]]+)(?::(\d{1,5}))?(?:\/?$|\/;(.*)$)/s.exec(text);
  if (match === null) throw refused(`a Spark Connect address must have the form ${form}, without a path`);
  const [, host = "", port, parameters = ""] = match;
  if (Number(port ?? defaultPort) > 65_535 || port === "0")
    throw refused(`the port must be from 1 to 65535, got ${port}`);
  const { token, use_ssl, user_id, user_agent, session_id, ...headers } = parametersOf(parameters);
  const ssl = use_ssl?.toLowerCase();
  if (ssl !== undefined && ssl !== "true" && ssl !== "false")
    throw refused("use_ssl must be true or false in a Spark Connect address");
  checkHeaders(headers);
  return {
    host: withoutBrackets(host),
    port: Number(port ?? defaultPort),
    isSecure: ssl === "true" || (ssl === undefined && token !== undefined && !isLoopback(host)),
    ...(token === undefined ? {} : { token }),
    ...(user_id === undefined ? {} : { userId: user_id }),
    ...(user_agent === undefined ? {} : { userAgent: user_agent }),
    ...(session_id === undefined ? {} : { sessionId: session_id }),
    headers,
  };
}

function parametersOf(text: string): Readonly<Record<string, string>> {
  const pairs = text.split(";").filter((part) => part !== "");
  const found = new Map<string, string>();
  for (const pair of pairs) {
    const at = pair.indexOf("=");
    const name = pair.slice(0, at);
    // The value may be a token, so that no message contains it.
    if (at < 1) throw refused(`each parameter of the address must have the form name=value, as in ${form}`);
    if (found.has(name)) throw refused(`duplicate parameter ${name} in the address`);
    found.set(name, decoded(name, pair.slice(at + 1)));
  }
  return Object.fromEntries(found);
}

function decoded(name: string, value: string): string {
  try {
    return decodeURIComponent(value);
  } catch {
    throw refused(`invalid percent-encoding in the parameter ${name} of the address`);
  }
}

/** Refuses names and values that HTTP cannot send. */
export function checkHeaders(headers: Readonly<Record<string, string>>): void {
  if (typeof headers !== "object" || headers === null || Symbol.iterator in headers)
    throw refused("headers must be a plain object of strings, or a function that returns one");
  for (const [name, value] of Object.entries(headers)) {
    if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name)) throw refused(`invalid header name ${JSON.stringify(name)}`);
    if (typeof value !== "string" || !/^[\x20-\x7e]*$/.test(value))
      throw refused(`the value of the header ${name} must contain only printable ASCII characters`);
  }
}

function refused(what: string): DatasetError {
  return new DatasetError("invalid-argument", what);
}
