import { groupByTopic } from "./map-partitions.ts";
import { decodeSubscription } from "../../protocol/consumer-protocol.ts";
import type { Broker } from "../../broker/broker.ts";
import { checkMetadata, type OffsetCommit } from "../../broker/group-coordinator.ts";
import type { Group, GroupState } from "../../core/group.ts";
import { errorNumberOf, errorNumbers } from "../../protocol/error-numbers.ts";
import type { FetchedOffset, OffsetsOfGroup, WantedOffsets } from "../../protocol/offset-requests.ts";
import { attempt, type Handler, refusalOf } from "../request-context.ts";

/** First version of JoinGroup whose clients join again with the id that they get. */
const knownIdVersion = 4;

const stateNames: Readonly<Record<GroupState, string>> = {
  empty: "Empty",
  joining: "PreparingRebalance",
  syncing: "CompletingRebalance",
  stable: "Stable",
};

const nobody = { nodeId: -1, host: "", port: -1 };

export const findCoordinator: Handler<"findCoordinator"> = ({ keys }, { server: { leader } }) => {
  const error = leader === undefined ? errorNumbers.coordinatorNotAvailable : 0;
  const { nodeId, host, port } = leader ?? nobody;
  const found = { error, message: null, nodeId, host, port };
  return { throttleMs: 0, ...found, coordinators: keys.map((key) => ({ key, ...found })) };
};

export const joinGroup: Handler<"joinGroup"> = async (request, { broker, version, clientId, clientHost }) => {
  const { group, sessionTimeoutMs, rebalanceTimeoutMs } = request;
  try {
    const answer = await broker.groups.join(group, {
      ...request,
      clientId,
      clientHost,
      rebalanceTimeoutMs: rebalanceTimeoutMs < 0 ? sessionTimeoutMs : rebalanceTimeoutMs,
      needsKnownId: version >= knownIdVersion,
    });
    return { ...answer, throttleMs: 0, error: errorNumberOf(answer.error) };
  } catch (thrown) {
    const nothing = { generation: -1, protocolType: null, protocol: "", leaderId: "", members: [] };
    return { ...nothing, throttleMs: 0, error: refusalOf(thrown).error, memberId: request.memberId };
  }
};

export const syncGroup: Handler<"syncGroup"> = async (request, { broker }) => {
  const answer = await broker.groups.sync(request.group, request);
  return { ...answer, throttleMs: 0, error: errorNumberOf(answer.error) };
};

export const heartbeat: Handler<"heartbeat"> = (request, { broker }) => ({
  throttleMs: 0,
  error: errorNumberOf(broker.groups.heartbeat(request.group, request)),
});

export const leaveGroup: Handler<"leaveGroup"> = ({ group, memberId, members }, { broker, version }) => {
  const leaving = version >= 3 ? members : [{ memberId, instanceId: null }];
  const left = leaving.map((member) => ({
    ...member,
    error: errorNumberOf(broker.groups.leave(group, member.memberId, member.instanceId)),
  }));
  return { throttleMs: 0, error: version >= 3 ? 0 : (left[0]?.error ?? 0), members: left };
};

export const offsetCommit: Handler<"offsetCommit"> = async (request, { broker }) => {
  const refused = broker.groups.checkCommit(request.group, request);
  const commits: OffsetCommit[] = [];
  const topics = request.topics.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition, offset, metadata, leaderEpoch }) => {
      const isKnown = broker.findPartition({ topic, partition }) !== undefined;
      const commit = { topic, partition, offset, metadata, leaderEpoch };
      const code = refused ?? (isKnown ? checkMetadata(commit) : "unknown-topic");
      if (code === undefined) commits.push(commit);
      return { partition, error: errorNumberOf(code) };
    }),
  }));
  const { error } = await attempt(() => broker.groups.commit(request.group, commits));
  if (error === 0) return { throttleMs: 0, topics };
  const failed = topics.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map((row) => ({ ...row, error: row.error === 0 ? error : row.error })),
  }));
  return { throttleMs: 0, topics: failed };
};

