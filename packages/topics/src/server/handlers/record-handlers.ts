import { findOffset, type Position } from "../../broker/find-offset.ts";
import type { Fetched, Isolation } from "../../broker/partition.ts";
import type { ByTopic } from "../../protocol/codec.ts";
import { errorNumberOf } from "../../protocol/error-numbers.ts";
import type { FetchAnswer, FetchedPartition, FetchRequest, ProducedPartition } from "../../protocol/record-requests.ts";
import { attempt, type Handler, recordRefusalOf, type RequestContext } from "../request-context.ts";
import { type FetchTarget, waitForRecords } from "../../broker/wait-for-records.ts";

/** Handles the partitions of a request at the same time, and keeps their order. */
async function mapPartitions<P, R>(
  topics: readonly ByTopic<P>[],
  run: (topic: string, partition: P) => Promise<R>,
): Promise<readonly ByTopic<R>[]> {
  const first = topics[0];
  // The most frequent request needs none of the promises below.
  if (topics.length === 1 && first?.partitions.length === 1) {
    return [{ topic: first.topic, partitions: [await run(first.topic, first.partitions[0] as P)] }];
  }
  return Promise.all(
    topics.map(async ({ topic, partitions }) => ({
      topic,
      partitions: await Promise.all(partitions.map((partition) => run(topic, partition))),
    })),
  );
}

// Rows of `produce` and `fetch` are whole literals, because V8 extends spread objects slowly.

export const produce: Handler<"produce"> = async ({ transactionalId, acks, topics }, { broker }) => {
  const answered = await mapPartitions(topics, async (topic, { partition, records }): Promise<ProducedPartition> => {
    try {
      const { baseOffset, timestampMs } = await broker.append({ topic, partition }, records, transactionalId);
      const logAppendTimeMs = timestampMs ?? -1;
      return {
        partition,
        error: 0,
        errorMessage: null,
        recordErrors: [],
        baseOffset,
        logAppendTimeMs,
        logStartOffset: 0,
      };
    } catch (thrown) {
      const { error, message: errorMessage } = recordRefusalOf(thrown);
      return {
        partition,
        error,
        errorMessage,
        recordErrors: [],
        baseOffset: -1,
        logAppendTimeMs: -1,
        logStartOffset: -1,
      };
    }
  });
  return acks === 0 ? undefined : { topics: answered, throttleMs: 0 };
};

/** Limits what one answer holds in memory, whatever the client asks for. */
const fetchBytesMax = 16_777_216;

interface FetchState {
  bytes: number;
  isRefused: boolean;
}

async function fetchPartitions(
  request: FetchRequest,
  { broker, onSent }: RequestContext,
  state: FetchState,
): Promise<readonly ByTopic<FetchedPartition>[]> {
  const isolation: Isolation = request.isolation === 1 ? "committed" : "uncommitted";
  const bytesMax = Math.min(request.bytesMax, fetchBytesMax);
  const answered: ByTopic<FetchedPartition>[] = [];
  for (const { topic, partitions } of request.topics) {
    const rows: FetchedPartition[] = [];
    for (const { partition, offset, bytesMax: partitionBytesMax } of partitions) {
      try {
        // A partition sends at least one batch, so that a large one does not block. If the answer is full, it sends none.
        const restBytes = bytesMax - state.bytes;
        const isFull = restBytes <= 0 && state.bytes > 0;
        const readBytesMax = isFull ? 0 : Math.max(1, Math.min(partitionBytesMax, restBytes));
        const source = broker.partition({ topic, partition });
        const fetched = await source.fetch(offset, readBytesMax, isolation);
        onSent.push(() => source.log.finishRead(fetched.bytes, readBytesMax));
        state.bytes += fetched.bytes.length;
        rows.push(fetchedRow(partition, fetched, isolation));
      } catch (thrown) {
        state.isRefused = true;
        const nothing = { highWatermark: -1, lastStableOffset: -1, logStartOffset: -1, aborted: null };
        const { error } = recordRefusalOf(thrown);
        rows.push({ ...nothing, partition, preferredReplica: -1, error, records: new Uint8Array(0) });
      }
    }
    answered.push({ topic, partitions: rows });
  }
  return answered;
}

function fetchedRow(partition: number, fetched: Fetched, isolation: Isolation): FetchedPartition {
  return {
    partition,
    error: 0,
    preferredReplica: -1,
    highWatermark: fetched.endOffset,
    lastStableOffset: fetched.stableOffset,
    logStartOffset: fetched.startOffset,
    aborted: isolation === "committed" ? fetched.aborted : null,
    records: fetched.bytes,
  };
}

