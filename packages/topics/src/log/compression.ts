import { gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { tooLarge } from "../core/too-large.ts";
import { compressLz4, decompressLz4 } from "../core/lz4.ts";
import { compressSnappy, decompressSnappy } from "../core/snappy.ts";
import { TopicsError } from "../topics-error.ts";

/** Kafka's numbers for compressions. */
export const compressions = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 } as const;

/** Limit of decompressed records, so that a small request cannot fill the memory. */
const bytesMax = 268_435_456;

/** Decompresses the records of a batch. */
export function decompress(bytes: Uint8Array, compression: number): Uint8Array {
  try {
    switch (compression) {
      case compressions.none:
        return bytes;
      case compressions.gzip:
        return gunzipSync(bytes, { maxOutputLength: bytesMax });
      case compressions.snappy:
        return decompressSnappy(bytes, bytesMax);
      case compressions.lz4:
        return decompressLz4(bytes, bytesMax);
      case compressions.zstd:
        return zstdDecompressSync(bytes, { maxOutputLength: bytesMax });
      default:
        throw new TopicsError("unsupported-compression", `unsupported compression type ${compression}`);
    }
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE") throw tooLarge(bytesMax);
    throw TopicsError.from(thrown, "corrupt-batch");
  }
}

/** Compresses the records of a batch. */
export function compress(bytes: Uint8Array, compression: number): Uint8Array {
  if (compression === compressions.gzip) return gzipSync(bytes);
  if (compression === compressions.snappy) return compressSnappy(bytes);
  if (compression === compressions.lz4) return compressLz4(bytes);
  return compression === compressions.zstd ? zstdCompressSync(bytes) : bytes;
}
