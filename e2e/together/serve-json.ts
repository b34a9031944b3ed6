import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

/** Serves a function for each path. A failure ends the process. */
export async function serveJson(routes: Readonly<Record<string, (body: never) => unknown>>): Promise<string> {
  // After a pause, an overdue timeout would close a connection that has a request.
  const server = createServer({ keepAliveTimeout: 600_000 }, (request, response) => {
    request.socket.unref();
    void json(request)
      .then((body) => routes[request.url!]!(body as never))
      .then((result) => response.end(JSON.stringify(result ?? null)));
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Calls a function of `serveJson`. A call that hangs fails. */
export async function callJson<Result>(url: string, body: unknown = null): Promise<Result> {
  const stop = new AbortController();
  const timer = setTimeout(() => stop.abort(new Error(`${url} has not responded`)), 60_000);
  try {
    const response = await fetch(url, { method: "POST", body: JSON.stringify(body), signal: stop.signal });
    return (await response.json()) as Result;
  } finally {
    clearTimeout(timer);
  }
}
