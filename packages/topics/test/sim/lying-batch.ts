import type { Prng } from "@tutti/stdx";
import type { BatchFields } from "../../src/core/record-batch.ts";
import { rawBatch, recordsOf } from "../raw-batch.ts";

/** Lies that a server corrects. */
const correctable: readonly Partial<BatchFields>[] = [
  { timestampMsMax: -1 },
  { timestampMsMax: 1 },
  { timestampMsMax: 2 ** 50 },
  { timestampMsMax: 1, hasLogAppendTime: true },
];
/** Lies for which it must reject the batch. */
const fatal: readonly Partial<BatchFields>[] = [
  { recordCount: 2, lastOffsetDelta: 1 },
  { recordCount: 2e9, lastOffsetDelta: 2e9 - 1 },
  { recordCount: 0, lastOffsetDelta: -1 },
  { lastOffsetDelta: 5 },
  { compression: 2 },
  { compression: 6 },
  { isControl: true },
];

/** Returns a batch with one record and a right checksum, whose header lies. */
export function lyingBatch(
  random: Prng,
  value: string,
  nowMs: number,
): { readonly batch: Uint8Array; readonly isAcceptable: boolean } {
  const isAcceptable = random.nextBelow(2) === 0;
  const lies = isAcceptable ? correctable : fatal;
  const fields = { firstTimestampMs: nowMs, timestampMsMax: nowMs, compression: random.nextBelow(2) };
  return {
    batch: rawBatch(recordsOf([value]), 1, { ...fields, ...lies[random.nextBelow(lies.length)] }),
    isAcceptable,
  };
}
