import { statfsSync } from "node:fs";
import { prometheusMetric, type MetricSample } from "@tutti/stdx";
import type { Broker } from "../broker/broker.ts";
import type { Partition } from "../broker/partition.ts";
import type { ClientListener } from "./listen-for-clients.ts";
import type { ServerHealth } from "./monitoring.ts";
import type { ServedNode } from "./served-node.ts";

/** A running server. */
export interface WatchedServer {
  readonly node: ServedNode;
  readonly listener: ClientListener;
  /** undefined: the topics are in memory, or the program has opened them. */
  readonly directory: string | undefined;
}

const anyAddress = { host: "", port: 0 };

function metric(name: string, help: string, samples: readonly MetricSample[] | number): string {
  return prometheusMetric(`tutti_topics_${name}`, help, samples);
}

function lagsOf(broker: Broker): readonly MetricSample[] {
  return broker.groups.names().flatMap((group) =>
    broker.groups.offsetsOf(group).flatMap(({ topic, partition, offset }): MetricSample[] => {
      const found = broker.findPartition({ topic, partition });
      if (found === undefined) return [];
      return [
        [{ group, topic, partition }, Math.max(0, found.endFor("committed") - Math.max(offset, found.log.startOffset))],
      ];
    }),
  );
}

function freeBytesOf(directory: string | undefined): readonly MetricSample[] {
  if (directory === undefined) return [];
  try {
    const { bavail, bsize } = statfsSync(directory);
    return [[{}, bavail * bsize]];
  } catch {
    // The other metrics matter most if the disk is lost.
    return [];
  }
}

export function healthOf({ node }: Pick<WatchedServer, "node">): ServerHealth {
  const failure = node.table.partitions().find(({ log }) => log.failure !== undefined)?.log.failure;
  const problem = (node.broker?.isClosed === true ? "the topics are closed" : failure?.message) ?? node.findProblem?.();
  return { isHealthy: problem === undefined, problem };
}

export function metricsOf(server: WatchedServer): string {
  const { node, listener, directory } = server;
  const { leader, term } = node.identityFor(anyAddress);
  const byTopic = (count: (partition: Partition) => number): readonly MetricSample[] =>
    node.table
      .topics()
      .map(({ name, partitions }) => [{ topic: name }, partitions.reduce((sum, one) => sum + count(one), 0)]);
  return [
    metric(
      "records_in_total",
      "Records that were stored",
      byTopic(({ traffic }) => traffic.storedRecords),
    ),
    metric(
      "bytes_in_total",
      "Bytes of the batches that were stored",
      byTopic(({ traffic }) => traffic.storedBytes),
    ),
    metric(
      "bytes_out_total",
      "Bytes of the batches that were read",
      byTopic(({ traffic }) => traffic.readBytes),
    ),
    metric(
      "failed_writes_total",
      "Batches that could not be stored",
      byTopic(({ traffic }) => traffic.failedWrites),
    ),
    metric(
      "group_lag",
      "Offsets after the last commit of a group; only on the leader",
      node.broker ? lagsOf(node.broker) : [],
    ),
    metric(
      "log_bytes",
      "Size of the records of a topic",
      byTopic(({ log }) => log.byteCount),
    ),
    metric("disk_free_bytes", "Free space on the disk of the directory", freeBytesOf(directory)),
    metric("is_leader", "1 if this server leads", Number(node.broker !== undefined)),
    metric("leader_id", "Id of the leader, or -1", leader?.nodeId ?? -1),
    metric("term", "Term of the leader, which grows with each election", term),
    metric("healthy", "1 if the health check passes", Number(healthOf(server).isHealthy)),
    metric("connections", "Connections of clients", listener.connectionCount),
    metric("rejected_connections_total", "Failed TLS handshakes and logins", listener.rejectedCount),
  ].join("");
}
