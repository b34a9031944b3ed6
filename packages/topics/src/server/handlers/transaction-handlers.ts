import { checkMetadata } from "../../broker/group-coordinator.ts";
import { errorNumberOf, errorNumbers } from "../../protocol/error-numbers.ts";
import { attempt, type Handler, refusalOf } from "../request-context.ts";

/** Returns the number for a fenced producer that clients of this version know. */
function numberFor(error: number, version: number, firstVersion: number): number {
  const isFenced = error === errorNumberOf("producer-fenced");
  return isFenced && version < firstVersion ? errorNumbers.invalidProducerEpoch : error;
}

export const initProducer: Handler<"initProducer"> = async (request, { broker, version }) => {
  const { transactionalId, timeoutMs, producerId, producerEpoch } = request;
  try {
    const known = producerId >= 0 ? { producerId, producerEpoch } : undefined;
    const producer =
      transactionalId === null
        ? await broker.transactions.beginProducer()
        : await broker.transactions.begin(transactionalId, timeoutMs, known);
    return { throttleMs: 0, error: 0, producerId: producer.producerId, producerEpoch: producer.producerEpoch };
  } catch (thrown) {
    const error = numberFor(refusalOf(thrown).error, version, 4);
    return { throttleMs: 0, error, producerId: -1, producerEpoch: 0 };
  }
};

export const addPartitions: Handler<"addPartitions"> = async (request, { broker, version }) => {
  const places = request.topics.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  );
  const { error } = await attempt(async () => {
    for (const place of places) broker.partition(place);
    await broker.transactions.extend(request.transactionalId, request, { partitions: places });
  });
  return {
    throttleMs: 0,
    topics: request.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map((partition) => ({ partition, error: numberFor(error, version, 2) })),
    })),
  };
};

export const addOffsets: Handler<"addOffsets"> = async (request, { broker, version }) => {
  const { error } = await attempt(() => broker.transactions.extend(request.transactionalId, request, {}));
  return { throttleMs: 0, error: numberFor(error, version, 2) };
};

export const endTransaction: Handler<"endTransaction"> = async (request, { broker, version }) => {
  const { transactionalId, isCommit } = request;
  const { error } = await attempt(() => broker.transactions.end(transactionalId, request, isCommit));
  return { throttleMs: 0, error: numberFor(error, version, 2) };
};

export const commitInTransaction: Handler<"commitInTransaction"> = async (request, { broker }) => {
  const { group, transactionalId } = request;
  const offsets = request.topics.flatMap(({ topic, partitions }) =>
    partitions.map((row) => ({ ...row, group, topic })),
  );
  // Older clients do not name their member. The transactional id fences them.
  const isMember = request.generation >= 0 || request.memberId !== "";
  const refused =
    (isMember ? broker.groups.checkCommit(group, request) : undefined) ??
    offsets.map(checkMetadata).find((code) => code !== undefined);
  const { error } =
    refused === undefined
      ? await attempt(() => broker.transactions.extend(transactionalId, request, { offsets }))
      : { error: errorNumberOf(refused) };
  return {
    throttleMs: 0,
    topics: request.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => ({ partition, error: numberFor(error, 0, 1) })),
    })),
  };
};
