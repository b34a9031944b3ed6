const frameLengthBytes = 4;
const slabBytes = 64 * 1024;
/** A slab with less free space than this is not reused. */
const freeBytesMin = 4 * 1024;
/** For longer texts, the encoder is faster than a loop. */
const shortLength = 48;
const textEncoder = new TextEncoder();

/**
 * A large buffer that writers use one after the other. Thousands of small buffers per second, of which the log keeps
 * many for a while, would slow down the garbage collector.
 */
interface Slab {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** Bytes before this offset are in use. */
  offset: number;
}

function createSlab(length: number): Slab {
  const bytes = new Uint8Array(length);
  return { bytes, view: new DataView(bytes.buffer), offset: 0 };
}

const finished = createSlab(4);

/** The slab for the next writer; undefined while a writer uses it. */
let idle: Slab | undefined;

/**
 * Writes jute primitives (big-endian, without tags or padding) to a growing buffer. In strings, unpaired surrogates
 * become U+FFFD. Characters beyond the basic plane take four bytes, which all ZooKeeper implementations can read.
 */
export class JuteWriter {
  #slab: Slab;
  #bytes: Uint8Array;
  #view: DataView;
  /** Start of this writer's data. There is space for a frame length before it. */
  #start: number;
  #end: number;

  constructor() {
    const slab = idle ?? createSlab(slabBytes);
    idle = undefined;
    this.#slab = slab;
    this.#bytes = slab.bytes;
    this.#view = slab.view;
    this.#start = slab.offset + frameLengthBytes;
    this.#end = this.#start;
  }

  /** Number of bytes written. */
  get length(): number {
    return this.#end - this.#start;
  }

  bool(value: boolean): void {
    this.#reserve(1);
    this.#view.setUint8(this.#end, value ? 1 : 0);
    this.#end += 1;
  }

  int(value: number): void {
    this.#reserve(4);
    this.#view.setInt32(this.#end, value);
    this.#end += 4;
  }

  long(value: bigint): void {
    this.#reserve(8);
    this.#view.setBigInt64(this.#end, value);
    this.#end += 8;
  }

  /** null is written as length -1, so it differs from an empty buffer. */
  buffer(value: Uint8Array | null): void {
    if (value === null) {
      this.int(-1);
      return;
    }
    this.int(value.length);
    this.raw(value);
  }

  /** Adds bytes that the caller fills at once, and returns their place. */
  place(length: number): { readonly page: DataView; readonly offset: number } {
    this.#reserve(length);
    this.#end += length;
    return { page: this.#view, offset: this.#end - length };
  }

  /** Writes bytes that are encoded already. */
  raw(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#bytes.set(value, this.#end);
    this.#end += value.length;
  }

  ustring(value: string | null): void {
    if (value === null) {
      this.int(-1);
      return;
    }
    this.#reserve(4 + value.length * 3);
    const start = this.#end + 4;
    const written = this.#writeAscii(value, start)
      ? value.length
      : textEncoder.encodeInto(value, this.#bytes.subarray(start)).written;
    this.#view.setInt32(this.#end, written);
    this.#end = start + written;
  }

  /** Writes a short text in ASCII, as most paths are. Returns false for other texts. */
  #writeAscii(value: string, start: number): boolean {
    if (value.length > shortLength) return false;
    const bytes = this.#bytes;
    for (let at = 0; at < value.length; at += 1) {
      const unit = value.charCodeAt(at);
      if (unit >= 0x80) return false;
      bytes[start + at] = unit;
    }
    return true;
  }

  /** Returns the written bytes. They share a buffer with other data. Do not use the writer afterwards. */
  finish(): Uint8Array {
    return this.#take(this.#start);
  }

  /** Returns the written bytes as a frame, after their length. Do not use the writer afterwards. */
  finishFrame(): Uint8Array {
    this.#view.setInt32(this.#start - frameLengthBytes, this.length);
    return this.#take(this.#start - frameLengthBytes);
  }

  #take(from: number): Uint8Array {
    const taken = new Uint8Array(this.#bytes.buffer, from, this.#end - from);
    const slab = this.#slab;
    slab.offset = this.#end;
    if (slab.bytes.length - slab.offset >= freeBytesMin) idle = slab;
    this.#slab = finished;
    this.#bytes = finished.bytes;
    this.#view = finished.view;
    this.#start = frameLengthBytes;
    this.#end = frameLengthBytes;
    return taken;
  }

  /** Makes space for more bytes at once, so that the buffer need not grow in steps. */
  expect(more: number): void {
    this.#reserve(more, 1);
  }

  #reserve(more: number, growth: number = 2): void {
    const needed = this.#end + more;
    if (needed <= this.#bytes.length) return;
    // Continue in a larger slab. The shared one stays as it was.
    const length = this.length;
    const grown = createSlab(Math.max(slabBytes, (frameLengthBytes + length + more) * growth));
    grown.bytes.set(this.#bytes.subarray(this.#start, this.#end), frameLengthBytes);
    if (this.#slab.bytes.length - this.#slab.offset >= freeBytesMin) idle = this.#slab;
    this.#slab = grown;
    this.#bytes = grown.bytes;
    this.#view = grown.view;
    this.#start = frameLengthBytes;
    this.#end = frameLengthBytes + length;
  }
}
