import { prometheusMetric, type MetricSample } from "@tutti/stdx";
import type { Broker } from "../broker/broker.ts";
import { readsTopic } from "../broker/describe-group.ts";
import type { Partition } from "../broker/partition.ts";
import { describeFullMembers } from "../cluster/member-view.ts";
import type { ClientListener } from "./listen-for-clients.ts";
import type { ServerHealth } from "./monitoring.ts";
import { replicasOf, type ServedNode, type ServerIdentity } from "./served-node.ts";

/** A running server. */
export interface WatchedServer {
  readonly node: ServedNode;
  readonly listener: ClientListener;
}

const anyAddress = { host: "", port: 0 };

function metric(name: string, help: string, samples: readonly MetricSample[] | number): string {
  return prometheusMetric(`tutti_topics_${name}`, help, samples);
}

/** Includes the partitions that the members of a group read without a commit so far. */
function lagsOf({ groups, table }: Broker): readonly MetricSample[] {
  return groups.names().flatMap((group) => {
    const isRead = readsTopic(groups.find(group), table) ?? (() => false);
    const committed = groups.offsetsOf(group).flatMap((place) => table.findPartition(place) ?? []);
    const read = table.topics().flatMap(({ name, partitions }) => (isRead(name) ? partitions : []));
    return [...new Set([...committed, ...read])].map((found): MetricSample => {
      const place = { topic: found.topic, partition: found.index };
      const offset = Math.max(groups.offsetOf(group, place)?.offset ?? 0, found.log.startOffset);
      return [{ group, ...place }, Math.max(0, found.endFor("committed") - offset)];
    });
  });
}

function problemOf(node: ServedNode, { view, nodeId, leader }: ServerIdentity): string | undefined {
  if (node.broker?.isClosed === true) return "the topics are closed";
  const { table } = node;
  const own =
    table.partitions().find(({ log }) => log.problem !== undefined)?.log.problem ??
    table.space?.findProblem() ??
    node.findProblem?.();
  if (own !== undefined || (nodeId === leader?.nodeId && view.full.every((id) => id === nodeId))) return own;
  return view.full.length > 0 ? describeFullMembers(view.full) : undefined;
}

export function healthOf({ node }: Pick<WatchedServer, "node">): ServerHealth {
  const server = node.identityFor(anyAddress);
  const problem = problemOf(node, server);
  const { replicas, inSync } = replicasOf(server);
  const outOfSync = server.leader === undefined ? [] : replicas.filter((id) => !inSync.includes(id));
  return { isHealthy: problem === undefined, problem, ...(outOfSync.length > 0 && { outOfSync }) };
}

function memberMetrics(node: ServedNode): readonly string[] {
  const { replicas, inSync, offline } = replicasOf(node.identityFor(anyAddress));
  const lags = Array.from(node.followerLags?.() ?? [], ([member, lag]): MetricSample => [{ member }, lag]);
  return [
    metric("members", "Servers of the ensemble", replicas.length),
    metric("members_in_sync", "Servers that keep up with the leader", inSync.length),
    metric("members_offline", "Servers without a link to the leader", offline.length),
    metric("follower_lag", "Changes that a follower has not reported; only on the leader", lags),
    node.voteMetrics?.("tutti_topics_") ?? "",
  ];
}

export function metricsOf(server: WatchedServer): string {
  const { node, listener } = server;
  const freeBytes = node.table.space?.freeBytes() ?? Infinity;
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
    metric("disk_free_bytes", "Free space on the disk of the directory", freeBytes === Infinity ? [] : freeBytes),
    metric("fetch_memory_bytes", "Memory of the fetch responses that are not sent yet", node.fetchBudget.usedBytes),
    node.latencies.format("tutti_topics_request_duration_seconds", "Time until the response to a request is ready"),
    ...memberMetrics(node),
    metric("is_leader", "1 if this server leads", Number(node.broker !== undefined)),
    metric("leader_id", "Id of the leader, or -1", leader?.nodeId ?? -1),
    metric("term", "Term of the leader, which grows with each election", term),
    metric("healthy", "1 if the health check passes", Number(healthOf(server).isHealthy)),
    metric("connections", "Connections of clients", listener.connectionCount),
    metric("rejected_connections_total", "Failed TLS handshakes and logins", listener.rejectedCount),
  ].join("");
}
