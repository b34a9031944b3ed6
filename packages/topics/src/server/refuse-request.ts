import { refusedConsumerGroup, refusedHeartbeat } from "./handlers/consumer-group-handlers.ts";
import { refusedTransaction } from "./handlers/tool-handlers.ts";
import { perPartition } from "./handlers/map-partitions.ts";
import { noUuid } from "../protocol/codec.ts";
import { errorNumberOf, errorNumbers } from "../protocol/error-numbers.ts";
import type { RequestName, Requests } from "../protocol/requests.ts";

const notLeader = errorNumberOf("not-leader");
const { notCoordinator, notController } = errorNumbers;
const throttleMs = 0;

function refuseConfigs({ resources }: Requests["alterConfigs"][0]): Requests["alterConfigs"][1] {
  return {
    throttleMs,
    resources: resources.map(({ kind, name }) => ({ kind, name, error: notController, message: null })),
  };
}

type Refusals = {
  readonly [N in RequestName]?: (request: Requests[N][0]) => Requests[N][1] | undefined;
};

/**
 * Answers of a node that does not lead. Clients ask for the leader of a partition, for the coordinator of a group or a
 * transaction, or for the controller, and each of them has another number.
 */
const refusals: Refusals = {
  produce: ({ acks, topics }) =>
    // Without an answer, only the end of the connection tells the client.
    acks === 0
      ? undefined
      : {
          throttleMs,
          topics: perPartition(topics, ({ partition }) => ({
            ...{ partition, error: notLeader, errorMessage: null, recordErrors: [] },
            ...{ baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1 },
          })),
        },
  fetch: ({ topics }) => ({
    ...{ throttleMs, error: 0, sessionId: 0 },
    topics: perPartition(topics, ({ partition }) => ({
      ...{ partition, error: notLeader, records: new Uint8Array(0), aborted: null },
      ...{ highWatermark: -1, lastStableOffset: -1, logStartOffset: -1, preferredReplica: -1 },
    })),
  }),
  listOffsets: ({ topics }) => ({
    throttleMs,
    topics: perPartition(topics, ({ partition }) => ({
      ...{ partition, error: notLeader, timestampMs: -1, offset: -1, leaderEpoch: -1 },
    })),
  }),
  epochEnd: ({ topics }) => ({
    throttleMs,
    topics: perPartition(topics, ({ partition }) => ({ partition, error: notLeader, epoch: -1, endOffset: -1 })),
  }),
  deleteRecords: ({ topics }) => ({
    throttleMs,
    topics: perPartition(topics, ({ partition }) => ({ partition, error: notLeader, lowWatermark: -1 })),
  }),
  offsetCommit: ({ topics }) => ({
    throttleMs,
    topics: perPartition(topics, ({ partition }) => ({ partition, error: notCoordinator })),
  }),
  offsetFetch: ({ groups }) => ({
    throttleMs,
    groups: groups.map(({ group, topics }) => ({
      ...{ group, error: notCoordinator },
      topics: perPartition(topics ?? [], (partition) => ({
        ...{ partition, error: notCoordinator, offset: -1, leaderEpoch: -1, metadata: "" },
      })),
    })),
  }),
  offsetDelete: () => ({ throttleMs, error: notCoordinator, topics: [] }),
  joinGroup: ({ memberId }) => ({
    ...{ throttleMs, error: notCoordinator, memberId, generation: -1 },
    ...{ protocolType: null, protocol: "", leaderId: "", skipsAssignment: false, members: [] },
  }),
  syncGroup: () => ({
    ...{ throttleMs, error: notCoordinator, protocolType: null, protocol: null, assignment: new Uint8Array(0) },
  }),
  heartbeat: () => ({ throttleMs, error: notCoordinator }),
  leaveGroup: () => ({ throttleMs, error: notCoordinator, members: [] }),
  describeGroups: ({ groups }) => ({
    throttleMs,
    groups: groups.map((group) => ({
      ...{ error: notCoordinator, message: null, group, state: "", protocolType: "", protocol: "", members: [] },
      operations: -2_147_483_648,
    })),
  }),
  consumerHeartbeat: () => refusedHeartbeat({ error: notCoordinator, message: null }),
  describeConsumerGroups: ({ groups }) => ({
    throttleMs,
    groups: groups.map((group) => refusedConsumerGroup(group, { error: notCoordinator, message: null })),
  }),
  // Clients ask all nodes, and each one names the groups that it coordinates.
  listGroups: () => ({ throttleMs, error: 0, groups: [] }),
  deleteGroups: ({ groups }) => ({
    throttleMs,
    groups: groups.map((group) => ({ group, error: notCoordinator, message: null })),
  }),
  initProducer: () => ({ throttleMs, error: notCoordinator, producerId: -1, producerEpoch: 0 }),
  addPartitions: ({ transactions }) => ({
    throttleMs,
    error: 0,
    transactions: transactions.map(({ transactionalId, topics }) => ({
      transactionalId,
      topics: perPartition(topics, (partition) => ({ partition, error: notCoordinator })),
    })),
  }),
  addOffsets: () => ({ throttleMs, error: notCoordinator }),
  endTransaction: () => ({ throttleMs, error: notCoordinator, producerId: -1, producerEpoch: -1 }),
  commitInTransaction: ({ topics }) => ({
    throttleMs,
    topics: perPartition(topics, ({ partition }) => ({ partition, error: notCoordinator })),
  }),
  createTopics: ({ topics }) => ({
    throttleMs,
    topics: topics.map(({ name }) => ({
      ...{
        name,
        id: noUuid,
        error: notController,
        message: null,
        partitionCount: -1,
        replicaCount: -1,
        settings: null,
      },
    })),
  }),
  deleteTopics: ({ topics }) => ({
    throttleMs,
    topics: topics.map((topic) => ({ ...topic, error: notController, message: null })),
  }),
  createPartitions: ({ topics }) => ({
    throttleMs,
    topics: topics.map(({ name }) => ({ name, error: notController, message: null })),
  }),
  describeProducers: ({ topics }) => ({
    throttleMs,
    topics: perPartition(topics, (partition) => ({ partition, error: notLeader, message: null, producers: [] })),
  }),
  describeTransactions: ({ names }) => ({
    throttleMs,
    transactions: names.map((name) => refusedTransaction(name, notCoordinator)),
  }),
  // As with groups, clients ask all nodes.
  listTransactions: () => ({ throttleMs, error: 0, unknownStates: [], transactions: [] }),
  alterConfigs: refuseConfigs,
  replaceConfigs: refuseConfigs,
};

/** Returns the answer of a node that does not lead; undefined: the connection must end instead. */
export function refuseRequest<N extends RequestName>(name: N, request: Requests[N][0]): Requests[N][1] | undefined {
  return refusals[name]?.(request);
}
