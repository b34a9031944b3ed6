import { createBackoff, type RetryPolicy } from "@tutti/stdx";
import type { FileReader, FileVersion, FileWriter } from "./file-access.ts";
import { bodyOf } from "./http/http-client.ts";
import { localFiles } from "./local-files.ts";
import { locate } from "./location.ts";
import { readAtOnce } from "./read-at-once.ts";
import { readChunks } from "./read-chunks.ts";

export { chunkBytes } from "./read-chunks.ts";

/** A remote store may end a response early. These retries start again whenever bytes arrive. */
const resumeRetries: RetryPolicy = { attemptsMax: 3, firstDelayMs: 20, delayMsMax: 100 };

export type OpenFile = (name: string) => Promise<FileReader>;

export async function openReader(name: string, version?: FileVersion, signal?: AbortSignal): Promise<FileReader> {
  const { files, path } = locate(name, signal);
  return await files.openRead(path, version);
}

/** Reads one range of a file. It has fewer bytes only at the end of the file. */
export async function readRange(name: string, position: number, length: number): Promise<Buffer> {
  const { files, path } = locate(name);
  const bytes = files === localFiles ? readAtOnce(path, position, length) : undefined;
  if (bytes !== undefined) return bytes;
  const file = await files.openRead(path);
  try {
    return await file.read(position, length);
  } finally {
    await file.close();
  }
}

/** Returns `openReader` with retries that end when the signal aborts. */
export function opener(signal: AbortSignal | undefined): OpenFile {
  return (name) => openReader(name, undefined, signal);
}

export async function openWriter(name: string, signal?: AbortSignal): Promise<FileWriter> {
  const { files, path } = locate(name, signal);
  return await files.openWrite(path);
}

/** Reads the bytes [start, end) of a file, or up to its end. */
export function chunksOf(file: FileReader, start: number, end: number): AsyncGenerator<Buffer> {
  return file.stream === undefined ? readChunks(file, start, end) : resumed(file.stream, start, end);
}

/** Continues where a request ended early. Only an error of the store counts: a reader may also leave with one. */
async function* resumed(stream: NonNullable<FileReader["stream"]>, start: number, end: number): AsyncGenerator<Buffer> {
  let position = start;
  const backoff = createBackoff(resumeRetries);
  let chunks = stream(position, end)[Symbol.asyncIterator]();
  try {
    for (;;) {
      let next: IteratorResult<Buffer>;
      try {
        next = await chunks.next();
      } catch (thrown) {
        if (!(await backoff.wait())) throw thrown;
        chunks = stream(position, end)[Symbol.asyncIterator]();
        continue;
      }
      if (next.done === true) return;
      backoff.reset();
      position += next.value.length;
      yield next.value;
    }
  } finally {
    await chunks.return?.();
  }
}

/** Returns the content of a file. */
export async function readWhole(name: string, signal?: AbortSignal): Promise<Buffer> {
  return await bodyOf(chunksOfWhole(name, opener(signal)));
}

/** Returns the bytes of a file as its store sends them. */
export async function readBytes(name: string, signal: AbortSignal): Promise<Buffer> {
  const { files, path } = locate(name, signal);
  return await bodyOf(chunksOfWhole(name, () => files.openCoded?.(path) ?? files.openRead(path)));
}

/** Reads a whole file in pieces. Closes it at the end, or when the caller leaves the loop. */
export async function* chunksOfWhole(name: string, open: OpenFile = openReader): AsyncGenerator<Buffer> {
  const file = await open(name);
  try {
    yield* chunksOf(file, 0, Infinity);
  } finally {
    await file.close();
  }
}

/** Writes a whole file. Replaces one of this name. */
export async function writeWhole(name: string, content: string | Uint8Array): Promise<void> {
  const writer = await openWriter(name);
  try {
    await writer.append(content);
  } finally {
    await writer.close();
  }
}
