import { tmpdir } from "node:os";
import { startMetricsServer, type MetricsSource } from "../../monitor/web/metrics-server.ts";
import { linkOptions, type ClusterAddress } from "../wire/cluster-link.ts";
import { startBlockServers, type BlockServers } from "./block-servers.ts";
import { openWorkerDirectory } from "./worker-directory.ts";
import type { WorkerSettings } from "./worker-options.ts";
import { createPeers, directoryField, type Peers } from "./worker-peers.ts";

/** The directory and the servers of a worker. They outlive its masters and its names. */
export interface WorkerResources {
  readonly directory: string;
  readonly peers: Peers;
  readonly servers: BlockServers;
  readonly metricsAddress: ClusterAddress | undefined;
  close(): Promise<void>;
}

/** Leaves nothing behind if it fails. */
export async function openResources(settings: WorkerSettings, source: MetricsSource): Promise<WorkerResources> {
  const { readsNeighborFiles = true } = settings;
  const opened = await openWorkerDirectory(settings.directory ?? tmpdir());
  const directory = opened.path;
  const peers = createPeers(settings, { directory, readsNeighborFiles });
  const listening: { close(): Promise<void> }[] = [];
  const close = async (): Promise<void> => {
    // The peers close first, because a server closes only after its last connection.
    peers.close();
    for (const server of listening) await server.close();
    await opened.remove();
  };
  try {
    const servers = await startBlockServers(settings, {
      ...linkOptions(`worker ${process.pid}`, { [directoryField]: directory }, settings),
      onLink: (link) => peers.accept(link),
    });
    listening.push(servers);
    const metrics = settings.metrics && (await startMetricsServer(settings.metrics, source));
    if (metrics !== undefined) listening.push(metrics);
    return { directory, peers, servers, metricsAddress: metrics?.address, close };
  } catch (thrown) {
    await close();
    throw thrown;
  }
}
