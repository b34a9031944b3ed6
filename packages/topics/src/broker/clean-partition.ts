import { producerExpiryMs } from "../core/producer-table.ts";
import { expiredSegments } from "../core/retention.ts";
import { compactPartition } from "./compact-partition.ts";
import type { Partition } from "./partition.ts";

export function forgetProducers({ log }: Partition, nowMs: number): void {
  log.state.forgetProducers(nowMs - producerExpiryMs);
}

/** Deletes what retention no longer keeps, and compacts the rest if the topic wants that. */
export async function cleanPartition(partition: Partition, nowMs: number): Promise<void> {
  const { log, settings } = partition;
  // The state does not know yet which transactions are aborted.
  if (log.isReplaying) return;
  if (settings.isDeleted) {
    if (settings.retentionMs >= 0) await log.rollExpired(nowMs - settings.retentionMs);
    const segments = log.sealed.map(({ byteCount, timestampMsMax }) => ({ byteCount, timestampMsMax }));
    const count = expiredSegments(segments, { ...settings, totalBytes: log.byteCount, nowMs });
    if (count > 0) await log.deleteSegments(count);
  }
  if (!settings.isCompacted) return;
  await log.rollOverdue(nowMs - settings.compactionLagMsMax);
  await compactPartition(partition, nowMs);
}
