import type { TransportTls } from "@tutti/consensus";
import { surviveFullDisk } from "@tutti/consensus/internal";
import { resolveLogger } from "../client/resolve-logger.ts";
import { Cluster } from "../remote/cluster.ts";
import { remoteTopics } from "../remote/remote-backend.ts";
import { TopicsError } from "../topics-error.ts";
import { openKafkaMember } from "./open-kafka-member.ts";
import type { ServerTls } from "./security/security-options.ts";
import type { KafkaMember, KafkaMemberOptions, KafkaMemberServer } from "./start-kafka-member.ts";

const portOf = (address: string): number => Number(address.slice(address.lastIndexOf(":") + 1));

/**
 * Opens a server of an ensemble and its own client. After a full disk the server starts again, with the same ports,
 * certificates and users.
 */
export async function openMemberHandle(
  options: KafkaMemberOptions,
  own: KafkaMemberServer,
  shutdown: AbortSignal | undefined,
): Promise<KafkaMember> {
  const first = await openKafkaMember(options, own, shutdown);
  const { address, metricsAddress, seeds } = first;
  const again = { ...options };
  if (metricsAddress !== undefined) again.metrics = { ...options.metrics, port: portOf(metricsAddress) };
  const runs = surviveFullDisk(first, {
    start: (signal) => openKafkaMember(again, { ...own, clientPort: portOf(address) }, signal),
    logger: resolveLogger(options),
  });
  const cluster = new Cluster({ dial: ({ nodeId }, signal) => runs.current.dial(nodeId, signal), seeds });
  const topics = remoteTopics(cluster);
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    // Calls must not wait for space, also if the disk becomes full only now.
    void runs.current.stopped.then(() => cluster.close());
    // The consumers commit and leave while the member still serves them.
    return (closing ??= topics.close().then(runs.close));
  };
  const stopped = runs.stopped.then(async (error) => {
    // Calls cannot succeed without the member, so they must not wait for their timeout.
    cluster.close();
    await close();
    return error === undefined ? undefined : TopicsError.from(error, "storage-failed");
  });
  return {
    id: options.id,
    address,
    metricsAddress,
    topics,
    stopped,
    close,
    get leaderId() {
      return runs.problem === undefined ? runs.current.leaderId() : undefined;
    },
    reloadTls: (tls: ServerTls | TransportTls, port?: "links") =>
      runs.change(port ?? "clients", (run) => run.reloadTls(tls, port)),
    async reloadUsers(users) {
      await runs.change("users", (run) => run.reloadUsers(users));
      // A removed user must not get in during the next start.
      again.sasl = { ...options.sasl, users };
    },
    readMetrics: () => runs.current.readMetrics(),
    checkHealth: () =>
      runs.problem === undefined ? runs.current.checkHealth() : { isHealthy: false, problem: runs.problem },
    [Symbol.asyncDispose]: close,
  };
}
