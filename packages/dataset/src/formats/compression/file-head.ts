import { openReader, type OpenFile } from "../../files/read-file.ts";
import { compressionOf, contentOf, firstFrameOf } from "./decompressed.ts";

/** The first bytes of a file, decompressed. */
export interface FileHead {
  readonly bytes: Buffer;
  /** True if the file has no more bytes. */
  readonly reachesEnd: boolean;
}

/** Reads the first bytes of a file. The rest may be missing or damaged. */
export async function readHead(path: string, bytesMax: number, open?: OpenFile): Promise<FileHead> {
  if (compressionOf(path) === "zst") {
    const head = await firstBytes(firstFrameOf(path, open), bytesMax).catch(() => undefined);
    if (head?.reachesEnd === false) return head;
  }
  return await firstBytes(contentOf(path, open), bytesMax);
}

/** The flags for text, for a checksum of the header, and for a comment (RFC 1952, 2.3.1). */
const rareGzipFlags = 0x01 | 0x02 | 0x10;

/** True for a gzip file with a valid header that the engine rejects. */
export async function hasRareGzipHeader(path: string, open: OpenFile = openReader): Promise<boolean> {
  if (compressionOf(path) !== "gz") return false;
  const file = await open(path);
  try {
    const [flags = 0] = await file.read(3, 1);
    return (flags & rareGzipFlags) !== 0;
  } finally {
    await file.close();
  }
}

export async function firstBytes(content: AsyncIterable<Buffer>, bytesMax: number): Promise<FileHead> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of content) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > bytesMax) return { bytes: Buffer.concat(chunks).subarray(0, bytesMax), reachesEnd: false };
  }
  return { bytes: Buffer.concat(chunks), reachesEnd: true };
}
