import { readSync } from "node:fs";
import type { LoggedEvent } from "./logged-event.ts";

/** Version of the line format. */
export const eventVersion = 1;

const chunkBytes = 1024 * 1024;
const newline = 0x0a;

/** Longer lines are skipped. A crash can leave a long run of zeros in a file. */
const lineBytesMax = 16 * chunkBytes;

export interface Line {
  /** undefined: the line is too long. */
  readonly text: string | undefined;
  /** Positions in the file. */
  readonly start: number;
  readonly end: number;
  /** False if the line feed is missing, so that a writer may still complete the line. */
  readonly isComplete: boolean;
}

export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** Yields the lines of an open file. Without a range it reads all that is left, which also works for a pipe. */
export function* readLines(file: number, range?: ByteRange): Generator<Line> {
  const buffer = Buffer.allocUnsafe(chunkBytes);
  let position = range?.start ?? 0;
  let start = position;
  /** The start of a line that began in earlier chunks. */
  let parts: Buffer[] = [];
  const lineUntil = (end: number, last: Buffer, isComplete: boolean): Line => {
    const bytes = parts.length === 0 ? last : Buffer.concat([...parts, last]);
    const line = { text: end - start > lineBytesMax ? undefined : bytes.toString(), start, end, isComplete };
    parts = [];
    start = end;
    return line;
  };
  for (;;) {
    const length = Math.min(chunkBytes, (range?.end ?? Infinity) - position);
    const chunk = buffer.subarray(0, readSync(file, buffer, 0, length, range === undefined ? null : position));
    if (chunk.length === 0) break;
    let from = 0;
    for (let at = chunk.indexOf(newline); at >= 0; at = chunk.indexOf(newline, from)) {
      yield lineUntil(position + at + 1, chunk.subarray(from, at), true);
      from = at + 1;
    }
    position += chunk.length;
    if (position - start <= lineBytesMax) parts.push(Buffer.from(chunk.subarray(from)));
  }
  if (position > start) yield lineUntil(position, Buffer.alloc(0), false);
}

/**
 * Passes the event of a line to `apply`. Returns false if the line has none: a kill or a full disk has cut it, or it
 * belongs to another kind of file.
 */
export function applyLine({ text = "" }: Line, apply: (event: LoggedEvent, atMs: number) => void): boolean {
  try {
    // `trim` also removes a byte-order mark.
    const line = JSON.parse(text.trim()) as LoggedEvent & { readonly v?: unknown; readonly at: string };
    const atMs = Date.parse(line.at);
    if (line.v !== eventVersion || typeof line.event !== "string" || Number.isNaN(atMs)) return false;
    apply(line, atMs);
    return true;
  } catch {
    return false;
  }
}
