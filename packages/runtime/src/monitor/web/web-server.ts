import type { Server, ServerResponse } from "node:http";
import { isLoopback, messageOf, problemOfHostHeader, warnLate } from "@tutti/stdx";
import { listenAtOnce, listenOn } from "@tutti/link/sockets";
import { RuntimeError } from "../../runtime-error.ts";
import type { WebAddress } from "../monitor-options.ts";
import { pageQueryOf, type PageQuery, type PageView } from "../summary/page-view.ts";

/** Source of the page's data: a running master or program, or an event log. */
export interface WebSource {
  readonly view: (query: PageQuery) => PageView;
  /** Returns the report of a running master. undefined: no master is running. */
  readonly report: () => unknown;
  readonly metrics: () => string;
}

export interface WebServer {
  readonly address: WebAddress;
  close(): Promise<void>;
}

type Respond = (pathname: string, response: ServerResponse) => void;

/** Serves the page of a master or of an event log, its data and metrics. Read-only, and only to this machine. */
export async function startWebServer(address: WebAddress, source: WebSource): Promise<WebServer> {
  checkLoopback(address, "use 127.0.0.1 and a tunnel, or --metrics for probes and Prometheus");
  return await serveHttp(address, "the web page", responderOf(source));
}

/** Serves the page of a program. Its address is known at once, and it keeps no process alive. */
export function serveProgramPage({ host, port }: WebAddress, source: WebSource): WebServer {
  checkLoopback({ host, port }, "use 127.0.0.1 and a tunnel");
  const server = createGetServer(responderOf(source));
  server.on("connection", (socket) => socket.unref());
  server.on("error", (error) => warnLate("TUTTI_OPERATION", `the web page has failed: ${error.message}`));
  try {
    const address = listenAtOnce(server, { host, port });
    server.unref();
    return { address, close: () => closeServer(server) };
  } catch (cause) {
    const remedy = "choose another port, or port 0 for a free one";
    const what = `cannot serve the web page on ${host}:${port}: ${messageOf(cause)}; ${remedy}`;
    throw new RuntimeError("invalid-argument", what, { cause });
  }
}

function checkLoopback({ host }: WebAddress, remedy: string): void {
  if (isLoopback(host)) return;
  const what = `the web page has no authentication, so its host must be a loopback address, got ${host}; ${remedy}`;
  throw new RuntimeError("invalid-argument", what);
}

function responderOf(source: WebSource): Respond {
  let page: Promise<string> | undefined;
  return (pathname, response) => {
    // A damaged event log must not end the process.
    const fail = (thrown: unknown): void => send(response, 500, "text/plain", `${messageOf(thrown)}\n`);
    const problem = problemOfHostHeader(response.req.headers.host);
    if (problem !== undefined) return send(response, 403, "text/plain", `${problem}\n`);
    if (pathname === "/") {
      page ??= import("./page.ts").then(({ loadPage }) => loadPage());
      return void page.then((text) => send(response, 200, "text/html; charset=utf-8", text), fail);
    }
    try {
      answer(pathname, response, source);
    } catch (thrown) {
      fail(thrown);
    }
  };
}

/** Serves GET requests. `what` names the server in errors. */
export async function serveHttp({ host, port }: WebAddress, what: string, respond: Respond): Promise<WebServer> {
  const server = createGetServer(respond);
  const address = await listenOn(server, { host, port, pages: what }).catch((cause: Error) => {
    throw new RuntimeError("invalid-argument", `cannot serve ${what} on ${host}:${port}: ${cause.message}`, { cause });
  });
  return { address, close: () => closeServer(server) };
}

function createGetServer(respond: Respond): Server {
  // Most programs serve no page, and need not load HTTP.
  return process.getBuiltinModule("node:http").createServer(({ method, url = "/" }, response) => {
    if (method === "GET") respond(url.split("?")[0] ?? "", response);
    else send(response, 405, "text/plain", "method not allowed; use GET\n");
  });
}

function closeServer(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    server.closeAllConnections();
  });
}

export const metricsType = "text/plain; version=0.0.4";

function answer(pathname: string, response: ServerResponse, source: WebSource): void {
  switch (pathname) {
    case "/view": {
      const query = pageQueryOf(new URLSearchParams(response.req.url?.slice(pathname.length)));
      return send(response, 200, "application/json", JSON.stringify(source.view(query)));
    }
    case "/report":
      return send(response, 200, "application/json", JSON.stringify(source.report() ?? null));
    case "/metrics":
      return send(response, 200, metricsType, source.metrics());
    default:
      send(response, 404, "text/plain", "not found; available paths: /, /view, /report and /metrics\n");
  }
}

export function send(response: ServerResponse, status: number, type: string, body: string): void {
  response.writeHead(status, {
    "content-type": type,
    "content-security-policy": "default-src 'self' 'unsafe-inline'; img-src data:",
    "x-content-type-options": "nosniff",
    "cache-control": "no-store",
  });
  response.end(body);
}