function fetchOffsets({ group, topics }: WantedOffsets, isStable: boolean, broker: Broker): OffsetsOfGroup {
  const rows = (topics ?? groupByTopic(broker.groups.offsetsOf(group))).map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map((partition): FetchedOffset => {
      const nothing = { partition, offset: -1, leaderEpoch: -1, metadata: "", error: 0 };
      if (isStable && broker.transactions.isPending(group, { topic, partition })) {
        return { ...nothing, error: errorNumberOf("unstable-offsets") };
      }
      const {
        offset = -1,
        metadata = "",
        leaderEpoch = -1,
      } = broker.groups.offsetOf(group, { topic, partition }) ?? {};
      return { ...nothing, offset, metadata, leaderEpoch };
    }),
  }));
  return { group, topics: rows, error: 0 };
}

export const offsetFetch: Handler<"offsetFetch"> = ({ groups, isStable }, { broker }) => ({
  throttleMs: 0,
  groups: groups.map((wanted) => fetchOffsets(wanted, isStable, broker)),
});

function membersOf(group: Group): readonly {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly metadata: Uint8Array;
  readonly assignment: Uint8Array;
}[] {
  return [...group.members.values()].map(({ id, instanceId, clientId, clientHost, protocols, assignment }) => ({
    memberId: id,
    instanceId,
    clientId,
    clientHost: `/${clientHost}`,
    metadata: protocols.find(({ name }) => name === group.protocol)?.metadata ?? new Uint8Array(0),
    assignment,
  }));
}

export const describeGroups: Handler<"describeGroups"> = ({ groups }, { broker }) => ({
  throttleMs: 0,
  groups: groups.map((name) => {
    const group = broker.groups.find(name);
    const base = { error: 0, group: name, operations: -2_147_483_648 };
    if (group === undefined) return { ...base, state: "Dead", protocolType: "", protocol: "", members: [] };
    const { protocolType, protocol, state } = group;
    return { ...base, state: stateNames[state], protocolType, protocol, members: membersOf(group) };
  }),
});

/** True if a filter is empty, or has the name in any case. */
function isWanted(name: string, filter: readonly string[]): boolean {
  return filter.length === 0 || filter.some((one) => one.toLowerCase() === name.toLowerCase());
}

export const listGroups: Handler<"listGroups"> = ({ states, types }, { broker }) => ({
  throttleMs: 0,
  error: 0,
  groups: broker.groups
    .names()
    .map((name) => {
      const group = broker.groups.find(name);
      return {
        group: name,
        protocolType: group?.protocolType ?? "",
        state: stateNames[group?.state ?? "empty"],
        type: "classic",
      };
    })
    .filter(({ state, type }) => isWanted(state, states) && isWanted(type, types)),
});

export const deleteGroups: Handler<"deleteGroups"> = async ({ groups }, { broker }) => ({
  throttleMs: 0,
  groups: await Promise.all(
    groups.map(async (group) => ({ group, error: (await attempt(() => broker.groups.delete(group))).error })),
  ),
});

/** Returns a test for the topics that the members of a group read. A subscription that cannot be decoded may name any. */
function subscriptionOf(group: Group | undefined): (topic: string) => boolean {
  try {
    const protocols = [...(group?.members.values() ?? [])].flatMap((member) => member.protocols);
    const topics = new Set(protocols.flatMap(({ metadata }) => decodeSubscription(metadata)));
    return (topic) => topics.has(topic);
  } catch {
    return () => true;
  }
}

/** Deletes committed offsets, except those of topics that the group is reading: it would lose its position. */
export const offsetDelete: Handler<"offsetDelete"> = async ({ group, topics }, { broker }) => {
  const found = broker.groups.find(group);
  if (found?.isEmpty === false && found.protocolType !== "consumer") {
    return { error: errorNumberOf("group-not-empty"), throttleMs: 0, topics: [] };
  }
  const isRead = subscriptionOf(found);
  const places = topics
    .filter(({ topic }) => !isRead(topic))
    .flatMap(({ topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition })));
  const { error } = await attempt(() => broker.groups.delete(group, places));
  const rows = topics.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition }) => ({
      partition,
      error: isRead(topic) ? errorNumbers.groupSubscribedToTopic : error,
    })),
  }));
  return { error, throttleMs: 0, topics: error === 0 ? rows : [] };
};
