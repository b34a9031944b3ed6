import { PartitionState } from "../core/partition-state.ts";
import type { LogDirectory, LogFile } from "../ports/log-files.ts";
import { TopicsError } from "../topics-error.ts";
import { isFollowedByBatch, scanSegment } from "./scan-segment.ts";
import { Segment, segmentName } from "./segment.ts";

interface OpenOptions {
  readonly isSynced: boolean;
  readonly warn: (message: string) => void;
  readonly name: string;
}

/**
 * Opens the segments of a partition and rebuilds its state. Reads only the batches that no index covers: after a kill
 * those of the last segment. Removes a torn tail, which belongs to a write that was not acknowledged.
 */
export async function openSegments(
  directory: LogDirectory,
  options: OpenOptions,
): Promise<{ readonly segments: Segment[]; readonly state: PartitionState }> {
  const names = (await directory.list()).filter((name) => name.endsWith(".log")).sort();
  const isNew = names.length === 0;
  if (isNew) names.push(segmentName(0, "log"));
  const state = new PartitionState();
  const segments: Segment[] = [];
  try {
    for (const name of names) {
      const file = await directory.open(name);
      const segment = new Segment(Number(name.slice(0, -".log".length)), file);
      segments.push(segment);
      const stored = await segment.loadIndex(directory);
      if (stored !== undefined) state.restore(stored);
      state.nextOffset = Math.max(state.nextOffset, segment.baseOffset);
      if (segment.byteCount === file.byteCount) continue;
      const isLast = name === names.at(-1);
      await readRest(segment, file, { ...options, state, isLast, name: `${options.name}: ${name}` });
      // The index of a sealed segment was lost.
      if (!isLast) await segment.storeIndex(directory, state.store());
    }
    // Otherwise a power cut may take the file with its records.
    if (isNew) await directory.sync();
    return { segments, state };
  } catch (thrown) {
    await Promise.all(segments.map((segment) => segment.close()));
    throw thrown;
  }
}

/** Reads the batches that the index does not cover. */
async function readRest(
  segment: Segment,
  file: LogFile,
  { state, isLast, isSynced, warn, name }: OpenOptions & { readonly state: PartitionState; readonly isLast: boolean },
): Promise<void> {
  const read = (position: number, length: number): Promise<Uint8Array> => file.read(position, length);
  const end = await scanSegment(segment, state, { read, isCompacted: !isLast });
  if (end === file.byteCount) return;
  const place = `${name} at byte ${end}`;
  // An interrupted write ends the last file. Anything else is damage, and may have been acknowledged.
  if (!isLast || (isSynced && (await isFollowedByBatch(read, end)))) {
    throw new TopicsError(
      "storage-damaged",
      `corrupt record batch in ${place}: restore the file, or truncate it there`,
    );
  }
  warn(`${place}: removed ${file.byteCount - end} bytes of an interrupted write`);
  await segment.cut();
  await segment.sync();
}
