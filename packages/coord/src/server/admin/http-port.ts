import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createSecureServer, Server as SecureServer } from "node:https";
import { isLoopback, problemOfHostHeader } from "@tutti/stdx";
import { listen } from "../shared/listen.ts";
import type { ServerAddress } from "../network/client-port.ts";
import { prometheusText } from "../operating/metrics.ts";
import type { HttpPortOptions } from "../shared/server-options.ts";
import { healthProblemOf, type ServerContext } from "../shared/server-context.ts";
import { contextOptionsOf, type ServerCertificates } from "../shared/server-tls.ts";
import { adminCommands } from "./commands.ts";
import { snapshotPage } from "./snapshot-page.ts";

export interface HttpPage {
  readonly status?: number;
  readonly type: string;
  readonly body: string | Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface PageRequest {
  readonly path: string;
  readonly query: URLSearchParams;
  readonly authorization: string | undefined;
  /** The `Host` header. */
  readonly host: string | undefined;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
}

/** Returns the page for a request; undefined if there is none. */
export type HttpPages = (request: PageRequest) => HttpPage | undefined | Promise<HttpPage | undefined>;

export interface HttpPort {
  readonly address: ServerAddress;
  /** Uses checked certificates for new connections. undefined: the port has no TLS. */
  readonly reload: ((certificates: ServerCertificates) => void) | undefined;
  close(): Promise<void>;
}

/** Maximum time to receive a request. */
const requestMsMax = 10_000;

const json = "application/json";

function exact(_key: string, value: unknown): unknown {
  // JSON clients may read large numbers as doubles, and get a wrong session id.
  return typeof value === "bigint" ? `0x${BigInt.asUintN(64, value).toString(16)}` : value;
}

/**
 * Serves the AdminServer. `/commands` lists the commands. `/commands/<name>` answers in JSON, with the command and an
 * error as in ZooKeeper.
 */
export function adminPages(context: () => ServerContext): HttpPages {
  const byName = new Map(adminCommands.flatMap((command) => command.names.map((name) => [name, command] as const)));
  return (request) => {
    const { path } = request;
    if (path === "/health") return healthPage(context());
    if (path === "/commands/snapshot" || path === "/commands/snap") return snapshotPage(context(), request);
    if (path === "/commands" || path === "/commands/") {
      const links = adminCommands.map(({ names: [name = ""] }) => `<a href="/commands/${name}">${name}</a><br/>\n`);
      return { type: "text/html", body: links.join("") };
    }
    const [, name = ""] = /^\/commands\/([a-z_]+)$/.exec(path) ?? [];
    const command = byName.get(name);
    if (command === undefined) return undefined;
    const at = context();
    const isServing = at.pipeline.leader !== "none" || at.pipeline.isReadOnly;
    const error = isServing || name === "ruok" ? null : "This ZooKeeper instance is not currently serving requests";
    const fields = error === null ? command.answer(at) : {};
    return { type: json, body: `${JSON.stringify({ ...fields, command: command.names[0], error }, exact, 2)}\n` };
  };
}

/** Protects the pages of a port on loopback against websites. With TLS, the certificate does that. */
export function withHostCheck({ host = "127.0.0.1", tls }: HttpPortOptions, pages: HttpPages): HttpPages {
  if (tls !== undefined || !isLoopback(host)) return pages;
  return (request) => {
    const problem = problemOfHostHeader(request.host);
    return problem === undefined ? pages(request) : { status: 403, type: "text/plain", body: `${problem}\n` };
  };
}

function healthPage(context: ServerContext): HttpPage {
  const problem = healthProblemOf(context);
  return { status: problem === undefined ? 200 : 503, type: "text/plain", body: `${problem ?? "ok"}\n` };
}

export function metricsPages(context: () => ServerContext): HttpPages {
  return ({ path }) => {
    if (path === "/health") return healthPage(context());
    if (path !== "/metrics") return undefined;
    return { type: "text/plain; version=0.0.4; charset=utf-8", body: prometheusText(context()) };
  };
}

async function respond(request: IncomingMessage, response: ServerResponse, pages: HttpPages): Promise<void> {
  const { method, url = "/" } = request;
  if (method !== "GET" && method !== "HEAD") {
    response.writeHead(405, { allow: "GET, HEAD" }).end();
    return;
  }
  const closed = new AbortController();
  response.once("close", () => closed.abort());
  const { authorization, host } = request.headers;
  const [path = "/", search] = url.split("?");
  const page = await pages({ path, query: new URLSearchParams(search), authorization, host, signal: closed.signal });
  if (page === undefined) {
    response.writeHead(404).end();
    return;
  }
  const { status = 200, type, body, headers } = page;
  response.writeHead(status, { "content-type": type, ...headers }).end(method === "HEAD" ? undefined : body);
}

export async function openHttpPort(
  { port = 0, host = "127.0.0.1", tls }: HttpPortOptions,
  pages: HttpPages,
): Promise<HttpPort> {
  const limits = { requestTimeout: requestMsMax, headersTimeout: requestMsMax };
  const onRequest = (request: IncomingMessage, response: ServerResponse): void => {
    // If no response is possible, only this connection is closed.
    respond(request, response, pages).catch(() => response.destroy());
  };
  const server =
    tls === undefined
      ? createServer(limits, onRequest)
      : createSecureServer(
          { ...limits, ...contextOptionsOf(tls), requestCert: tls.needClientAuth === true },
          onRequest,
        );
  return {
    address: await listen(server, { host, port }, "metrics or the AdminServer"),
    reload:
      server instanceof SecureServer
        ? (next) => server.setSecureContext(contextOptionsOf({ ...tls, ...next }))
        : undefined,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
