import { LinkError } from "./link-error.ts";

const lengthBytes = 4;
/** Target size of a record. Several frames share a record up to this size. A longer frame gets its own. */
const recordBytesAim = 64 * 1024;

/** Returns the size of a frame in a record. */
export function framedBytes(frame: Uint8Array): number {
  return lengthBytes + frame.length;
}

/**
 * Joins frames into as few records as possible, in order. A record consists of parts, so that a long frame need not be
 * copied.
 */
export function* recordsOf(frames: readonly Uint8Array[]): Generator<readonly Uint8Array[]> {
  for (let first = 0; first < frames.length;) {
    let bytes = 0;
    let end = first;
    while (end < frames.length) {
      const next = framedBytes(frames[end] as Uint8Array);
      if (end > first && bytes + next > recordBytesAim) break;
      bytes += next;
      end += 1;
    }
    if (bytes > recordBytesAim) yield longRecord(frames[first] as Uint8Array);
    else yield [joined(frames.slice(first, end), bytes)];
    first = end;
  }
}

function longRecord(frame: Uint8Array): readonly Uint8Array[] {
  const head = Buffer.allocUnsafe(lengthBytes);
  head.writeUInt32BE(frame.length, 0);
  return [head, frame];
}

function joined(frames: readonly Uint8Array[], bytes: number): Buffer {
  const record = Buffer.allocUnsafe(bytes);
  let offset = 0;
  for (const frame of frames) {
    record.writeUInt32BE(frame.length, offset);
    record.set(frame, offset + lengthBytes);
    offset += framedBytes(frame);
  }
  return record;
}

/** Splits a record into frames. They are views of type Uint8Array, because `slice` of a Buffer would not copy. */
export function* framesOf(record: Uint8Array): Generator<Uint8Array> {
  const view = new DataView(record.buffer, record.byteOffset, record.byteLength);
  for (let offset = 0; offset < record.length;) {
    const start = offset + lengthBytes;
    const end = start <= record.length ? start + view.getUint32(offset) : Number.POSITIVE_INFINITY;
    if (end > record.length) throw new LinkError("malformed", "frame length exceeds its record");
    yield new Uint8Array(record.buffer, record.byteOffset + start, end - start);
    offset = end;
  }
}
