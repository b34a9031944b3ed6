import type { FoundFile } from "../../files/find-files.ts";
import type { FileTrait } from "./text-copies.ts";

const lineBytesLimit = 1024 * 1024 * 1024;
/** Compressed text is larger than its file. */
const inflation = 20;

/**
 * Returns how long the lines of a file may be. undefined: as long as the engine expects, because long lines need large buffers. A
 * query that meets a longer line runs again.
 */
export function lineBytesOf({ path, bytes }: FoundFile, traits: ReadonlySet<FileTrait>): number | undefined {
  if (!traits.has("longLines")) return undefined;
  return Math.min(lineBytesLimit, /\.(gz|zst)$/.test(path) ? bytes * inflation : bytes * 2);
}

/** Options of the engine for CSV files with long lines. */
export function lineOptions(bytesMax: number | undefined): string[] {
  return bytesMax === undefined ? [] : [`max_line_size = ${bytesMax}`, `buffer_size = ${bytesMax + 1}`];
}
