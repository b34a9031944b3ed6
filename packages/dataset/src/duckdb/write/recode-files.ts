import path from "node:path";
import { pipeline } from "node:stream/promises";
import { PassThrough } from "node:stream";
import { createGzip, createZstdCompress } from "node:zlib";
import { localFiles } from "../../files/local-files.ts";
import { chunksOfWhole } from "../../files/read-file.ts";
import { createEncoder } from "../../formats/text/text-encoder.ts";
import type { Recoding } from "./file-form.ts";

/** Rewrites a local file, or all files below a directory. The engine writes only UTF-8 without a byte order mark. */
export async function recodeFiles(name: string, recoding: Recoding, signal: AbortSignal | undefined): Promise<void> {
  if ((await localFiles.look(name))?.kind === "directory") {
    for (const entry of await localFiles.list(name)) await recodeFiles(path.join(name, entry.name), recoding, signal);
    return;
  }
  const { compression } = recoding;
  const compress =
    compression === "gzip" ? createGzip() : compression === "zstd" ? createZstdCompress() : new PassThrough();
  const writer = await localFiles.openWrite(`${name}.recoded`);
  try {
    await pipeline(encoded(name, recoding), compress, async (chunks: AsyncIterable<Buffer>) => {
      for await (const chunk of chunks) {
        signal?.throwIfAborted();
        await writer.append(chunk);
      }
    });
  } finally {
    await writer.close();
  }
  await localFiles.rename(`${name}.recoded`, name);
}

async function* encoded(file: string, { encoding, hasMark }: Recoding): AsyncGenerator<Buffer> {
  const encode = createEncoder(encoding);
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  if (hasMark) yield encode("\ufeff");
  for await (const chunk of chunksOfWhole(file)) yield encode(decoder.decode(chunk, { stream: true }));
}
