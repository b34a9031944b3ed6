import { CoordError } from "../coord-error.ts";

// Keep a byte order mark, because it is a valid character of a path.
const textDecoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** For longer texts, the decoder is faster than a loop. */
const shortBytes = 200;

function malformed(what: string): CoordError {
  return new CoordError("malformed-record", what);
}

/**
 * Reads jute primitives from one frame. Throws `malformed-record` if the frame ends early or a length is invalid.
 * Lengths in the frame cannot make it read or allocate more than the frame's size.
 */
export class JuteReader {
  readonly #memory: ArrayBufferLike;
  readonly #bytes: Buffer;
  readonly #view: DataView;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    const { buffer, byteOffset, byteLength } = bytes;
    this.#memory = buffer;
    this.#bytes = Buffer.from(buffer, byteOffset, byteLength);
    this.#view = new DataView(buffer, byteOffset, byteLength);
  }

  get remaining(): number {
    return this.#bytes.length - this.#offset;
  }

  /** Like Java, reads any non-zero byte as true. */
  bool(): boolean {
    return this.#view.getUint8(this.#take(1)) !== 0;
  }

  int(): number {
    return this.#view.getInt32(this.#take(4));
  }

  long(): bigint {
    return this.#view.getBigInt64(this.#take(8));
  }

  /** Returns a copy, so that a small value does not keep the frame in memory. */
  buffer(): Uint8Array | null {
    const view = this.bufferView();
    return view === null ? null : new Uint8Array(view);
  }

  /** Returns a view of the frame, for a caller that copies what it keeps. */
  bufferView(): Uint8Array | null {
    const length = this.int();
    if (length === -1) return null;
    if (length < 0) throw malformed(`invalid buffer length ${length}`);
    const start = this.#take(length);
    return new Uint8Array(this.#memory, this.#bytes.byteOffset + start, length);
  }

  /** Skips bytes that the caller reads itself, and returns their place. */
  place(length: number): { readonly page: DataView; readonly offset: number } {
    return { page: this.#view, offset: this.#take(length) };
  }

  /** Skips these bytes if they come next. Returns false if they do not. */
  skipIf(expected: Uint8Array): boolean {
    const bytes = this.#bytes;
    const start = this.#offset;
    for (let at = 0; at < expected.length; at += 1) if (bytes[start + at] !== expected[at]) return false;
    this.#offset += expected.length;
    return true;
  }

  ustring(): string | null {
    const length = this.int();
    if (length === -1) return null;
    if (length < 0) throw malformed(`invalid string length ${length}`);
    const start = this.#take(length);
    const end = start + length;
    // Most texts are short paths in ASCII. The decoder takes several times as long for them.
    if (this.#isAscii(start, end)) return this.#bytes.toString("latin1", start, end);
    return textDecoder.decode(this.#bytes.subarray(start, end));
  }

  #isAscii(start: number, end: number): boolean {
    if (end - start > shortBytes) return false;
    let bits = 0;
    for (let at = start; at < end; at += 1) bits |= this.#bytes[at] ?? 0;
    return bits < 0x80;
  }

  /** Reads a string that must not be null, such as a path. */
  text(): string {
    const value = this.ustring();
    if (value === null) throw malformed("a required string is null");
    return value;
  }

  /**
   * Reads the number of elements of a vector; 0 if it is null. `elementBytesMin` bounds it by the rest of the frame, so
   * that a wrong count cannot allocate much memory.
   */
  count(elementBytesMin: number): number {
    const count = this.int();
    if (count === -1) return 0;
    if (count < 0 || count * elementBytesMin > this.remaining) throw malformed(`invalid vector length ${count}`);
    return count;
  }

  #take(length: number): number {
    const start = this.#offset;
    if (length > this.#bytes.length - start) {
      throw malformed(`truncated record: expected ${length} bytes, got ${this.#bytes.length - start}`);
    }
    this.#offset = start + length;
    return start;
  }
}
