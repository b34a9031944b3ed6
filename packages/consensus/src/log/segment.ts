import type { Epochs } from "../core/effects.ts";
import type { Zxid } from "../core/zxid.ts";
import { crc32 } from "./crc32.ts";
import { decodeRecords, type LogRecord } from "./record-codec.ts";

/**
 * Header of a segment. A segment consists of a header and batches, each aligned to 8 bytes.
 *
 * A batch is what one sync made durable. Only one sync runs at a time, so a batch that is followed by another one was
 * durable.
 *
 * Each batch has a checksum, which starts from the checksum of the segment header and covers the checksum of the
 * previous batch. So bytes from another segment, another position or an earlier run never pass the check.
 */
export interface SegmentHeader {
  readonly node: number;
  readonly number: number;
  /** The previous segment and the number of its valid bytes; 0 if the history starts here. */
  readonly previous: number;
  readonly previousBytes: number;
  /** End of the log when the segment was created. */
  readonly base: Zxid;
  readonly epochs: Epochs;
}

export const segmentHeaderBytes = 64;
export const batchHeaderBytes = 24;
const headerMagic = 0x4c54_5554; // "TUTL"
const batchMagic = 0x4254_5554; // "TUTB"
const formatVersion = 1;

export function encodeSegmentHeader(header: SegmentHeader): Uint8Array {
  const bytes = new Uint8Array(segmentHeaderBytes);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, headerMagic, true);
  view.setUint32(4, formatVersion, true);
  view.setBigUint64(8, BigInt(header.node), true);
  view.setUint32(16, header.number, true);
  view.setUint32(20, header.previous, true);
  view.setUint32(24, header.previousBytes, true);
  view.setBigUint64(28, header.base, true);
  view.setUint32(36, header.epochs.accepted, true);
  view.setUint32(40, header.epochs.current, true);
  view.setUint32(44, header.epochs.voting ? 1 : 0, true);
  view.setUint32(60, crc32(bytes.subarray(0, 60)), true);
  return bytes;
}

/** Decodes a header; undefined if its checksum or version is wrong. */
export function decodeSegmentHeader(bytes: Uint8Array): SegmentHeader | undefined {
  if (bytes.length < segmentHeaderBytes) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (view.getUint32(0, true) !== headerMagic || view.getUint32(4, true) !== formatVersion) return undefined;
  if (view.getUint32(60, true) !== crc32(bytes.subarray(0, 60))) return undefined;
  return {
    node: Number(view.getBigUint64(8, true)),
    number: view.getUint32(16, true),
    previous: view.getUint32(20, true),
    previousBytes: view.getUint32(24, true),
    base: view.getBigUint64(28, true),
    epochs: {
      accepted: view.getUint32(36, true),
      current: view.getUint32(40, true),
      voting: view.getUint32(44, true) === 1,
    },
  };
}

/** Returns the start value of all checksums in a segment: the checksum of its header. */
export function segmentSalt(header: Uint8Array): number {
  return new DataView(header.buffer, header.byteOffset).getUint32(60, true);
}

interface Batch {
  readonly sequence: number;
  readonly previousCrc: number;
  readonly crc: number;
  readonly payload: Uint8Array;
}

export interface EncodedBatch {
  readonly bytes: Uint8Array;
  readonly crc: number;
}

export interface BatchLink {
  readonly salt: number;
  readonly sequence: number;
  readonly previousCrc: number;
}

/** Rounds up to the alignment of batches. */
export function alignedBytes(length: number): number {
  return (length + 7) & ~7;
}

export function encodeBatch(payload: Uint8Array, link: BatchLink): EncodedBatch {
  const bytes = new Uint8Array(alignedBytes(batchHeaderBytes + payload.length));
  const view = new DataView(bytes.buffer);
  view.setUint32(0, batchMagic, true);
  view.setUint32(8, payload.length, true);
  view.setUint32(12, link.sequence, true);
  view.setUint32(16, link.previousCrc, true);
  bytes.set(payload, batchHeaderBytes);
  const crc = crc32(bytes.subarray(8, batchHeaderBytes + payload.length), link.salt);
  view.setUint32(4, crc, true);
  return { bytes, crc };
}

