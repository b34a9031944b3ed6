import type { LoggedConfiguration } from "../core/configuration.ts";
import type { Snapshot } from "../core/entry.ts";
import type { Zxid } from "../core/zxid.ts";
import { configurationBytes, decodeConfiguration, encodeConfiguration } from "./configuration-codec.ts";
import { crc32 } from "./crc32.ts";

const snapshotMagic = 0x5354_5554; // "TUTS"
const headBytes = 4 + 4 + 8 + 8;
const chunkHeadBytes = 4;
const endBytes = 4 + 4;
/** Marks the end, in the place of the length of another chunk. */
export const endMark = 0xffff_ffff;
/**
 * Versions of the format:
 * - 1: the head also has the number of chunks, and there is no end mark. Only read.
 * - 2: written chunk by chunk, so the number of chunks is unknown at the start.
 * - 3: like 2, with the members after the head. Written only if the members have changed.
 */
const plainVersion = 2;
const configuredVersion = 3;

/** Position and members of a snapshot, known before its chunks. */
export type SnapshotHead = Pick<Snapshot, "position" | "configuration">;

/**
 * Encodes the start of a snapshot file: a head, chunks with their lengths, an end mark, and a checksum of everything
 * before the mark.
 */
export function encodeSnapshotHead(node: number, { position, configuration }: SnapshotHead): Uint8Array {
  const changeBytes = configuration === undefined ? 0 : 8 + configurationBytes(configuration);
  const bytes = new Uint8Array(headBytes + changeBytes);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, snapshotMagic, true);
  view.setUint32(4, configuration === undefined ? plainVersion : configuredVersion, true);
  view.setBigUint64(8, BigInt(node), true);
  view.setBigUint64(16, position, true);
  if (configuration === undefined) return bytes;
  view.setBigUint64(headBytes, configuration.position, true);
  encodeConfiguration(view, headBytes + 8, configuration);
  return bytes;
}

function decodeLogged(view: DataView): LoggedConfiguration | undefined {
  const configuration = decodeConfiguration(view, headBytes + 8);
  return configuration === undefined ? undefined : { ...configuration, position: view.getBigUint64(headBytes, true) };
}

export function encodeChunk(chunk: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(chunkHeadBytes + chunk.length);
  new DataView(bytes.buffer).setUint32(0, chunk.length, true);
  bytes.set(chunk, chunkHeadBytes);
  return bytes;
}

/** Encodes the end of a snapshot. `crc` is the checksum of everything before it. */
export function encodeSnapshotEnd(crc: number): Uint8Array {
  const bytes = new Uint8Array(endBytes);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, endMark, true);
  view.setUint32(4, crc, true);
  return bytes;
}

/**
 * Decodes the head of a snapshot file from its first bytes, and returns its length, too. undefined if it is invalid or
 * of version 1.
 */
export function decodeSnapshotHead(bytes: Uint8Array): { head: SnapshotHead; headBytes: number } | undefined {
  if (bytes.length < headBytes + endBytes) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (view.getUint32(0, true) !== snapshotMagic) return undefined;
  const version = view.getUint32(4, true);
  const position = view.getBigUint64(16, true);
  if (version === plainVersion) return { head: { position }, headBytes };
  const configuration = version === configuredVersion ? decodeLogged(view) : undefined;
  if (configuration === undefined) return undefined;
  return { head: { position, configuration }, headBytes: headBytes + 8 + configurationBytes(configuration) };
}

/** Decodes a snapshot file; undefined if it is invalid. */
export function decodeSnapshot(bytes: Uint8Array): Snapshot | undefined {
  if (bytes.length < headBytes + chunkHeadBytes) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (view.getUint32(0, true) !== snapshotMagic) return undefined;
  const version = view.getUint32(4, true);
  const end = bytes.length - (version === 1 ? 4 : endBytes);
  if (version < 1 || version > configuredVersion) return undefined;
  if (version > 1 && view.getUint32(end, true) !== endMark) return undefined;
  if (view.getUint32(bytes.length - 4, true) !== crc32(bytes.subarray(0, end))) return undefined;
  const configuration = version === configuredVersion ? decodeLogged(view) : undefined;
  if (version === configuredVersion && configuration === undefined) return undefined;
  const changeBytes = configuration === undefined ? 0 : 8 + configurationBytes(configuration);
  const chunks: Uint8Array[] = [];
  for (let offset = headBytes + (version === 1 ? 4 : changeBytes); offset < end;) {
    const length = view.getUint32(offset, true);
    offset += chunkHeadBytes;
    chunks.push(bytes.slice(offset, offset + length));
    offset += length;
  }
  return { position: view.getBigUint64(16, true), chunks, ...(configuration === undefined ? {} : { configuration }) };
}

/** Returns the member that has written a snapshot file; undefined if the file is invalid. */
export function decodeSnapshotOwner(bytes: Uint8Array): number | undefined {
  return decodeSnapshot(bytes) && Number(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(8, true));
}

/** Returns a file name. Names sort by position. */
export function snapshotName(position: Zxid): string {
  return `snapshot-${position.toString(16).padStart(16, "0")}`;
}

/** Returns the position in a snapshot's file name; undefined for other files. */
export function parseSnapshotName(name: string): Zxid | undefined {
  const match = /^snapshot-([0-9a-f]{16})$/.exec(name);
  return match?.[1] === undefined ? undefined : BigInt(`0x${match[1]}`);
}
