import { createHash } from "node:crypto";
import type { Partition } from "../broker/partition.ts";
import { batchesIn } from "../log/batches-in.ts";

/** Writes wait for a digest, so it cannot read whole partitions. */
const comparedOffsets = 1000;
const readBytesMax = 1_048_576;
const dayMs = 86_400_000;

/**
 * Returns a digest of the journal, the end of each partition, and its newest records. Each member cleans its own
 * files, so records count only if neither compaction nor retention can have removed them on any member.
 */
export async function digestOfTopics(
  journal: readonly (readonly [string, string])[],
  partitions: readonly Partition[],
): Promise<string> {
  // Members agree on the end of the day, although their clocks differ.
  const dayEndMs = Math.ceil(Date.now() / dayMs) * dayMs;
  const lines = journal.map((entry) => entry.join("="));
  for (const { topic, index, log, settings } of partitions) {
    const { startOffset, endOffset } = log;
    const hash = createHash("sha256");
    let offset =
      settings.isCompacted || settings.retentionBytes >= 0
        ? endOffset
        : Math.max(startOffset, endOffset - comparedOffsets);
    while (offset < endOffset) {
      const batches = [...batchesIn(await log.read(offset, endOffset, readBytesMax))];
      for (const { header, batch } of batches)
        if (settings.retentionMs < 0 || header.timestampMsMax >= dayEndMs - settings.retentionMs) hash.update(batch);
      offset = (batches.at(-1)?.header.lastOffset ?? endOffset) + 1;
    }
    lines.push(`${topic}-${index} ${endOffset} ${hash.digest("hex")}`);
  }
  return createHash("sha256").update(lines.toSorted().join("\n")).digest("hex").slice(0, 16);
}
