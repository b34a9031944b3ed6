import { surviveFullDisk } from "@tutti/consensus/internal";
import { guardLogger, isOutOfSpace } from "@tutti/stdx";
import { inMicrotask } from "../../client/calls/real-timers.ts";
import { coordErrorOf, type Membership } from "../state/open-pipeline.ts";
import { createServerEvents } from "../operating/server-events.ts";
import type { ResolvedOptions } from "../shared/server-options.ts";
import { type CoordServer, startNode } from "./start-node.ts";

/** Opens the links of one run of a server, and calls `start` with them. */
type Join = (start: (membership: Membership) => Promise<CoordServer>) => Promise<CoordServer>;

/** Returns options with the ports that a server has got. */
function withPortsOf(server: CoordServer, options: ResolvedOptions): ResolvedOptions {
  const { tls, admin, metrics } = options;
  const { address, secureAddress, adminAddress, metricsAddress } = server;
  return {
    ...options,
    port: address.port,
    ...(tls && secureAddress && { tls: { ...tls, port: secureAddress.port } }),
    ...(admin && adminAddress && { admin: { ...admin, port: adminAddress.port } }),
    ...(metrics && metricsAddress && { metrics: { ...metrics, port: metricsAddress.port } }),
  };
}

/** Starts a server with a log. After a full disk it starts again, with the same ports, certificates and listeners. */
export async function startDurableNode(options: ResolvedOptions, join: Join): Promise<CoordServer> {
  const events = createServerEvents(options);
  const first = await join((membership) => startNode(options, membership, events));
  const again = withPortsOf(first, options);
  const serving = Promise.withResolvers<void>();
  const watch = (server: CoordServer): CoordServer => {
    // `serving` of a run also resolves when it stops.
    void Promise.race([server.stopped, server.serving]).then((error) => error ?? serving.resolve());
    void server.stopped.then((error) => {
      if (isOutOfSpace(error) && server.mode !== "looking") inMicrotask(() => events.emit("mode", { mode: "looking" }));
    });
    return server;
  };
  const runs = surviveFullDisk(watch(first), {
    start: () => join((membership) => startNode(again, membership, events)).then(watch),
    logger: options.logger && guardLogger(options.logger),
  });
  const stopped = runs.stopped.then((error) => (error === undefined ? undefined : coordErrorOf(error)));
  return {
    ...first,
    get mode() {
      return runs.problem === undefined ? runs.current.mode : "looking";
    },
    serving: Promise.race([serving.promise, stopped.then(() => undefined)]),
    stopped,
    reloadTls: (certificates, port = "clients") => runs.change(port, (server) => server.reloadTls(certificates, port)),
    dial: (client) => runs.current.dial(client),
    explainWait: () => runs.problem ?? runs.current.explainWait(),
    readMetrics: () => runs.current.readMetrics(),
    checkHealth: () =>
      runs.problem === undefined ? runs.current.checkHealth() : { isHealthy: false, problem: runs.problem },
    close: runs.close,
    [Symbol.asyncDispose]: runs.close,
  };
}
