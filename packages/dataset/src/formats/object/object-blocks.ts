import { crc32 } from "node:zlib";
import { decodeRows, encodeRows, packClasses } from "@tutti/runtime/internal";
import { DatasetError } from "../../base/dataset-error.ts";

/**
 * The format of `saveAsObjectFile` is a sequence of blocks. Each has the length and the CRC-32 of its bytes (u32,
 * little endian), then its rows in the runtime's codec. An empty partition is an empty file.
 */
export const blockHeaderBytes = 8;
/** Maximum size of a block. A file with a longer one is damaged. */
export const blockBytesMax: number = 1024 * 1024 * 1024;

export interface BlockHeader {
  readonly bytes: number;
  readonly crc: number;
}

export function encodeBlock(rows: readonly unknown[]): Uint8Array {
  const [className] = packClasses(rows).classes?.values() ?? [];
  if (className !== undefined) {
    const what = `an object file cannot hold an instance of ${className}, because the file may outlive its class`;
    throw new DatasetError("cannot-travel", `${what}; map the rows to plain values before you save them`);
  }
  const body = encodeRows(rows);
  const block = Buffer.allocUnsafe(blockHeaderBytes + body.length);
  block.writeUInt32LE(body.length, 0);
  block.writeUInt32LE(crc32(body), 4);
  block.set(body, blockHeaderBytes);
  return block;
}

export function decodeHeader(bytes: Buffer): BlockHeader {
  return { bytes: bytes.readUInt32LE(0), crc: bytes.readUInt32LE(4) };
}

/** Decodes the rows of a block. undefined: the block is damaged. */
export function decodeBlock(header: BlockHeader, body: Uint8Array): readonly unknown[] | undefined {
  return body.length === header.bytes && crc32(body) === header.crc ? decodeRows(body) : undefined;
}
