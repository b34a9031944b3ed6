import type { OpenFile } from "../../files/read-file.ts";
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
