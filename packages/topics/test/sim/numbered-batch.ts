import { buildBatch } from "../../src/core/record-batch.ts";
import { encodeRecords } from "../../src/core/records.ts";

/**
 * Returns a batch with a sequence, as those of Kafka's idempotent producers. The record's value is the sequence. -1: a batch
 * without one.
 */
export function numberedBatch(sequence: number, nowMs: number, producerId: number = 77): Uint8Array {
  const value = new TextEncoder().encode(`${sequence}`);
  const record = { offsetDelta: 0, timestampDelta: 0, key: null, value, headers: [] };
  const fields = {
    baseOffset: 0,
    lastOffsetDelta: 0,
    compression: 0,
    hasLogAppendTime: false,
    isTransactional: false,
    isControl: false,
    firstTimestampMs: nowMs,
    timestampMsMax: nowMs,
    recordCount: 1,
    producerId: sequence < 0 ? -1 : producerId,
    producerEpoch: 0,
    baseSequence: sequence,
  };
  return buildBatch(fields, encodeRecords([record]));
}
