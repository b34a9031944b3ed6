import { existsSync } from "node:fs";
import { join } from "node:path";
import { createFileDisk } from "@tutti/consensus";
import { readStoredState } from "@tutti/consensus/internal";
import { ensembleDirectory } from "../broker/store-identity.ts";
import { directoryOf } from "../broker/topic-table.ts";
import { topicsIn } from "../broker/topic.ts";
import { decodeSnapshot, parseEntries } from "../cluster/snapshot-chunks.ts";
import { decodeChange } from "../core/change.ts";
import type { StoredPartitionState } from "../core/partition-state.ts";
import { readHeader } from "../core/record-batch.ts";
import { logSettingsOf } from "../core/topic-settings.ts";
import { fillGap } from "../log/fill-gap.ts";
import { PartitionLog, type StampedBatch } from "../log/partition-log.ts";
import { readBatches, readerOf } from "../log/scan-segment.ts";
import { listSegments } from "../log/segment.ts";
import type { LogDirectory, LogStore } from "../ports/log-files.ts";

/** Returns the offset after the last intact batch of a partition. Changes nothing. */
async function endOffsetOf(folder: LogDirectory): Promise<number> {
  const name = (await listSegments(folder)).names.at(-1);
  if (name === undefined) return 0;
  const file = await folder.open(name);
  let endOffset = Number.parseInt(name, 10);
  try {
    for await (const { header } of readBatches(readerOf(file), 0)) endOffset = header.lastOffset + 1;
  } finally {
    await file.close();
  }
  return endOffset;
}

/**
 * Returns batches without records up to the end of a state, with the markers of the transactions that it has aborted.
 */
function fillingOf(
  { state: present, endOffset }: PartitionLog,
  { aborted, nextOffset }: StoredPartitionState,
): readonly StampedBatch[] {
  const ended = aborted.filter(({ producerId, firstOffset }) => present.openSince(producerId) === firstOffset);
  const open = new Map(ended.map(({ producerId }) => [producerId, present.producers.epochOf(producerId) ?? 0]));
  const { batches } = fillGap({
    head: new Uint8Array(0),
    byteCount: 0,
    firstOffset: endOffset,
    nextOffset,
    open,
    timestampMs: Date.now(),
  });
  return batches.map((bytes) => ({ bytes, header: readHeader(bytes), isCommit: false }));
}

/**
 * Finds partitions of a member that end before its snapshot, for instance because their folder was deleted. Only
 * another member could supply those records, and the start would wait for one. A repair skips their offsets. Returns
 * the number of such partitions.
 */
export async function checkLostRecords(
  store: LogStore,
  directory: string,
  options: {
    readonly repairs: boolean;
    readonly report: (line: string) => void;
    readonly reported: ReadonlySet<string>;
  },
): Promise<number> {
  const { repairs, report, reported } = options;
  const { chunks, txns } = await readStoredState(createFileDisk(join(directory, ensembleDirectory)));
  const { entries, partitions } = decodeSnapshot(chunks);
  const topics = topicsIn(parseEntries(entries));
  for (const { change } of txns.map(decodeChange)) {
    for (const { key, value } of change.kind === "put" ? change.entries : [])
      if (key[0] === "topic" && value === null) topics.delete(String(key[1]));
  }
  let count = 0;
  for (const { topic: name, partition, state } of partitions) {
    const stored = topics.get(name);
    if (stored === undefined) continue;
    const path = `${directoryOf({ name, id: stored.id })}/${partition}`;
    if (!repairs && reported.has(path)) continue;
    const endOffset = existsSync(join(directory, path)) ? await endOffsetOf(await store.openDirectory(path)) : 0;
    if (endOffset >= state.nextOffset) continue;
    count += 1;
    report(
      `${path}: offsets ${endOffset} to ${state.nextOffset - 1} are missing${repairs ? "; the partition continues after them" : ""}`,
    );
    if (!repairs) continue;
    const log = await PartitionLog.open(await store.openDirectory(path), {
      isSynced: true,
      limits: () => logSettingsOf(stored.settings),
      warn: report,
      name: path,
    });
    try {
      // Readers need a batch that leads them past the gap, unless the partition starts after it.
      if (endOffset > 0) await log.append(fillingOf(log, state));
      log.resume(state);
      await log.skipTo(state.nextOffset);
      if (endOffset === 0) await log.deleteBefore(state.nextOffset);
    } finally {
      await log.close();
    }
  }
  return count;
}
