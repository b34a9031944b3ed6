import type { ClientHttp2Stream, Http2Session } from "node:http2";
import { Http2SessionManager, createGrpcTransport } from "@connectrpc/connect-node";
import { createClient, type Client, type Interceptor } from "@connectrpc/connect";
import { formatAddress, isLoopback } from "@tutti/stdx";
import { untilAborted } from "../base/aborted.ts";
import { DatasetError } from "../base/dataset-error.ts";
import type { SparkConnectService } from "@tutti/spark-wire/base";
import { SparkConnectService as service } from "@tutti/spark-wire/base";
import { checkHeaders, type SparkAddress } from "./connection-string.ts";

/** A bearer token, or a function that returns one. It is called for each request, so that tokens can be renewed. */
export type SparkToken = string | (() => string | Promise<string>);

/**
 * Headers of each request, or a function that returns them. It is called for each request, so that they can be renewed.
 */
export type SparkHeaders =
  | Readonly<Record<string, string>>
  | (() => Readonly<Record<string, string>> | Promise<Readonly<Record<string, string>>>);

/** Certificates for TLS, in PEM. */
export interface SparkTls {
  /** Authorities that the server's certificate may come from. Default: those of Node.js. */
  readonly ca?: string | Uint8Array;
  /** The client's own certificate and key, if the server asks for them. */
  readonly cert?: string | Uint8Array;
  /** The private key of `cert`, as PEM. */
  readonly key?: string | Uint8Array;
}

export interface Channel {
  readonly client: Client<typeof SparkConnectService>;
  /** True if another request may have other credentials. */
  readonly renewsCredentials: boolean;
  /** Ends the connection, and all calls with it. */
  readonly close: () => void;
}

/**
 * With the default of HTTP/2, the server waits for the client after each 64 KiB, and so for each batch that it decodes.
 */
const windowBytes = 16 * 1024 * 1024;

/** A setting widens only the windows of streams. This widens that of each connection. */
class WideSessionManager extends Http2SessionManager {
  #widened: Http2Session | undefined;

  override async request(...call: Parameters<Http2SessionManager["request"]>): Promise<ClientHttp2Stream> {
    const stream = await super.request(...call);
    if (stream.session !== this.#widened) stream.session?.setLocalWindowSize(windowBytes);
    this.#widened = stream.session;
    return stream;
  }
}

interface Credentials {
  readonly token: SparkToken | undefined;
  readonly headers?: SparkHeaders | undefined;
  readonly tls: SparkTls | undefined;
}

/** Opens a connection at the first call. */
export function openChannel(
  { host, port, isSecure, headers: ofAddress }: SparkAddress,
  { token, headers = {}, tls }: Credentials,
): Channel {
  const baseUrl = `${isSecure ? "https" : "http"}://${formatAddress({ host, port })}`;
  const addHeaders: Interceptor = (next) => async (request) => {
    const own = typeof headers === "function" ? await askFor("headers", headers, request.signal) : headers;
    checkHeaders(own);
    if (!isSecure && !isLoopback(host) && hasAuthorization(own))
      throw new DatasetError(
        "not-authorized",
        `an authorization header for ${host} requires TLS; add ;use_ssl=true to the address`,
      );
    for (const [name, value] of Object.entries({ ...ofAddress, ...own })) request.header.set(name, value);
    const text = typeof token === "function" ? await askFor("token", token, request.signal) : token;
    // Spark compares the word with this spelling.
    if (text !== undefined) request.header.set("authorization", `Bearer ${text}`);
    return await next(request);
  };
  const nodeOptions = isSecure && tls !== undefined ? certificates(tls) : {};
  const settings = { initialWindowSize: windowBytes, maxFrameSize: 1024 * 1024 };
  const sessionManager = new WideSessionManager(
    baseUrl,
    { pingIntervalMs: 60_000 },
    { ...nodeOptions, settings, maxSessionMemory: 1024 },
  );
  const transport = createGrpcTransport({ baseUrl, sessionManager, interceptors: [addHeaders], acceptCompression: [] });
  return {
    client: createClient(service, transport),
    renewsCredentials: typeof token === "function" || typeof headers === "function",
    close: () => sessionManager.abort(),
  };
}

/** True if the headers have credentials of the standard kind. False for a function, whose result is not known yet. */
export function hasAuthorization(headers: SparkHeaders): boolean {
  return Object.keys(headers).some((name) => /^(?:proxy-)?authorization$/i.test(name));
}

async function askFor<T>(name: string, renew: () => T | Promise<T>, signal: AbortSignal): Promise<T> {
  try {
    return await untilAborted(async () => await renew(), signal);
  } catch (thrown) {
    throw new DatasetError("not-authorized", `the ${name} function failed: ${String(thrown)}`, { cause: thrown });
  }
}

function certificates({ ca, cert, key }: SparkTls): Record<string, string | Buffer> {
  const given = Object.entries({ ca, cert, key }).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, typeof value === "string" ? value : Buffer.from(value)] as const],
  );
  return Object.fromEntries(given);
}
