import { isRejection, withMaybeApplied } from "./maybe-applied.ts";
import type { Broker } from "../broker/broker.ts";
import { stateNames } from "../broker/describe-group.ts";
import { findOffset } from "../broker/find-offset.ts";
import type { Partition } from "../broker/partition.ts";
import type { Topic } from "../broker/topic.ts";
import { type FetchTarget, waitForRecords } from "../broker/wait-for-records.ts";
import type { ProducerIdentity } from "../core/transaction.ts";
import { closedError, TopicsError, unknownTopic } from "../topics-error.ts";
import type { Backend, GroupAdmin, GroupChannel, ProducerChannel, RecordFeed } from "./backend.ts";
import { encodeBatch, type PendingBatch } from "./build-batches.ts";
import type { TopicDescription } from "./topics.ts";
import { untilAborted } from "./until-aborted.ts";

/** Bytes that one look into a partition reads. */
const fetchBytesMax = 1_048_576;

export function describeTopic({ name, uuid, partitions, settings }: Topic): TopicDescription {
  return { name, id: uuid, partitionCount: partitions.length, settings };
}

/** Returns the backend for a broker in this process. `close` closes the broker and its store. */
export function localBackend(
  broker: Broker,
  { warn, logger }: Pick<Backend, "warn" | "logger">,
  close: () => Promise<void>,
): Backend {
  const partitionsOf = (name: string): readonly Partition[] => {
    const topic = broker.findTopic(name);
    if (topic === undefined) throw unknownTopic(name);
    return topic.partitions;
  };
  return {
    get isClosed() {
      return broker.isClosed;
    },
    nowMs: () => broker.nowMs,
    partitionCountOf: (topic) => broker.findTopic(topic)?.partitions.length,
    topicIdOf: (topic) => broker.findTopic(topic)?.uuid,
    isTopicMissing: (topic) => broker.findTopic(topic) === undefined,
    every: (intervalMs, run) => broker.every(intervalMs, run),
    warn,
    logger,
    groups: localGroupAdmin(broker),
    acls: {
      find: async (filter) => broker.table.acls.find(filter),
      create: (acls) => broker.changeAcls(acls, "created"),
      delete: (acls) => broker.changeAcls(acls, "deleted"),
    },
    batchBytesMaxOf: (topic) => (partitionsOf(topic)[0] as Partition).settings.messageBytesMax,
    offsetsNow: (topic) =>
      partitionsOf(topic).map((partition) => ({
        partition: partition.index,
        start: BigInt(partition.log.startOffset),
        end: BigInt(partition.endFor("committed")),
      })),
    describeTopics: async (names) =>
      (names?.flatMap((name) => broker.findTopic(name) ?? []) ?? broker.topics()).map(describeTopic),
    ensureTopic: async (name, { partitions, settings }) => {
      await inSteps(broker, () => broker.createTopic(name, { partitions, settings })).catch((thrown: unknown) => {
        if (!(thrown instanceof TopicsError) || thrown.code !== "topic-exists") throw thrown;
      });
    },
    alterTopic: (name, change) => inSteps(broker, () => broker.alterTopic(name, change)),
    deleteTopic: (name) => inSteps(broker, () => broker.deleteTopic(name)),
    findOffsets: async (topic, { at, isolation, partitions = partitionsOf(topic).map(({ index }) => index) }) => {
      const find = async (partition: number): Promise<readonly [number, number]> => {
        const source = broker.partition({ topic, partition });
        return [partition, (await findOffset(source, at, { isolation }))?.offset ?? source.endFor(isolation)];
      };
      return new Map(await Promise.all(partitions.map(find)));
    },
    fetch: (place, offset) => broker.partition(place).fetch(offset, fetchBytesMax, "committed"),
    replicaCountOf: () => 1,
    append(batch, ticket) {
      if (ticket !== undefined) ticket.isSent = true;
      return append(broker, batch, undefined);
    },
    openFeed: (topic) => localFeed(broker, topic),
    openGroup: (group) => localGroup(broker, group),
    openProducer: (transactionalId, timeoutMs) => localProducer(broker, { transactionalId, timeoutMs }),
    // The close waits for handlers and changes of topics, which may wait for a file descriptor.
    beginClose: () => broker.table.space?.stopWaiting(),
    close,
  };
}

/** Runs a change that can fail after the journal has stored its first step. */
async function inSteps<T>({ isClosed }: Broker, change: () => Promise<T>): Promise<T> {
  try {
    return await change();
  } catch (thrown) {
    const error = TopicsError.from(thrown, "storage-failed");
    throw withMaybeApplied(error, !isClosed && !isRejection(error));
  }
}

