import type { WebAddress } from "../monitor-options.ts";
import { metricsType, send, serveHttp, type WebServer } from "./web-server.ts";

/** The state of a member, without any data of users. */
export interface MetricsSource {
  /** Returns why the member cannot do its work. undefined: it can. */
  readonly problem: () => string | undefined;
  readonly metrics: () => string;
}

/** Serves `/health` and `/metrics`, on any address. */
export async function startMetricsServer(address: WebAddress, source: MetricsSource): Promise<WebServer> {
  return await serveHttp(address, "metrics", (pathname, response) => {
    if (pathname === "/metrics") return send(response, 200, metricsType, source.metrics());
    if (pathname !== "/health")
      return send(response, 404, "text/plain", "not found; available paths: /health and /metrics\n");
    const problem = source.problem();
    send(response, problem === undefined ? 200 : 503, "text/plain", `${problem ?? "ok"}\n`);
  });
}