/** Decodes the batch at `offset`; undefined if there is none with a correct checksum. */
function decodeBatch(bytes: Uint8Array, offset: number, salt: number): Batch | undefined {
  if (offset + batchHeaderBytes > bytes.length) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset + offset);
  if (view.getUint32(0, true) !== batchMagic) return undefined;
  const payloadBytes = view.getUint32(8, true);
  const end = offset + batchHeaderBytes + payloadBytes;
  if (end > bytes.length) return undefined;
  const crc = crc32(bytes.subarray(offset + 8, end), salt);
  if (crc !== view.getUint32(4, true)) return undefined;
  return {
    sequence: view.getUint32(12, true),
    previousCrc: view.getUint32(16, true),
    crc,
    payload: bytes.subarray(offset + batchHeaderBytes, end),
  };
}

export interface SegmentContent {
  readonly records: readonly LogRecord[];
  /** Start of the last valid batch. Its end if there is none. */
  readonly lastBytes: number;
  /** End of the last valid batch. */
  readonly endBytes: number;
  /** Bytes of an incomplete batch at the end. They were never acknowledged. */
  readonly tornBytes: number;
  /** True if durable data cannot be read. */
  readonly damaged: boolean;
  /** The link of a further batch. undefined: other bytes than a seal follow the last one, or another segment does. */
  readonly next?: BatchLink | undefined;
}

/**
 * Reads the batches of a segment.
 *
 * If the header of the next segment gives the length, `knownBytes`, everything up to there must be valid. Otherwise the
 * first invalid batch is an incomplete last write, unless a valid batch follows it. That one was written only after the
 * invalid one was durable, so the data is damaged.
 */
export function readSegment(bytes: Uint8Array, knownBytes: number | undefined): SegmentContent {
  const salt = segmentSalt(bytes);
  const records: LogRecord[] = [];
  const limit = knownBytes ?? bytes.length;
  let offset = segmentHeaderBytes;
  let lastBytes = offset;
  let sequence = 0;
  let previousCrc = salt;
  const nextAfter = (strayBytes: number): BatchLink | undefined =>
    strayBytes === 0 ? { salt, sequence: sequence + 1, previousCrc } : undefined;
  while (offset < limit) {
    const batch = decodeBatch(bytes, offset, salt);
    const inChain = batch !== undefined && batch.sequence === sequence + 1 && batch.previousCrc === previousCrc;
    const decoded = inChain ? decodeRecords(batch.payload) : undefined;
    if (batch === undefined || decoded === undefined) break;
    // An empty batch is a seal: it proves that the batches before it were durable. The next batch overwrites it.
    if (decoded.length === 0) {
      const next = nextAfter(countTorn(bytes, offset + batchHeaderBytes));
      return { records, lastBytes, endBytes: offset, tornBytes: 0, damaged: knownBytes !== undefined, next };
    }
    for (const record of decoded) records.push(record);
    sequence = batch.sequence;
    previousCrc = batch.crc;
    lastBytes = offset;
    offset += alignedBytes(batchHeaderBytes + batch.payload.length);
  }
  if (knownBytes !== undefined) {
    return { records, lastBytes, endBytes: offset, tornBytes: 0, damaged: offset !== knownBytes };
  }
  const damaged = hasLaterBatch(bytes, offset, salt);
  const strayBytes = countTorn(bytes, offset);
  return {
    records,
    lastBytes,
    endBytes: offset,
    tornBytes: damaged ? 0 : strayBytes,
    damaged,
    next: nextAfter(strayBytes),
  };
}

function hasLaterBatch(bytes: Uint8Array, start: number, salt: number): boolean {
  for (let offset = start + 8; offset + batchHeaderBytes <= bytes.length; offset += 8) {
    // Check the first byte only. Most of a segment is zeros, with half a million possible positions in 4 MiB.
    if (bytes[offset] === (batchMagic & 0xff) && decodeBatch(bytes, offset, salt) !== undefined) return true;
  }
  return false;
}

/**
 * Counts the bytes of an incomplete batch. Segments are filled with zeros, so any other byte after the last valid batch
 * belongs to one.
 */
function countTorn(bytes: Uint8Array, start: number): number {
  let end = bytes.length;
  while (end > start && bytes[end - 1] === 0) end -= 1;
  return end - start;
}

export function segmentName(number: number): string {
  return `log-${number.toString().padStart(10, "0")}`;
}

export function parseSegmentName(name: string): number | undefined {
  const match = /^log-(\d{10})$/.exec(name);
  return match?.[1] === undefined ? undefined : Number(match[1]);
}