/** Answers a member of the ensemble that copies records. It needs no leader, and knows how far the log is committed. */
async function fetchForMember({ topics }: FetchRequest, { node }: RequestContext): Promise<FetchAnswer> {
  const fetched = await mapPartitions(topics, async (topic, { partition, offset, bytesMax }) => {
    const found = node.table.findPartition({ topic, partition });
    const row = { partition, preferredReplica: -1, aborted: null, records: new Uint8Array(0) };
    const { startOffset = -1, endOffset = -1 } = found?.log ?? {};
    const offsets = { highWatermark: endOffset, lastStableOffset: endOffset, logStartOffset: startOffset };
    if (found === undefined) return { ...row, ...offsets, error: errorNumberOf("unknown-topic") };
    if (offset < startOffset || offset >= endOffset) return { ...row, ...offsets, error: 0 };
    const { bytes } = await found.fetch(offset, Math.min(bytesMax, fetchBytesMax), "uncommitted");
    return { ...row, ...offsets, error: 0, records: bytes };
  });
  return { throttleMs: 0, error: 0, sessionId: 0, topics: fetched };
}

export const fetch: Handler<"fetch"> = async (request, context) => {
  if (request.replicaId >= 0) return fetchForMember(request, context);
  const isolation: Isolation = request.isolation === 1 ? "committed" : "uncommitted";
  const targets: FetchTarget[] = [];
  let isAnyMissing = false;
  for (const { topic, partitions } of request.topics) {
    for (const { partition, offset } of partitions) {
      const found = context.broker.findPartition({ topic, partition });
      if (found === undefined) isAnyMissing = true;
      else targets.push({ partition: found, offset });
    }
  }
  const deadlineMs = performance.now() + request.waitMsMax;
  const wait = { isolation, deadlineMs, signal: context.signal };
  // Partitions that do not exist are an answer by themselves.
  if (!isAnyMissing && request.bytesMin > 0) await waitForRecords(targets, wait);
  for (;;) {
    const ends = targets.map(({ partition }) => partition.endFor(isolation));
    const state: FetchState = { bytes: 0, isRefused: false };
    const topics = await fetchPartitions(request, context, state);
    const isOver = performance.now() >= deadlineMs || context.signal.aborted;
    if (state.isRefused || isOver || state.bytes >= Math.min(request.bytesMin, fetchBytesMax)) {
      return { throttleMs: 0, error: 0, sessionId: 0, topics };
    }
    const continued = targets.map(({ partition }, index) => ({ partition, offset: ends[index] ?? 0 }));
    // These records are read again with the next ones, so their memory is free.
    for (const finish of context.onSent.splice(0)) finish();
    await waitForRecords(continued, wait);
  }
};

function positionOf(timestampMs: number): Position {
  if (timestampMs === -1) return "end";
  if (timestampMs === -2) return "start";
  return timestampMs === -3 ? "newest" : { timestampMs };
}

export const listOffsets: Handler<"listOffsets"> = async ({ isolation, topics }, { broker }) => ({
  throttleMs: 0,
  topics: await mapPartitions(topics, async (topic, { partition, timestampMs }) => {
    const nothing = { partition, timestampMs: -1, offset: -1, leaderEpoch: -1 };
    try {
      const level = isolation === 1 ? "committed" : "uncommitted";
      const found = await findOffset(broker.partition({ topic, partition }), positionOf(timestampMs), level);
      return found === undefined ? { ...nothing, error: 0 } : { ...nothing, ...found, error: 0, leaderEpoch: 0 };
    } catch (thrown) {
      return { ...nothing, error: recordRefusalOf(thrown).error };
    }
  }),
});

/** Clients ask if the log was cut after an election. It never is, so epoch 0, which all batches have, ends at the end. */
export const epochEnd: Handler<"epochEnd"> = ({ topics }, { broker }) => ({
  throttleMs: 0,
  topics: topics.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition, epoch }) => {
      const found = broker.findPartition({ topic, partition });
      if (found === undefined) return { error: 3, partition, epoch: -1, endOffset: -1 };
      const isKnown = epoch === 0;
      return { error: 0, partition, epoch: isKnown ? 0 : -1, endOffset: isKnown ? found.log.endOffset : -1 };
    }),
  })),
});

export const deleteRecords: Handler<"deleteRecords"> = async ({ topics }, { broker }) => ({
  throttleMs: 0,
  topics: await mapPartitions(topics, async (topic, { partition, offset }) => {
    let lowWatermark = -1;
    const { error } = await attempt(async () => {
      lowWatermark = await broker.deleteBefore({ topic, partition }, offset);
    });
    return { partition, lowWatermark, error };
  }),
});
