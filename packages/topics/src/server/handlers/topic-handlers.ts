import { noUuid } from "../../protocol/codec.ts";
import { describeSetting } from "./setting-handlers.ts";
import { checkPartitionCount, checkTopicName, type Topic } from "../../broker/topic.ts";
import { checkDigits, listSettings, parseSettings } from "../../core/topic-settings.ts";
import { errorNumberOf, errorNumbers } from "../../protocol/error-numbers.ts";
import { requests } from "../../protocol/requests.ts";
import {
  type CreatedTopic,
  type CreateTopicsRequest,
  type TopicMetadata,
  type TopicReference,
} from "../../protocol/topic-requests.ts";
import { TopicsError } from "../../topics-error.ts";
import {
  attempt,
  type Handler,
  isNotLeader,
  type Refusal,
  refusalOf,
  type RequestContext,
} from "../request-context.ts";
import type { ServerIdentity } from "../served-node.ts";

/** Means that the server does not know which operations are allowed. */
const noOperations = -2_147_483_648;

export const apiVersions: Handler<"apiVersions"> = () => ({
  error: 0,
  throttleMs: 0,
  requests: Object.values(requests).map(({ key, versions: [first, last] }) => ({
    // As Kafka does, this announces versions of Produce that it does not serve. librdkafka 2.6 would not compress otherwise.
    ...{ key, first: key === requests.produce.key ? 0 : first, last },
  })),
});

/** Returns the name of a topic. undefined: the reference has only an id, and no topic has that. */
function nameOf({ name, id }: TopicReference, { node }: RequestContext): string | undefined {
  // Java sends an empty name with an id.
  if (name || id === noUuid) return name ?? "";
  return node.table.findByUuid(id)?.name;
}

function metadataOf(topic: Topic, server: ServerIdentity): TopicMetadata {
  const { name, partitions } = topic;
  const { nodes, leader, term } = server;
  const all = nodes.map(({ nodeId }) => nodeId);
  return {
    error: 0,
    name,
    id: topic.uuid,
    isInternal: false,
    operations: noOperations,
    partitions: partitions.map(({ index }) => ({
      error: leader === undefined ? errorNumbers.leaderNotAvailable : 0,
      partition: index,
      leaderId: leader?.nodeId ?? -1,
      leaderEpoch: term,
      replicas: all,
      inSync: all,
      offline: [],
    })),
  };
}

/** Without a leader, this node says so when a client asks it for a change. Some clients give up if there is no controller. */
function controllerOf({ leader, nodeId }: ServerIdentity): number {
  return leader?.nodeId ?? nodeId;
}

/** Returns a topic for a client that wants to use it. Creates it if client and server allow that. */
async function useTopic(name: string, mayCreate: boolean, { node, server }: RequestContext): Promise<TopicMetadata> {
  const found = node.table.find(name);
  if (found !== undefined) return metadataOf(found, server);
  // A node without a leader does not know all topics.
  let error = server.leader === undefined ? errorNumbers.leaderNotAvailable : errorNumberOf("unknown-topic");
  if (mayCreate && server.partitionsOfNewTopics > 0) {
    try {
      await node.createTopic(name);
      // The client asks again until this node has it, too.
      error = errorNumbers.leaderNotAvailable;
    } catch (thrown) {
      error = isNotLeader(thrown) ? errorNumbers.leaderNotAvailable : refusalOf(thrown).error;
    }
    // Another client may have created it at the same time.
    const topic = node.table.find(name);
    if (topic !== undefined) return metadataOf(topic, server);
  }
  return missingTopic({ name, id: noUuid }, error);
}

function missingTopic(reference: TopicReference, error: number): TopicMetadata {
  return { ...reference, error, isInternal: false, partitions: [], operations: noOperations };
}

export const metadata: Handler<"metadata"> = async ({ topics, createsTopics }, context) => {
  const { node, server, version } = context;
  const found: TopicMetadata[] = topics === null ? node.table.topics().map((topic) => metadataOf(topic, server)) : [];
  for (const reference of topics ?? []) {
    const name = nameOf(reference, context);
    if (name !== undefined) found.push(await useTopic(name, createsTopics || version < 4, context));
    else found.push(missingTopic({ id: reference.id, name: version < 12 ? "" : null }, errorNumbers.unknownTopicId));
  }
  return {
    throttleMs: 0,
    nodes: server.nodes,
    clusterId: server.clusterId,
    controllerId: controllerOf(server),
    topics: found,
    operations: noOperations,
  };
};