function localGroupAdmin(broker: Broker): GroupAdmin {
  const { groups, transactions } = broker;
  return {
    names: async () => groups.names(),
    async describe(name) {
      const group = groups.find(name);
      return group && { state: stateNames[group.state], memberIds: [...group.members.keys()] };
    },
    async offsets(group, wanted) {
      if (broker.isClosed) throw closedError();
      if (wanted === undefined) return groups.offsetsOf(group);
      const places = wanted.partitions.map((partition) => ({ topic: wanted.topic, partition }));
      if (wanted.isStable && places.some((place) => transactions.isPending(group, place)))
        throw new TopicsError("unstable-offsets", `an open transaction has offsets of consumer group ${group}`);
      return places.flatMap((place) => groups.offsetOf(group, place) ?? []);
    },
    delete: (group) => inSteps(broker, () => broker.deleteOffsets(group)),
  };
}

async function append(
  broker: Broker,
  batch: PendingBatch,
  producer: (ProducerIdentity & { readonly transactionalId: string }) | undefined,
): Promise<number> {
  // The calls are in this process, so none is repeated and none needs a sequence.
  const bytes = encodeBatch(batch, producer && { ...producer, isTransactional: true, baseSequence: -1 });
  const origin = { transactionalId: producer?.transactionalId ?? null, isLocal: true };
  return (await broker.append(batch, bytes, origin)).baseOffset;
}

function localFeed(broker: Broker, topic: string): RecordFeed {
  return {
    async take(positions) {
      for (const [partition, position] of positions) {
        const source = broker.partition({ topic, partition });
        // Retention may delete records before they are read.
        const { startOffset } = source.log;
        const offset = Math.max(position, startOffset);
        const { bytes, aborted, stableOffset } = await source.fetch(offset, fetchBytesMax, "committed");
        if (bytes.length > 0) return { partition, offset, startOffset, bytes, aborted };
        // Retention has deleted all records after the position.
        if (stableOffset > position) return { partition, offset, startOffset, bytes, aborted };
      }
      return undefined;
    },
    wait(positions, signal) {
      const targets = [...positions].map(([index, position]): FetchTarget => {
        const partition = broker.partition({ topic, partition: index });
        // A position may be beyond the start of an open transaction.
        return { partition, offset: Math.min(position, partition.endFor("committed")) };
      });
      return waitForRecords(targets, { isolation: "committed", signal });
    },
    close: () => undefined,
  };
}

/** It has the same protocol as Kafka's clients, without a socket, so both can be in one group. */
function localGroup(broker: Broker, group: string): GroupChannel {
  const { groups } = broker;
  // With a known id, a member can leave while it waits for the others.
  const client = { needsKnownId: true, instanceId: null, clientId: "tutti", clientHost: "in-process" };
  return {
    join: (request, signal) => untilAborted(groups.join(group, { ...request, ...client }), signal),
    sync: (request, signal) => untilAborted(groups.sync(group, request), signal),
    mustJoin: (member) => groups.heartbeat(group, member) !== undefined,
    beat: async (member) => void groups.heartbeat(group, member),
    onceRebalancing(wake) {
      const cancels = [groups.onceRebalancing(group, wake), broker.table.onChanged(wake)];
      return () => {
        for (const cancel of cancels) cancel();
      };
    },
    async commit(member, { topic, topicId, metadata = "" }, offsets) {
      if (topicId !== undefined && broker.findTopic(topic)?.uuid !== topicId) return undefined;
      const refused = groups.checkCommit(group, member);
      if (refused !== undefined) return refused;
      await groups.commit(
        group,
        [...offsets].map(([partition, offset]) => ({ topic, partition, offset, metadata })),
      );
      return undefined;
    },
    async leave(memberId) {
      if (memberId !== "") groups.leave(group, memberId, null);
    },
  };
}

async function localProducer(
  broker: Broker,
  given: { readonly transactionalId: string; readonly timeoutMs: number },
  known?: ProducerIdentity,
): Promise<ProducerChannel> {
  const { transactionalId, timeoutMs } = given;
  const { transactions } = broker;
  const { producerId, producerEpoch } = await transactions.begin(transactionalId, timeoutMs, known);
  const producer = { transactionalId, producerId, producerEpoch };
  return {
    addPartitions: (partitions) => transactions.extend(transactionalId, producer, { partitions }),
    append: (batch) => append(broker, batch, producer),
    hasLostRequest: false,
    async addOffset(offset, member, topicId) {
      if (topicId !== undefined && broker.findTopic(offset.topic)?.uuid !== topicId) return;
      const refused = broker.groups.checkCommitInTransaction(offset.group, member);
      if (refused !== undefined)
        throw new TopicsError(refused, `the consumer is no member of consumer group ${offset.group}`);
      await transactions.extend(transactionalId, producer, { offsets: [offset] });
    },
    commit: () => transactions.end(transactionalId, producer, true),
    abort: () => localProducer(broker, given, producer),
  };
}
