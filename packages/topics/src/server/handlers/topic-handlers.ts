import type { Topic } from "../../broker/topic.ts";
import { listSettings, parseSettings } from "../../core/topic-settings.ts";
import { errorNumberOf, errorNumbers } from "../../protocol/error-numbers.ts";
import { requests } from "../../protocol/requests.ts";
import type { DescribedSetting } from "../../protocol/setting-requests.ts";
import type { CreatedTopic, TopicMetadata } from "../../protocol/topic-requests.ts";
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
const topicResource = 2;
const nodeResource = 4;
const sources = { topic: 1, standard: 5 } as const;

export const apiVersions: Handler<"apiVersions"> = () => ({
  error: 0,
  throttleMs: 0,
  requests: Object.values(requests).map(({ key, versions: [first, last] }) => ({ key, first, last })),
});

function metadataOf({ name, partitions }: Topic, { nodes, leader, term }: ServerIdentity): TopicMetadata {
  const all = nodes.map(({ nodeId }) => nodeId);
  return {
    error: 0,
    name,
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
  return { error, name, isInternal: false, partitions: [], operations: noOperations };
}

export const metadata: Handler<"metadata"> = async ({ topics, createsTopics }, context) => {
  const { node, server, version } = context;
  const names = topics?.map(({ name }) => name) ?? node.table.topics().map(({ name }) => name);
  const found: TopicMetadata[] = [];
  for (const name of names) found.push(await useTopic(name, createsTopics || version < 4, context));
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

export const createTopics: Handler<"createTopics"> = async ({ topics, isDryRun }, { broker, server }) => {
  const created: CreatedTopic[] = [];
  for (const { name, partitionCount, replicaCount, assignments, settings } of topics) {
    const defaultCount = Math.max(1, server.partitionsOfNewTopics);
    const partitions =
      assignments.length > 0 ? assignments.length : partitionCount === -1 ? defaultCount : partitionCount;
    const given = Object.fromEntries(settings.map((setting) => [setting.name, setting.value]));
    const refusal = await attempt(async () => {
      if (replicaCount > server.nodes.length) {
        const reason = `replication factor ${replicaCount} of topic ${name} is invalid: the number of brokers is ${server.nodes.length}`;
        throw new TopicsError("invalid-replicas", reason);
      }
      if (isDryRun) {
        parseSettings(given);
        if (broker.findTopic(name) !== undefined) throw new TopicsError("topic-exists", `topic ${name} already exists`);
      } else await broker.createTopic(name, { partitions, settings: given });
    });
    const stored = broker.findTopic(name)?.settings ?? {};
    created.push({
      name,
      ...refusal,
      partitionCount: refusal.error === 0 ? partitions : -1,
      replicaCount: refusal.error === 0 ? server.nodes.length : -1,
      settings:
        refusal.error === 0
          ? listSettings(stored).map((setting) => ({ ...setting, ...describedAs(setting.isDefault) }))
          : null,
    });
  }
  return { throttleMs: 0, topics: created };
};

function describedAs(isDefault: boolean): {
  readonly isReadOnly: boolean;
  readonly isSensitive: boolean;
  readonly source: number;
} {
  return { isReadOnly: false, isSensitive: false, source: isDefault ? sources.standard : sources.topic };
}

export const deleteTopics: Handler<"deleteTopics"> = async ({ topics }, { broker }) => ({
  throttleMs: 0,
  topics: await Promise.all(topics.map(async (name) => ({ name, ...(await attempt(() => broker.deleteTopic(name))) }))),
});

export const createPartitions: Handler<"createPartitions"> = async ({ topics, isDryRun }, { broker }) => ({
  throttleMs: 0,
  topics: await Promise.all(
    topics.map(async ({ name, count }) => {
      const refusal = await attempt(async () => {
        const present = broker.findTopic(name)?.partitions.length;
        if (present !== undefined && count <= present) {
          throw new TopicsError("invalid-partitions", `topic ${name} already has ${present} partitions`);
        }
        if (!isDryRun) await broker.alterTopic(name, { partitions: count });
      });
      return { name, ...refusal };
    }),
  ),
});

function describeTopic(
  name: string,
  names: readonly string[] | null,
  { node }: RequestContext,
): readonly DescribedSetting[] {
  const topic = node.table.find(name);
  if (topic === undefined) throw new TopicsError("unknown-topic", `topic ${name} does not exist`);
  return listSettings(topic.settings)
    .filter((setting) => names === null || names.length === 0 || names.includes(setting.name))
    .map((setting) => ({
      ...setting,
      ...describedAs(setting.isDefault),
      synonyms: [],
      kind: 0,
      documentation: null,
    }));
}

function describeNode(names: readonly string[] | null, { server }: RequestContext): readonly DescribedSetting[] {
  const all = {
    "auto.create.topics.enable": String(server.partitionsOfNewTopics > 0),
    "broker.id": String(server.nodeId),
    "default.replication.factor": String(server.nodes.length),
    "num.partitions": String(Math.max(1, server.partitionsOfNewTopics)),
  };
  return Object.entries(all)
    .filter(([name]) => names === null || names.length === 0 || names.includes(name))
    .map(([name, value]) => ({
      name,
      value,
      isReadOnly: true,
      isDefault: false,
      source: sources.standard,
      isSensitive: false,
      synonyms: [],
      kind: 0,
      documentation: null,
    }));
}

export const describeConfigs: Handler<"describeConfigs"> = ({ resources }, context) => ({
  throttleMs: 0,
  resources: resources.map(({ kind, name, names }) => {
    let settings: readonly DescribedSetting[] = [];
    let refusal: Refusal = { error: 0, message: null };
    try {
      if (kind === topicResource) settings = describeTopic(name, names, context);
      else if (kind === nodeResource) settings = describeNode(names, context);
      else throw new TopicsError("invalid-options", `unsupported config resource type ${kind}`);
    } catch (thrown) {
      refusal = refusalOf(thrown);
    }
    return { ...refusal, kind, name, settings };
  }),
});

export const alterConfigs: Handler<"alterConfigs"> = async ({ resources, isDryRun }, { broker }) => ({
  throttleMs: 0,
  resources: await Promise.all(
    resources.map(async ({ kind, name, settings }) => {
      const refusal = await attempt(async () => {
        const topic = broker.findTopic(name);
        if (kind !== topicResource) throw new TopicsError("invalid-options", "only topic configs can be altered");
        if (topic === undefined) throw new TopicsError("unknown-topic", `topic ${name} does not exist`);
        const changes: Record<string, string | null> = {};
        for (const { name: setting, operation, value } of settings) {
          if (operation > 1)
            throw new TopicsError(
              "invalid-settings",
              `${setting}: APPEND and SUBTRACT are not supported; set the whole value`,
            );
          changes[setting] = operation === 1 ? null : value;
        }
        if (isDryRun) parseSettings(changes);
        else await broker.alterTopic(name, { changes });
      });
      return { ...refusal, kind, name };
    }),
  ),
});
