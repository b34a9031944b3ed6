import { baseOffsetAt, batchBytesAt, batchHeaderBytes, type BatchHeader, lastOffsetAt } from "../core/record-batch.ts";
import type { LogDirectory, LogFile } from "../ports/log-files.ts";
import { copyBytesOf, findBatch, isTornTail, keepDamaged } from "./find-damage.ts";
import { checkBatchRecords } from "./read-records.ts";
import { readBatches, readerOf } from "./scan-segment.ts";
import { Segment, segmentName } from "./segment.ts";

/** Bytes of a segment that readers cannot use. */
export interface DamagedRange {
  readonly start: number;
  readonly end: number;
  /** First offset that may be lost. */
  readonly firstOffset: number;
  /** Offset of the next intact batch. undefined: the log has none. */
  readonly nextOffset: number | undefined;
}

export interface DamagedSegment {
  readonly name: string;
  readonly ranges: readonly DamagedRange[];
  /** Name of the copy that a repair has kept. */
  readonly copyName?: string;
}

interface FoundBatch {
  readonly header: BatchHeader;
  readonly position: number;
}

/**
 * Reads all segments of a log, whatever their indexes say, and returns the damaged ones. With `repairs`, it keeps a copy of
 * each, and removes the damaged bytes from it. All other records keep their offsets.
 */
export async function checkLog(
  directory: LogDirectory,
  { repairs }: { readonly repairs: boolean },
): Promise<readonly DamagedSegment[]> {
  const names = (await directory.list()).filter((name) => name.endsWith(".log")).sort();
  const offsets = names.map((name) => Number.parseInt(name, 10));
  const damaged: DamagedSegment[] = [];
  for (const [index, name] of names.entries()) {
    const baseOffset = offsets[index] as number;
    const file = await directory.open(name);
    try {
      const stored = await new Segment(baseOffset, file).storedState(directory);
      const bounds = {
        baseOffset,
        nextBaseOffset: offsets[index + 1],
        indexedOffset: stored?.nextOffset ?? baseOffset,
      };
      const { ranges, endOffset } = await findDamagedRanges(file, bounds);
      if (ranges.length === 0) continue;
      if (!repairs) {
        damaged.push({ name, ranges });
        continue;
      }
      damaged.push({ name, ranges, copyName: await keepDamaged(directory, { file, name, start: 0 }) });
      // Only a sealed segment may have gaps in its offsets.
      if (bounds.nextBaseOffset === undefined) await (await directory.open(segmentName(endOffset, "log"))).close();
      await removeRanges(directory, { file, baseOffset, ranges });
    } finally {
      await file.close();
    }
  }
  return damaged;
}

interface SegmentBounds {
  readonly baseOffset: number;
  /** undefined: the segment is the last one. */
  readonly nextBaseOffset: number | undefined;
  /** Offset up to which the segment had records when its index was written. */
  readonly indexedOffset: number;
}

/** Returns the damaged bytes of a segment, and an offset after all that it is known to have had. */
async function findDamagedRanges(
  file: LogFile,
  { baseOffset, nextBaseOffset, indexedOffset }: SegmentBounds,
): Promise<{ readonly ranges: readonly DamagedRange[]; readonly endOffset: number }> {
  const isLast = nextBaseOffset === undefined;
  const ranges: DamagedRange[] = [];
  let end = 0;
  let offset = baseOffset;
  // The checksum does not cover the offset of a batch, so it must fit between those of its neighbours.
  const accept = ({ header, position }: FoundBatch, followingOffset: number): void => {
    const fitsBefore = isLast && position === end ? header.baseOffset === offset : header.baseOffset >= offset;
    const fitsAfter = header.lastOffset < followingOffset || header.baseOffset === offset;
    if (!fitsBefore || !fitsAfter) return;
    if (position > end) ranges.push({ start: end, end: position, firstOffset: offset, nextOffset: header.baseOffset });
    end = position + header.byteCount;
    offset = header.lastOffset + 1;
  };
  let previous: FoundBatch | undefined;
  for await (const found of readableBatches(file, { baseOffset, isLast })) {
    // A following batch whose offset is too small is the damaged one.
    if (previous !== undefined) accept(previous, found.header.baseOffset > offset ? found.header.baseOffset : Infinity);
    previous = found;
  }
  if (previous !== undefined) accept(previous, nextBaseOffset ?? Infinity);
  const isTorn = isLast && offset >= indexedOffset && end < file.byteCount && (await isTornTail(file, end, offset));
  // The next start removes a torn tail, unless a repair seals the segment.
  if (end < file.byteCount && (!isTorn || ranges.length > 0)) {
    ranges.push({ start: end, end: file.byteCount, firstOffset: offset, nextOffset: nextBaseOffset });
  }
  return { ranges, endOffset: Math.max(indexedOffset, end < file.byteCount ? offset + 1 : offset) };
}

/** Returns the batches of a file that are intact and well formed, also those after damaged bytes. */
async function* readableBatches(
  file: LogFile,
  { baseOffset, isLast }: { readonly baseOffset: number; readonly isLast: boolean },
): AsyncGenerator<FoundBatch> {
  const read = readerOf(file);
  let nextOffset = baseOffset;
  for (let start: number | undefined = 0; start !== undefined;) {
    for await (const { header, batch, position } of readBatches(read, start)) {
      start = position + batch.length;
      nextOffset = header.lastOffset + 1;
      if (isWellFormed(batch, header)) yield { header, position };
    }
    if (isLast && (await isTornTail(file, start, nextOffset))) return;
    // A value may hold a whole batch. So the search skips the damaged batch if its length leads to the next one.
    const head = await read(start, batchHeaderBytes);
    const statedEnd: number = start + Math.max(1, batchBytesAt(head, 0) ?? 1);
    const found: number | undefined = await findBatch(file, statedEnd, baseOffset);
    const isNext =
      found === statedEnd && baseOffsetAt(await read(statedEnd, batchHeaderBytes), 0) === lastOffsetAt(head, 0) + 1;
    start = isNext ? found : await findBatch(file, start + 1, baseOffset);
  }
}

function isWellFormed(batch: Uint8Array, header: BatchHeader): boolean {
  try {
    checkBatchRecords(batch, header);
    return true;
  } catch {
    return false;
  }
}

/** Replaces a segment by one without some bytes. The next start writes its index. */
async function removeRanges(
  directory: LogDirectory,
  {
    file,
    baseOffset,
    ranges,
  }: { readonly file: LogFile; readonly baseOffset: number; readonly ranges: readonly DamagedRange[] },
): Promise<void> {
  const name = segmentName(baseOffset, "log");
  const target = await directory.open(`${name}.new`);
  try {
    await target.truncate(0);
    let start = 0;
    let position = 0;
    for (const range of [...ranges, { start: file.byteCount, end: file.byteCount }]) {
      await copyBytesOf(file, { start, end: range.start }, { target, position });
      position += range.start - start;
      start = range.end;
    }
    await target.sync();
  } finally {
    await target.close();
  }
  await directory.remove(segmentName(baseOffset, "index"));
  await directory.sync();
  await directory.rename(`${name}.new`, name);
  await directory.sync();
}
