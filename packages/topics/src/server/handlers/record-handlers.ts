import { errorNumbers } from "../../protocol/error-numbers.ts";
import { findOffset, type Position } from "../../broker/find-offset.ts";
import { attempt, type Handler, recordRefusalOf } from "../request-context.ts";
import { mapPartitions } from "./map-partitions.ts";

function positionOf(timestampMs: number): Position {
  if (timestampMs === -1) return "end";
  // -4 asks for the start of the records on this server, which has no tiered storage.
  if (timestampMs === -2 || timestampMs === -4) return "start";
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
    // A topic that is only compacted promises the last value of every key.
    if (broker.findPartition({ topic, partition })?.settings.isDeleted === false) {
      return { partition, lowWatermark, error: errorNumbers.policyViolation };
    }
    const { error } = await attempt(async () => {
      lowWatermark = await broker.deleteBefore({ topic, partition }, offset);
    });
    return { partition, lowWatermark, error };
  }),
});
