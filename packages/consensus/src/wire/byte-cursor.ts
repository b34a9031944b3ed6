import { ConsensusError } from "../consensus-error.ts";
import { pooledCopy } from "./pooled-copy.ts";

const slabBytes = 64 * 1024;

/** A buffer that several messages share, so that a small message needs no buffer of its own. */
interface Slab {
  readonly buffer: ArrayBuffer;
  readonly bytes: Uint8Array;
  readonly view: DataView;
  offset: number;
}

function createSlab(length: number): Slab {
  const bytes = new Uint8Array(length);
  return { buffer: bytes.buffer, bytes, view: new DataView(bytes.buffer), offset: 0 };
}

let shared: Slab = createSlab(slabBytes);

/** Returns a buffer with at least `length` free bytes. The next message uses the bytes that are left. */
function slabFor(length: number): Slab {
  if (length > slabBytes / 4) return createSlab(length);
  if (shared.offset + length > slabBytes) shared = createSlab(slabBytes);
  return shared;
}

/**
 * Writes one message of at most `lengthMax` bytes. Only one writer may be active. Integers are little-endian, and
 * counts below 2^53 are written as doubles.
 */
export class ByteWriter {
  readonly #slab: Slab;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #start: number;
  #offset: number;

  constructor(lengthMax: number) {
    const slab = slabFor(lengthMax);
    this.#slab = slab;
    this.#bytes = slab.bytes;
    this.#view = slab.view;
    this.#start = slab.offset;
    this.#offset = slab.offset;
  }

  byte(value: number): void {
    this.#view.setUint8(this.#offset, value);
    this.#offset += 1;
  }

  flag(value: boolean): void {
    this.byte(value ? 1 : 0);
  }

  count(value: number): void {
    this.#view.setFloat64(this.#offset, value, true);
    this.#offset += 8;
  }

  long(value: bigint): void {
    this.#view.setBigUint64(this.#offset, value, true);
    this.#offset += 8;
  }

  /** Writes all remaining bytes of a message. Only allowed as its last field. */
  rest(bytes: Uint8Array): void {
    this.#bytes.set(bytes, this.#offset);
    this.#offset += bytes.length;
  }

  finish(): Uint8Array {
    this.#slab.offset = this.#offset;
    return new Uint8Array(this.#slab.buffer, this.#start, this.#offset - this.#start);
  }
}

/** Reads one message. Throws `malformed-message` if it is too short or too long. */
export class ByteReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  /** Number of unread bytes. */
  get left(): number {
    return this.#bytes.length - this.#offset;
  }

  byte(): number {
    return this.#view.getUint8(this.#take(1));
  }

  flag(): boolean {
    return this.byte() === 1;
  }

  count(): number {
    const value = this.#view.getFloat64(this.#take(8), true);
    if (!Number.isSafeInteger(value)) throw malformed(`invalid count ${value}`);
    return value;
  }

  long(): bigint {
    return this.#view.getBigUint64(this.#take(8), true);
  }

  /** Returns the remaining bytes as a copy, so that a stored entry does not keep the whole network buffer in memory. */
  rest(): Uint8Array {
    const bytes = this.#bytes.slice(this.#offset);
    this.#offset = this.#bytes.length;
    return bytes;
  }

  /** Like `rest`, for the payload of an entry. */
  pooledRest(): Uint8Array {
    return pooledCopy(this.#bytes.subarray(this.#take(this.left)));
  }

  end(): void {
    const left = this.#bytes.length - this.#offset;
    if (left > 0) throw malformed(`${left} trailing bytes after the message`);
  }

  #take(length: number): number {
    const start = this.#offset;
    if (start + length > this.#bytes.length) throw malformed("truncated message");
    this.#offset = start + length;
    return start;
  }
}

export function malformed(what: string): ConsensusError {
  return new ConsensusError("malformed-message", what);
}
