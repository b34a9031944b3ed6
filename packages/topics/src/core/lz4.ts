import { tooLarge } from "./too-large.ts";
import { TopicsError } from "../topics-error.ts";
import { concatBytes } from "./bytes.ts";
import { blocksOf, findMatches } from "./find-matches.ts";

const frameMagic = 0x184d_2204;
const contentSizeBit = 0x08;
const contentChecksumBit = 0x04;
const blockChecksumBit = 0x10;
const dictionaryBit = 0x01;
/** Set in the size of a block that is stored as it is. */
const storedBit = 0x8000_0000;

function damaged(): TopicsError {
  return new TopicsError("corrupt-batch", "corrupt lz4 data");
}

/** Output that grows while its size is unknown. Copies refer to earlier bytes, also of earlier blocks. */
class Output {
  bytes: Uint8Array = new Uint8Array(65_536);
  end = 0;
  readonly #bytesMax: number;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  reserve(count: number): void {
    const needed = this.end + count;
    if (needed > this.#bytesMax) throw tooLarge(this.#bytesMax);
    if (needed <= this.bytes.length) return;
    const grown = new Uint8Array(Math.max(needed, 2 * this.bytes.length));
    grown.set(this.bytes.subarray(0, this.end));
    this.bytes = grown;
  }

  append(part: Uint8Array): void {
    this.reserve(part.length);
    this.bytes.set(part, this.end);
    this.end += part.length;
  }

  copy(distance: number, length: number): void {
    if (distance === 0 || distance > this.end) throw damaged();
    this.reserve(length);
    const { bytes } = this;
    for (const stop = this.end + length; this.end < stop; this.end += 1) {
      bytes[this.end] = bytes[this.end - distance] as number;
    }
  }
}

/** Decompresses an LZ4 frame. Does not check its own checksums, because the checksum of the batch covers them. */
export function decompressLz4(bytes: Uint8Array, bytesMax: number): Uint8Array {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (bytes.length < 7 || view.getUint32(0, true) !== frameMagic) throw damaged();
  const flags = bytes[4] as number;
  let at = 7 + ((flags & contentSizeBit) === 0 ? 0 : 8) + ((flags & dictionaryBit) === 0 ? 0 : 4);
  const output = new Output(bytesMax);
  for (;;) {
    if (at + 4 > bytes.length) throw damaged();
    const field = view.getUint32(at, true);
    at += 4;
    if (field === 0) break;
    const isStored = field >= storedBit;
    const size = isStored ? field - storedBit : field;
    if (at + size > bytes.length) throw damaged();
    const block = bytes.subarray(at, at + size);
    if (isStored) output.append(block);
    else decompressBlock(block, output);
    at += size + ((flags & blockChecksumBit) === 0 ? 0 : 4);
  }
  if ((flags & contentChecksumBit) !== 0 && at + 4 > bytes.length) throw damaged();
  return output.bytes.subarray(0, output.end);
}

/** Reads sequences: literals, then a copy of earlier bytes. The last one has only literals. */
function decompressBlock(block: Uint8Array, output: Output): void {
  let at = 0;
  /** A length over 14 continues in further bytes. */
  const lengthFrom = (nibble: number): number => {
    let length = nibble;
    if (nibble < 15) return length;
    for (let byte = 255; byte === 255; at += 1) {
      byte = block[at] ?? 0;
      length += byte;
    }
    return length;
  };
  while (at < block.length) {
    const token = block[at] as number;
    at += 1;
    const literals = lengthFrom(token >> 4);
    if (at + literals > block.length) throw damaged();
    output.append(block.subarray(at, at + literals));
    at += literals;
    if (at >= block.length) return;
    const distance = (block[at] as number) | ((block[at + 1] ?? 0) << 8);
    at += 2;
    output.copy(distance, lengthFrom(token & 15) + 4);
  }
}

/** The magic number, the flags for independent blocks of 64 KiB, and the checksum of those flags. */
const frameHeader = Uint8Array.of(0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82);

/** Compresses bytes as an LZ4 frame. */
export function compressLz4(bytes: Uint8Array): Uint8Array {
  const blocks = blocksOf(bytes).flatMap((block) => {
    const compressed = compressBlock(block);
    const isStored = compressed.length >= block.length;
    const size = new Uint8Array(4);
    new DataView(size.buffer).setUint32(0, isStored ? block.length + storedBit : compressed.length, true);
    return [size, isStored ? block : compressed];
  });
  return concatBytes([frameHeader, ...blocks, new Uint8Array(4)]);
}

function compressBlock(block: Uint8Array): Uint8Array {
  const output = new Uint8Array(16 + block.length + (block.length >> 7));
  let end = 0;
  const put = (byte: number): void => void (output[end++] = byte);
  const putRest = (length: number): void => {
    for (let rest = length - 15; rest >= 0; rest -= 255) put(Math.min(rest, 255));
  };
  const putLiterals = (literals: Uint8Array, copyLength: number): void => {
    put((Math.min(literals.length, 15) << 4) | Math.min(copyLength, 15));
    putRest(literals.length);
    output.set(literals, end);
    end += literals.length;
  };
  let at = 0;
  for (const { start, distance, length } of findMatches(block)) {
    putLiterals(block.subarray(at, start), length - 4);
    put(distance);
    put(distance >> 8);
    putRest(length - 4);
    at = start + length;
  }
  putLiterals(block.subarray(at), 0);
  return output.subarray(0, end);
}