export const describeCluster: Handler<"describeCluster"> = (_, { server }) => ({
  throttleMs: 0,
  error: 0,
  message: null,
  clusterId: server.clusterId ?? "",
  controllerId: controllerOf(server),
  nodes: server.nodes,
  operations: noOperations,
});

type NewTopic = CreateTopicsRequest["topics"][number];

/** Checks what Kafka checks beyond the name, the partitions and the settings. undefined: the request is valid. */
function refusalOfNew(
  { name, replicaCount, assignments }: NewTopic,
  { broker, server: { nodes } }: RequestContext,
): Refusal | undefined {
  if (replicaCount > nodes.length || (replicaCount < 1 && replicaCount !== -1)) {
    const message = `the replication factor of topic ${name} must be from 1 to ${nodes.length}, the number of brokers, got ${replicaCount}`;
    return refusalOf(new TopicsError("invalid-replicas", message));
  }
  const unknown = assignments.flatMap((one) => one.nodes).find((id) => !nodes.some(({ nodeId }) => nodeId === id));
  if (unknown !== undefined) {
    return { error: errorNumbers.invalidReplicaAssignment, message: `broker ${unknown} does not exist` };
  }
  const metricName = name.replaceAll(".", "_");
  const other = broker.topics().find((topic) => topic.name !== name && topic.name.replaceAll(".", "_") === metricName);
  return (
    other && refusalOf(new TopicsError("invalid-topic", `topic ${name} collides with the existing topic ${other.name}`))
  );
}

async function createTopic(wanted: NewTopic, isDryRun: boolean, context: RequestContext): Promise<CreatedTopic> {
  const { broker, server } = context;
  const { name, partitionCount, assignments } = wanted;
  const defaultCount = Math.max(1, server.partitionsOfNewTopics);
  const partitions =
    assignments.length > 0 ? assignments.length : partitionCount === -1 ? defaultCount : partitionCount;
  const settings = Object.fromEntries(wanted.settings.map((setting) => [setting.name, setting.value]));
  let id = noUuid;
  const refusal =
    (broker.findTopic(name) === undefined ? refusalOfNew(wanted, context) : undefined) ??
    (await attempt(async () => {
      checkDigits(settings);
      if (!isDryRun) return (id = (await broker.createTopic(name, { partitions, settings })).uuid);
      checkTopicName(name);
      checkPartitionCount(partitions);
      if (broker.findTopic(name) !== undefined) throw new TopicsError("topic-exists", `topic ${name} already exists`);
    }));
  if (refusal.error !== 0) return { name, id, ...refusal, partitionCount: -1, replicaCount: -1, settings: null };
  const described = listSettings(parseSettings(settings)).map(describeSetting);
  return { name, id, ...refusal, partitionCount: partitions, replicaCount: server.nodes.length, settings: described };
}

export const createTopics: Handler<"createTopics"> = async ({ topics, isDryRun }, context) => {
  const created: CreatedTopic[] = [];
  for (const wanted of topics) created.push(await createTopic(wanted, isDryRun, context));
  return { throttleMs: 0, topics: created };
};

export const deleteTopics: Handler<"deleteTopics"> = async ({ topics }, context) => {
  const { broker } = context;
  const outcomes = topics.map(async (reference) => {
    const name = nameOf(reference, context);
    if (name === undefined)
      return { ...reference, error: errorNumbers.unknownTopicId, message: "no topic has this id" };
    const topic = broker.findTopic(name);
    return {
      name,
      id: topic?.uuid ?? noUuid,
      ...(await attempt(() => broker.deleteTopic(name))),
    };
  });
  return { throttleMs: 0, topics: await Promise.all(outcomes) };
};

export const createPartitions: Handler<"createPartitions"> = async ({ topics, isDryRun }, { broker }) => ({
  throttleMs: 0,
  topics: await Promise.all(
    topics.map(async ({ name, count }) => {
      const refusal = await attempt(async () => {
        const present = broker.findTopic(name)?.partitions.length;
        if (present !== undefined && count <= present) {
          throw new TopicsError("invalid-partitions", `topic ${name} already has ${present} partitions`);
        }
        if (present === undefined) throw new TopicsError("unknown-topic", `topic ${name} does not exist`);
        checkPartitionCount(count);
        if (!isDryRun) await broker.alterTopic(name, { partitions: count });
      });
      return { name, ...refusal };
    }),
  ),
});
