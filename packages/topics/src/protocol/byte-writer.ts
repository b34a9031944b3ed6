import { concatBytes, writeInt16, writeInt32, writeInt64 } from "../core/bytes.ts";

const encoder = new TextEncoder();
const asciiOnly = /^[ -~]*$/;
/** Larger data is passed on as it is, because copying costs more than another part. */
const copiedBytesMax = 4096;
/** The first bytes are left for the length of a frame. */
const lengthBytes = 4;

/** Writes the values of an answer in order. */
export class ByteWriter {
  readonly version: number;
  readonly isFlexible: boolean;
  readonly #allocate: (byteCount: number) => Uint8Array;
  #buffer: Uint8Array;
  #end = lengthBytes;
  /** Start of what is in the buffer, but in no part yet. */
  #start = 0;
  readonly #parts: Uint8Array[] = [];
  #partBytes = 0;

  /** `allocate` need not clear the memory. */
  constructor(
    form: { readonly version: number; readonly isFlexible: boolean },
    allocate: (byteCount: number) => Uint8Array = (byteCount) => new Uint8Array(byteCount),
  ) {
    this.#allocate = allocate;
    this.#buffer = allocate(512);
    this.version = form.version;
    this.isFlexible = form.isFlexible;
  }

  #reserve(count: number): number {
    const at = this.#end;
    if (at + count > this.#buffer.length) this.#grow(at + count);
    this.#end = at + count;
    return at;
  }

  #grow(byteCountMin: number): void {
    const grown = this.#allocate(Math.max(byteCountMin, 2 * this.#buffer.length));
    grown.set(this.#buffer);
    this.#buffer = grown;
  }

  int8(value: number): void {
    const at = this.#reserve(1);
    this.#buffer[at] = value;
  }

  int16(value: number): void {
    const at = this.#reserve(2);
    writeInt16(this.#buffer, at, value);
  }

  int32(value: number): void {
    const at = this.#reserve(4);
    writeInt32(this.#buffer, at, value);
  }

  int64(value: number): void {
    const at = this.#reserve(8);
    writeInt64(this.#buffer, at, value);
  }

  uvarint(value: number): void {
    let rest = value;
    for (; rest > 0x7f; rest = Math.floor(rest / 128)) this.int8((rest % 128) | 0x80);
    this.int8(rest);
  }

  /** Length of a list or of bytes; -1: null. */
  length(value: number): void {
    if (this.isFlexible) this.uvarint(value + 1);
    else this.int32(value);
  }

  text(value: string | null): void {
    // Names are ASCII. The encoder would allocate memory outside the heap for each.
    const encoded = value === null || asciiOnly.test(value) ? value : encoder.encode(value);
    if (this.isFlexible) this.uvarint((encoded?.length ?? -1) + 1);
    else this.int16(encoded?.length ?? -1);
    if (typeof encoded === "string") {
      for (let index = 0; index < encoded.length; index += 1) this.int8(encoded.charCodeAt(index));
    } else if (encoded !== null) this.#copy(encoded);
  }

  data(value: Uint8Array | null): void {
    this.length(value?.length ?? -1);
    if (value === null) return;
    if (value.length <= copiedBytesMax) this.#copy(value);
    else {
      this.#cut();
      this.#parts.push(value);
      this.#partBytes += value.length;
    }
  }

  /** Writes a UUID that is given in base64url. */
  uuid(value: string): void {
    this.#copy(Buffer.from(value, "base64url"));
  }

  #copy(bytes: Uint8Array): void {
    const at = this.#reserve(bytes.length);
    this.#buffer.set(bytes, at);
  }

  /** Ends the part that is in the buffer. */
  #cut(): void {
    if (this.#end === this.#start) return;
    this.#parts.push(this.#buffer.subarray(this.#start, this.#end));
    this.#partBytes += this.#end - this.#start;
    this.#start = this.#end;
  }

  tags(): void {
    if (this.isFlexible) this.int8(0);
  }

  /** Returns everything written so far as a frame: its length comes first. */
  frame(): readonly Uint8Array[] {
    this.#cut();
    writeInt32(this.#parts[0] as Uint8Array, 0, this.#partBytes - lengthBytes);
    return this.#parts;
  }

  /** Returns everything written so far as one array. */
  join(): Uint8Array {
    return concatBytes(this.frame()).subarray(lengthBytes);
  }
}
