// Each batch passes here. An async function leaves twice the garbage of `then`, and V8 extends spread objects slowly.
import type { Appended } from "../../broker/partition.ts";
import type { ProducedPartition } from "../../protocol/record-requests.ts";
import { type Handler, recordRefusalOf } from "../request-context.ts";
import { mapPartitions } from "./map-partitions.ts";

function storedRow(partition: number, { baseOffset, timestampMs: logAppendTimeMs = -1 }: Appended): ProducedPartition {
  return { partition, error: 0, errorMessage: null, recordErrors: [], baseOffset, logAppendTimeMs, logStartOffset: 0 };
}

function refusedRow(partition: number, thrown: unknown): ProducedPartition {
  const { error, message: errorMessage } = recordRefusalOf(thrown);
  return { partition, error, errorMessage, recordErrors: [], baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1 };
}

export const produce: Handler<"produce"> = ({ transactionalId, acks, topics }, { broker }) =>
  mapPartitions(topics, (topic, { partition, records }) =>
    broker.append({ topic, partition }, records, transactionalId).then(
      (appended) => storedRow(partition, appended),
      (thrown: unknown) => refusedRow(partition, thrown),
    ),
  ).then((answered) => (acks === 0 ? undefined : { topics: answered, throttleMs: 0 }));
