import { Http2SessionManager, createGrpcTransport } from "@connectrpc/connect-node";
import { createClient, type Client, type Interceptor } from "@connectrpc/connect";
import { formatAddress } from "@tutti/stdx";
import { DatasetError } from "../base/dataset-error.ts";
import type { SparkConnectService } from "./wire/base_pb.js";
import { SparkConnectService as service } from "./wire/base_pb.js";
import type { SparkAddress } from "./connection-string.ts";

/** A bearer token, or a function that returns one. It is called for each request, so that tokens can be renewed. */
export type SparkToken = string | (() => string | Promise<string>);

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
  /** Ends the connection, and all calls with it. */
  readonly close: () => void;
}

/** Opens a connection at the first call. */
export function openChannel(
  { host, port, isSecure, headers }: SparkAddress,
  { token, tls }: { readonly token: SparkToken | undefined; readonly tls: SparkTls | undefined },
): Channel {
  const baseUrl = `${isSecure ? "https" : "http"}://${formatAddress({ host, port })}`;
  const addHeaders: Interceptor = (next) => async (request) => {
    for (const [name, value] of Object.entries(headers)) request.header.set(name, value);
    const text = typeof token === "function" ? await askFor(token) : token;
    // Spark compares the word with this spelling.
    if (text !== undefined) request.header.set("authorization", `Bearer ${text}`);
    return await next(request);
  };
  const nodeOptions = isSecure && tls !== undefined ? certificates(tls) : {};
  const sessionManager = new Http2SessionManager(baseUrl, { pingIntervalMs: 60_000 }, nodeOptions);
  const transport = createGrpcTransport({ baseUrl, sessionManager, interceptors: [addHeaders], acceptCompression: [] });
  return { client: createClient(service, transport), close: () => sessionManager.abort() };
}

async function askFor(token: () => string | Promise<string>): Promise<string> {
  try {
    return await token();
  } catch (thrown) {
    throw new DatasetError("not-authorized", `the token function failed: ${String(thrown)}`, { cause: thrown });
  }
}

function certificates({ ca, cert, key }: SparkTls): Record<string, string | Buffer> {
  const given = Object.entries({ ca, cert, key }).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, typeof value === "string" ? value : Buffer.from(value)] as const],
  );
  return Object.fromEntries(given);
}
