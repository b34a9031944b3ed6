import { readInt16, readInt32, readInt64 } from "../core/bytes.ts";
import { TopicsError } from "../topics-error.ts";
import { decodeName } from "./decode-name.ts";

/** Reads the values of a request in order. Throws `malformed-request` if it ends too early. */
export class ByteReader {
  readonly bytes: Uint8Array;
  readonly version: number;
  /** True for versions with short lengths and tagged fields. */
  readonly isFlexible: boolean;
  #at: number;

  constructor(
    bytes: Uint8Array,
    form: { readonly version: number; readonly isFlexible: boolean; readonly at?: number },
  ) {
    this.bytes = bytes;
    this.version = form.version;
    this.isFlexible = form.isFlexible;
    this.#at = form.at ?? 0;
  }

  #take(count: number): number {
    const start = this.#at;
    if (count < 0 || start + count > this.bytes.length) {
      throw new TopicsError(
        "malformed-request",
        `truncated request: it ends at byte ${this.bytes.length}, inside a value`,
      );
    }
    this.#at = start + count;
    return start;
  }

  get rest(): number {
    return this.bytes.length - this.#at;
  }

  int8(): number {
    return ((this.bytes[this.#take(1)] as number) << 24) >> 24;
  }

  int16(): number {
    return readInt16(this.bytes, this.#take(2));
  }

  int32(): number {
    return readInt32(this.bytes, this.#take(4));
  }

  int64(): number {
    return readInt64(this.bytes, this.#take(8));
  }

  uvarint(): number {
    let value = 0;
    for (let factor = 1; factor < 2 ** 35; factor *= 128) {
      const byte = this.bytes[this.#take(1)] as number;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    throw new TopicsError("malformed-request", "varint is too long");
  }

  /** Length of a list or of bytes; -1: null. */
  length(): number {
    return this.isFlexible ? this.uvarint() - 1 : this.int32();
  }

  text(): string | null {
    const length = this.isFlexible ? this.uvarint() - 1 : this.int16();
    if (length < 0) return null;
    const start = this.#take(length);
    return decodeName(this.bytes, start, start + length);
  }

  /** Returns a view of the request, not a copy. */
  data(): Uint8Array | null {
    const length = this.length();
    if (length < 0) return null;
    const start = this.#take(length);
    return this.bytes.subarray(start, start + length);
  }

  /** Returns a UUID in base64url. */
  uuid(): string {
    const start = this.#take(16);
    return Buffer.from(this.bytes.subarray(start, start + 16)).toString("base64url");
  }

  /** Skips tagged fields, which only newer clients send. */
  tags(): void {
    if (!this.isFlexible) return;
    for (let count = this.uvarint(); count > 0; count -= 1) {
      this.uvarint();
      this.#take(this.uvarint());
    }
  }
}
