import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { logger, settings } from "./settings.ts";

export interface Call {
  readonly request: IncomingMessage;
  readonly query: URLSearchParams;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
}

/** Handlers by method and path, such as `GET /health`. */
export type Routes = Record<string, (call: Call) => Promise<Response> | Response>;

/** Serves the routes that `routesOf` returns at the time of a request. */
export function listen(routesOf: () => Routes): { close(): Promise<void> } {
  const respond = async (request: IncomingMessage, signal: AbortSignal): Promise<Response> => {
    try {
      const { pathname, searchParams: query } = new URL(request.url ?? "/", "http://shop");
      const method = request.method === "HEAD" ? "GET" : request.method;
      const route = routesOf()[`${method} ${pathname}`] ?? routesOf()["*"];
      return (await route?.({ request, query, signal })) ?? new Response("not found\n", { status: 404 });
    } catch (error) {
      if (!signal.aborted) logger.warn(`${request.method} ${request.url}: ${String(error)}`);
      return new Response("try again\n", { status: 503 });
    }
  };
  const server = createServer((request, response) => {
    const client = new AbortController();
    response.once("close", () => client.abort());
    void respond(request, client.signal).then(async (result) => {
      if (!server.listening) response.setHeader("connection", "close");
      response.writeHead(result.status, Object.fromEntries(result.headers)).end(await result.bytes());
    });
  }).listen(settings.SHOP_PORT, settings.SHOP_HOST);
  return {
    async close() {
      setTimeout(() => server.closeAllConnections(), 5000).unref();
      await once(server.close(), "close");
    },
  };
}
