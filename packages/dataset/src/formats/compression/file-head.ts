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

/** The engine takes this many zero bytes at the end for a further header. The empty last member of bgzip has nine. */
const gzipHeaderBytes = 10;

/**
 * True for a valid gzip file that the engine rejects, because of its header or its padding. `bytes` is its size.
 * undefined: its end would cost a request, so only the header counts.
 */
export async function isRareGzip(
  path: string,
  { bytes, open = openReader }: { readonly bytes: number | undefined; readonly open: OpenFile | undefined },
): Promise<boolean> {
  if (compressionOf(path) !== "gz") return false;
  const file = await open(path);
  try {
    const [flags = 0] = await file.read(3, 1);
    if ((flags & rareGzipFlags) !== 0) return true;
    if (bytes === undefined || bytes < gzipHeaderBytes) return false;
    return (await file.read(bytes - gzipHeaderBytes, gzipHeaderBytes)).every((byte) => byte === 0);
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
