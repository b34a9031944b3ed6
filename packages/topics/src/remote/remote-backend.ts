import { processClock, warnLate } from "@tutti/stdx";
import type { Backend } from "../client/backend.ts";
import type { PortableTopics } from "../client/topics.ts";
import { createTopicsApi } from "../client/topics-api.ts";
import { noUuid } from "../protocol/codec.ts";
import { closedError, invalidOptions } from "../topics-error.ts";
import type { Cluster } from "./cluster.ts";
import { RecordSender } from "./record-sender.ts";
import { remoteAcls } from "./remote-acls.ts";
import { RemoteAdmin } from "./remote-admin.ts";
import { RemoteFeed } from "./remote-feed.ts";
import { RemoteGroupAdmin } from "./remote-group-admin.ts";
import { RemoteGroup } from "./remote-group.ts";
import { openRemoteProducer } from "./remote-producer.ts";
import { fetchBatches, findOffsets } from "./remote-reads.ts";

/** Time between two looks for new partitions of the topics in use. Kafka's `metadata.max.age.ms`. */
const refreshEveryMs = 4000;

function refuseSynchronous(name: string, replacement: string): never {
  throw invalidOptions(`${name} is synchronous, so only topics in this process have it; use await ${replacement}`);
}

/** Returns the API for the topics of a cluster. It closes the cluster. */
export function remoteTopics(cluster: Cluster): PortableTopics {
  return createTopicsApi(remoteBackend(cluster), () => refuseSynchronous("listTopics()", "topics.fetchTopics()"));
}

function remoteBackend(cluster: Cluster): Backend {
  const admin = new RemoteAdmin(cluster);
  const batchBytesMaxOf = (topic: string): number => admin.batchBytesMaxOf(topic);
  const parts = { cluster, connections: cluster.openConnections(), batchBytesMaxOf };
  const sender = new RecordSender(parts);
  const members = new Set<RemoteGroup>();
  // A large response would hold back the lookups of the shared connections.
  const reads = cluster.openConnections();
  const readAhead = { byteCount: 0 };
  const used = new Set<string>();
  let isClosed = false;
  const refresh = (): void => {
    if (used.size > 0) cluster.refresh([...used]).catch(() => undefined);
  };
  const timer = setInterval(refresh, refreshEveryMs).unref();
  return {
    get isClosed() {
      return isClosed;
    },
    nowMs: () => Date.now(),
    partitionCountOf(topic) {
      used.add(topic);
      return cluster.knownTopic(topic)?.partitions.length;
    },
    replicaCountOf: (topic) => cluster.knownTopic(topic)?.partitions[0]?.replicas.length,
    topicIdOf(topic) {
      used.add(topic);
      const id = cluster.knownTopic(topic)?.id;
      return id === noUuid ? undefined : id;
    },
    isTopicMissing(topic) {
      used.add(topic);
      return cluster.isMissing(topic);
    },
    every: (intervalMs, run) => processClock.every(intervalMs, run),
    logger: cluster.logger,
    warn: (code, message) => (cluster.logger ? cluster.logger.warn(message) : warnLate(code, message)),
    acls: remoteAcls(cluster),
    groups: new RemoteGroupAdmin(cluster),
    batchBytesMaxOf,
    offsetsNow: () => refuseSynchronous("offsets()", "topic.fetchOffsets()"),
    describeTopics: (names, scope) => admin.describeTopics(names, scope),
    ensureTopic: (name, options, scope) => admin.ensureTopic(name, options, scope),
    alterTopic: (name, change) => admin.alterTopic(name, change),
    deleteTopic: (name) => admin.deleteTopic(name).then(() => void used.delete(name)),
    findOffsets: (topic, query, scope) => findOffsets(cluster, topic, query, scope),
    fetch: (place, offset, signal) => fetchBatches(cluster, reads, { ...place, offset, signal }),
    append: (batch, ticket) => (isClosed ? Promise.reject(closedError()) : sender.append(batch, ticket)),
    openFeed: (topic) => new RemoteFeed(cluster, topic, readAhead),
    openGroup: (group) => new RemoteGroup(cluster, group, members),
    openProducer: (transactionalId, timeoutMs) => openRemoteProducer({ ...parts, transactionalId, timeoutMs }),
    beginClose: () => cluster.beginClose(),
    async close() {
      isClosed = true;
      clearInterval(timer);
      await Promise.all([sender.flush(), ...[...members].map((member) => member.leave())]);
      cluster.close();
    },
  };
}
