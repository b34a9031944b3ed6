// Each batch passes here. An async function leaves twice the garbage of `then`, and V8 extends spread objects slowly.
import { checkFraming } from "../../broker/accept-batch.ts";
import { readHeader } from "../../core/record-batch.ts";
import type { TopicPartition } from "../../core/transaction.ts";
import { compressions } from "../../log/compression.ts";
import type { ByTopic } from "../../protocol/codec.ts";
import { TopicsError } from "../../topics-error.ts";
import { errorNumberOf, errorNumbers } from "../../protocol/error-numbers.ts";
import type { Appended } from "../../broker/partition.ts";
import type { ProducedPartition } from "../../protocol/record-requests.ts";
import { type Handler, recordRefusalOf, RefusedRequest, type RequestContext } from "../request-context.ts";
import { mapPartitions } from "./map-partitions.ts";

function storedRow(partition: number, appended: Appended): ProducedPartition {
  const { baseOffset, timestampMs: logAppendTimeMs = -1, startOffset: logStartOffset } = appended;
  return { partition, error: 0, errorMessage: null, recordErrors: [], baseOffset, logAppendTimeMs, logStartOffset };
}

function refusedRow(partition: number, thrown: unknown, version: number): ProducedPartition {
  const { error: number, message: errorMessage } = recordRefusalOf(thrown);
  // Clients can recover from these errors. Only the coordinator tells them that they are fenced for good.
  let error = number === errorNumberOf("producer-fenced") ? errorNumbers.invalidProducerEpoch : number;
  if (version >= 11 && error === errorNumberOf("invalid-transaction-state")) error = errorNumbers.transactionAbortable;
  return { partition, error, errorMessage, recordErrors: [], baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1 };
}

function isZstdTooEarly(records: Uint8Array, version: number): boolean {
  return (
    version < 7 &&
    readHeader(records).compression === compressions.zstd &&
    readHeader(records).byteCount <= records.length
  );
}

/** Rejects a batch of a request with wrong `acks` or an unsuitable version. Kafka reports other faults first. */
async function refuse(place: TopicPartition, records: Uint8Array, { broker, version }: RequestContext): Promise<never> {
  broker.partition(place);
  if (isZstdTooEarly(records, version))
    throw new TopicsError("unsupported-compression", `zstd requires version 7 of Produce, got ${version}`);
  checkFraming(records);
  throw new RefusedRequest(errorNumbers.invalidRequiredAcks, "acks must be 0, 1 or -1");
}

/** A client with `acks=0` expects no response. Only the end of the connection tells it about an error. */
function throwFirstError(topics: readonly ByTopic<ProducedPartition>[]): undefined {
  for (const { partitions } of topics) {
    const refused = partitions.find(({ error }) => error !== 0);
    if (refused !== undefined) throw new Error(`records with acks=0 were rejected: ${refused.errorMessage}`);
  }
}

export const produce: Handler<"produce"> = ({ transactionalId, acks, topics }, context) => {
  const { broker, version } = context;
  const origin = { transactionalId, isLocal: false, addsPartition: version >= 12, wantsAllCopies: acks === -1 };
  return mapPartitions(topics, (topic, { partition, records }) => {
    const place = { topic, partition };
    const isRefused = acks < -1 || acks > 1 || isZstdTooEarly(records, version);
    return (isRefused ? refuse(place, records, context) : broker.append(place, records, origin)).then(
      (appended) => storedRow(partition, appended),
      (thrown: unknown) => refusedRow(partition, thrown, version),
    );
  }).then((answered) => (acks === 0 ? throwFirstError(answered) : { topics: answered, throttleMs: 0 }));
};
