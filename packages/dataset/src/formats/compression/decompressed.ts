import { pipeline, Readable, type Transform } from "node:stream";
import { constants, createGunzip, createZstdDecompress, type ZlibOptions } from "node:zlib";
import { DatasetError } from "../../base/dataset-error.ts";
import { checkPadding } from "../../files/gunzip-chunks.ts";
import { baseName, plainName } from "../../files/location.ts";
import { chunkBytes, chunksOf, chunksOfWhole, openReader, type OpenFile } from "../../files/read-file.ts";
import { zstdFrames } from "../../files/zstd-frames.ts";

/** True if the name of a file says that it is compressed. */
export function isCompressed(path: string): boolean {
  return compressionOf(path) !== undefined;
}

/** Returns how a file is compressed, by its name. undefined: it is not. */
export function compressionOf(path: string): "gz" | "zst" | undefined {
  return /\.(gz|zst)$/.exec(baseName(path))?.[1] as "gz" | "zst" | undefined;
}

/** Reads a file, and decompresses it if its name says that it is compressed. */
export function contentOf(path: string, open?: OpenFile): AsyncGenerator<Buffer> {
  return isCompressed(path) ? decompressed(path, open) : chunksOfWhole(path, open);
}

/** The strings of such chunks are small enough for V8's young generation. */
const searchedChunkBytes = 64 * 1024;
const searchBufferBytes = 1024 * 1024;

/**
 * Like {@link contentOf} for a file on this machine, but a chunk is only valid until the next one. That spares page
 * faults and garbage.
 */
export async function* transientContentOf(path: string): AsyncGenerator<Buffer> {
  if (isCompressed(path)) return yield* decompressed(path);
  const file = await openReader(path);
  try {
    const spare = Buffer.allocUnsafeSlow(searchBufferBytes);
    for (let position = 0; ; position += spare.length) {
      const bytes = await file.read(position, spare.length, spare);
      for (let at = 0; at < bytes.length; at += searchedChunkBytes) yield bytes.subarray(at, at + searchedChunkBytes);
      if (bytes.length < spare.length) return;
    }
  } finally {
    await file.close();
  }
}

/** Decompresses a file. Throws `unreadable` if it is damaged or truncated. */
async function* decompressed(path: string, open: OpenFile = openReader): AsyncGenerator<Buffer> {
  if (compressionOf(path) === "gz") {
    yield* gunzipped(path, { open });
    return;
  }
  const file = await open(path);
  try {
    for await (const { start, end } of zstdFrames(file, path)) {
      yield* inflated(chunksOf(file, start, end), createZstdDecompress(), path);
    }
  } finally {
    await file.close();
  }
}

interface GunzipOptions {
  readonly open?: OpenFile;
  readonly zlib?: ZlibOptions;
}

/** Decompresses a `.gz` file. */
async function* gunzipped(
  path: string,
  { open = openReader, zlib = { chunkSize: chunkBytes } }: GunzipOptions,
): AsyncGenerator<Buffer> {
  const gunzip = createGunzip(zlib);
  let readBytes = 0;
  async function* counted(): AsyncGenerator<Buffer> {
    for await (const chunk of chunksOfWhole(path, open)) {
      readBytes += chunk.length;
      yield chunk;
    }
  }
  yield* inflated(counted(), gunzip, path);
  const end = gunzip.bytesWritten;
  if (end === readBytes) return;
  const file = await open(path);
  try {
    await checkPadding(chunksOf(file, end, Infinity), plainName(path), end);
  } finally {
    await file.close();
  }
}

/** Decompresses a truncated `.gz` file up to its last line feed. */
export async function* completeLinesOf(path: string): AsyncGenerator<Buffer> {
  let held: Buffer[] = [];
  for await (const chunk of gunzipped(path, { zlib: { finishFlush: constants.Z_SYNC_FLUSH } })) {
    const end = chunk.lastIndexOf("\n") + 1;
    if (end > 0) yield* [...held, chunk.subarray(0, end)];
    held = end > 0 ? [chunk.subarray(end)] : [...held, chunk];
  }
}

/** Reads the first frame of a `.zst` file without a check that the file is complete. Most files have a single frame. */
export function firstFrameOf(path: string, open?: OpenFile): AsyncGenerator<Buffer> {
  return inflated(chunksOfWhole(path, open), createZstdDecompress(), path);
}

/** Throws `unreadable` if a compressed file is truncated. Decompresses all of a `.gz` file for that. */
export async function checkCompressed(path: string, signal: AbortSignal | undefined): Promise<void> {
  if (compressionOf(path) === "gz") {
    for await (const _ of decompressed(path)) signal?.throwIfAborted();
    return;
  }
  const file = await openReader(path);
  try {
    for await (const _ of zstdFrames(file, path)) signal?.throwIfAborted();
  } finally {
    await file.close();
  }
}

async function* inflated(chunks: AsyncIterable<Buffer>, inflate: Transform, path: string): AsyncGenerator<Buffer> {
  // The loop below throws the errors of the pipeline, so its callback has nothing to do.
  const source = pipeline(Readable.from(chunks), inflate, () => undefined);
  try {
    for await (const chunk of source) yield chunk as Buffer;
  } catch (thrown) {
    if (thrown instanceof DatasetError) throw thrown;
    throw new DatasetError("unreadable", `cannot read ${path}: ${String(thrown)}`, { cause: thrown });
  }
}
