import { DatasetError } from "../../base/dataset-error.ts";
import { plainName } from "../../files/location.ts";
import { chunkBytes, openReader } from "../../files/read-file.ts";
import { completeLinesOf, contentOf, isCompressed } from "../../formats/compression/decompressed.ts";
import { hasOddBorder, pieceBytes, watchBorders } from "./piece-borders.ts";
import { longLineError, oddLineEndError } from "./read-error.ts";
import { fetchSources, type FoundFormat, type ScanFile } from "./scan-format.ts";
import type { TextCopies } from "./text-copies.ts";

const lineBytesLimit = 1024 * 1024 * 1024;

interface LineOptions {
  readonly copies: TextCopies;
  readonly signal: AbortSignal | undefined;
  /** The lines that the engine reads. undefined: those of the file. */
  readonly lines?: AsyncIterable<Buffer> | undefined;
  /** The remedy for a line beyond the limit. */
  readonly advice?: string | undefined;
}

/**
 * Returns how long the lines of a file may be. undefined: as long as the engine expects, because long lines need large
 * buffers. A query that meets a longer line runs again. The engine drops a last line beyond its buffer, so this bound
 * is no estimate.
 */
export async function lineBytesOf(
  file: ScanFile,
  { copies, signal, lines, advice }: LineOptions,
): Promise<number | undefined> {
  const { path, bytes, remote } = file;
  const traits = copies.traitsOf(file);
  if (!traits.has("longLines")) return undefined;
  // A copy in UTF-8 may need three bytes for one.
  if (lines === undefined && !isCompressed(path) && 3 * bytes <= lineBytesLimit) return 3 * bytes;
  const content = lines ?? contentOf(path, remote && (() => remote.openRead(signal)));
  // A query may take the first rows of a truncated file.
  const { total, longest } = await measureLines(traits.has("truncated") ? completeLinesOf(path) : content, signal);
  if (longest > lineBytesLimit)
    throw new DatasetError(
      "unreadable",
      `${plainName(path)}: a line must have at most 1 GiB, got ${longest} bytes${advice === undefined ? "" : `; ${advice}`}`,
    );
  return Math.min(lineBytesLimit, 3 * (lines === undefined ? total : longest + 2 * chunkBytes));
}

/**
 * Returns the size of the content, and the approximate size of its longest line. Lines within one chunk do not count.
 */
async function measureLines(
  content: AsyncIterable<Buffer>,
  signal: AbortSignal | undefined,
): Promise<{ readonly total: number; readonly longest: number }> {
  let total = 0;
  let longest = 0;
  let lineStart = 0;
  for await (const chunk of content) {
    signal?.throwIfAborted();
    total += chunk.length;
    if (hasLineEnd(chunk)) lineStart = total;
    longest = Math.max(longest, total - lineStart);
  }
  return { total, longest };
}

function hasLineEnd(bytes: Buffer): boolean {
  return bytes.includes(0x0a) || bytes.includes(0x0d);
}

/**
 * Half of the engine's default buffer for CSV. It reports shorter lines that exceed its limit, but may drop longer
 * ones.
 */
const reportedBytesMax = 16_000_000;
const probeBytes = 16 * 1024;

export interface LineFile extends ScanFile {
  readonly lineBytesMax: number | undefined;
}

/**
 * Returns the `fetch` of files that the engine reads as CSV. It throws if a line is too long for the engine to notice,
 * so that the query runs again with larger buffers, and likewise for line ends that need a copy. It also finds
 * truncated files, which the engine reads without an error. `watch` passes on the content of each compressed file.
 */
export function fetchChecked(
  files: readonly LineFile[],
  copies: TextCopies,
  watch: (file: LineFile, content: AsyncIterable<Buffer>) => AsyncIterable<Buffer> = (_, content) => content,
): NonNullable<FoundFormat["fetch"]> {
  const checked = new Set<ScanFile>();
  const normalized = new Set(files.filter((file) => copies.traitsOf(file).has("mixedLineEnds")));
  return async (_, options) => {
    for (const file of await fetchSources(files, options)) {
      const { source, path, bytes, lineBytesMax } = file;
      // A query that needs only the first rows must not decompress all.
      if (checked.has(file) || (isCompressed(source) && options.readsAll !== true)) continue;
      let isOdd = !isCompressed(source) && (source !== path || bytes > pieceBytes) && (await hasOddBorder(source));
      const watched = (): AsyncIterable<Buffer> => watchBorders(watch(file, contentOf(source)), () => (isOdd = true));
      const isLong = isCompressed(source)
        ? (await measureLines(watched(), options.signal)).longest > reportedBytesMax
        : (source !== path || bytes > reportedBytesMax) && (await hasLongLine(source));
      if (isLong && lineBytesMax === undefined) throw longLineError(plainName(path));
      if (isOdd && !normalized.has(file)) throw oddLineEndError(plainName(path));
      checked.add(file);
    }
  };
}

/** Looks for a line end after positions that are so close that each long line has two of them. */
async function hasLongLine(path: string): Promise<boolean> {
  const reader = await openReader(path);
  try {
    for (let start = 0, at = 0; at - start < reportedBytesMax / 2;) {
      const bytes = await reader.read(at, probeBytes);
      if (bytes.length === 0) return false;
      if (hasLineEnd(bytes)) start = at += reportedBytesMax / 2;
      else at += bytes.length;
    }
    return true;
  } finally {
    await reader.close();
  }
}

/** Options of the engine for CSV files with long lines. */
export function lineOptions(bytesMax: number | undefined): string[] {
  return bytesMax === undefined ? [] : [`max_line_size = ${bytesMax}`, `buffer_size = ${bytesMax + 1}`];
}
