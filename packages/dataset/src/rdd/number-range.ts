import { DatasetError } from "../base/dataset-error.ts";

/** Some of the numbers `start`, `start + step`, `start + 2 * step` …: `count` of them, from position `first` on. */
export interface NumberRange {
  readonly start: number;
  readonly step: number;
  readonly first: number;
  readonly count: number;
}

interface RangeBounds {
  readonly start: number;
  /** Not part of the range. */
  readonly end: number;
  readonly step: number;
}

/** Cuts a range into partitions, in order. Their sizes differ by at most one. */
export function cutRange({ start, end, step }: RangeBounds, partitionCount: number): NumberRange[] {
  const length = Math.max(0, Math.ceil((end - start) / step));
  if (!Number.isFinite(start) || !Number.isSafeInteger(length)) {
    throw new DatasetError(
      "invalid-argument",
      `range must be finite, with a non-zero step and at most ${Number.MAX_SAFE_INTEGER} elements, got start ${start}, end ${end} and step ${step}`,
    );
  }
  // Equals floor(index * length / partitionCount), whose product may be too large to be exact.
  const each = Math.floor(length / partitionCount);
  const rest = length % partitionCount;
  const cut = (index: number): number => index * each + Math.floor((index * rest) / partitionCount);
  return Array.from({ length: partitionCount }, (_, index) => {
    const first = cut(index);
    return { start, step, first, count: cut(index + 1) - first };
  });
}

/** Returns the numbers in batches, each of which is created when it is read. */
export function* numbersOf({ start, step, first, count }: NumberRange, batchRows: number): Generator<number[]> {
  for (let done = 0; done < count; done += batchRows) {
    const batch: number[] = [];
    const end = first + Math.min(count, done + batchRows);
    for (let index = first + done; index < end; index += 1) batch.push(start + index * step);
    yield batch;
  }
}
