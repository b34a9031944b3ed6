import { constants, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { CoordError } from "../coord-error.ts";

/** First bytes of a zstd frame (RFC 8878). An uncompressed chunk never starts with them. */
const zstdMagic = 0xfd2f_b528;
/** A usual chunk fits into this size, so that it is not joined from pieces. */
const unpackedBytes = 1024 * 1024 + 64 * 1024;
const options = { params: { [constants.ZSTD_c_compressionLevel]: 1 } };

/**
 * Compresses the chunks of a snapshot. They are stored, sent and held in memory in this form. They compress well,
 * because many paths have a common prefix.
 */
export function* packedChunks(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
  for (const chunk of chunks) yield zstdCompressSync(chunk, options);
}

/** Decompresses chunks. Accepts uncompressed ones, too. */
export function* unpackedChunks(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
  for (const chunk of chunks) {
    const isPacked = chunk.length >= 4 && new DataView(chunk.buffer, chunk.byteOffset).getUint32(0, true) === zstdMagic;
    yield isPacked ? unpacked(chunk) : chunk;
  }
}

function unpacked(chunk: Uint8Array): Uint8Array {
  try {
    return zstdDecompressSync(chunk, { chunkSize: unpackedBytes });
  } catch (thrown) {
    throw CoordError.from(thrown, "malformed-record");
  }
}
