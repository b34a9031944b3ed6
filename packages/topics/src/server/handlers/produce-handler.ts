// Each batch passes here. An async function leaves twice the garbage of `then`, and V8 extends spread objects slowly.
import type { ByTopic } from "../../protocol/codec.ts";
import { TopicsError } from "../../topics-error.ts";
import { errorNumberOf, errorNumbers } from "../../protocol/error-numbers.ts";
import type { Appended } from "../../broker/partition.ts";
import type { ProducedPartition } from "../../protocol/record-requests.ts";
import { type Handler, recordRefusalOf } from "../request-context.ts";
import { mapPartitions } from "./map-partitions.ts";

function storedRow(partition: number, { baseOffset, timestampMs: logAppendTimeMs = -1 }: Appended): ProducedPartition {
  return { partition, error: 0, errorMessage: null, recordErrors: [], baseOffset, logAppendTimeMs, logStartOffset: 0 };
}

function refusedRow(partition: number, thrown: unknown): ProducedPartition {
  const { error: number, message: errorMessage } = recordRefusalOf(thrown);
  // Clients can recover from this error. Only the coordinator tells them that they are fenced for good.
  const error = number === errorNumberOf("producer-fenced") ? errorNumbers.invalidProducerEpoch : number;
  return { partition, error, errorMessage, recordErrors: [], baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1 };
}

function invalidAcksRow(partition: number): ProducedPartition {
  const refused = refusedRow(partition, new TopicsError("invalid-options", "acks must be 0, 1 or -1"));
  return { ...refused, error: errorNumbers.invalidRequiredAcks };
}

/** A client with `acks=0` expects no response. Only the end of the connection tells it about an error. */
function throwFirstError(topics: readonly ByTopic<ProducedPartition>[]): undefined {
  for (const { partitions } of topics) {
    const refused = partitions.find(({ error }) => error !== 0);
    if (refused !== undefined) throw new Error(`records with acks=0 were rejected: ${refused.errorMessage}`);
  }
}

export const produce: Handler<"produce"> = ({ transactionalId, acks, topics }, { broker }) =>
  mapPartitions(topics, (topic, { partition, records }) =>
    acks < -1 || acks > 1
      ? Promise.resolve(invalidAcksRow(partition))
      : broker.append({ topic, partition }, records, { transactionalId, isLocal: false }).then(
          (appended) => storedRow(partition, appended),
          (thrown: unknown) => refusedRow(partition, thrown),
        ),
  ).then((answered) => (acks === 0 ? throwFirstError(answered) : { topics: answered, throttleMs: 0 }));
