import { randomUUID } from "node:crypto";
import { open, unlink, type FileHandle } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { warnOnce } from "@tutti/stdx";
import { messageOf } from "./with-retries.ts";

const memoryBytesMax = 4 * 1024 * 1024;

/** Holds the encoded rows of a write until its commit, so that the transaction is short and can be repeated. */
export class RowSpool {
  bytes: number = 0;
  /** A number is the length of the next chunk in the file. */
  readonly #chunks: (Buffer | number)[] = [];
  #file: Promise<FileHandle | undefined> | undefined;

  async append(chunk: Buffer): Promise<void> {
    this.bytes += chunk.length;
    const file = this.bytes > memoryBytesMax ? await (this.#file ??= openUnnamed()) : undefined;
    await file?.appendFile(chunk);
    this.#chunks.push(file === undefined ? chunk : chunk.length);
  }

  async *chunks(): AsyncGenerator<Buffer> {
    const file = await this.#file;
    let position = 0;
    for (const chunk of this.#chunks) {
      if (typeof chunk !== "number") {
        yield chunk;
        continue;
      }
      const read = await file?.read(Buffer.allocUnsafe(chunk), 0, chunk, position);
      if (read?.bytesRead !== chunk) throw new Error("the temporary file of the write is incomplete");
      position += chunk;
      yield read.buffer;
    }
  }

  async close(): Promise<void> {
    await (await this.#file)?.close();
  }
}

/** The file has no name, so that a killed process leaves nothing. undefined: it cannot be created. */
async function openUnnamed(): Promise<FileHandle | undefined> {
  const name = path.join(tmpdir(), `tutti-rows-${randomUUID()}`);
  const file = await open(name, "ax+", 0o600).catch((thrown: unknown) => {
    warnOnce(
      "TUTTI_OPERATION",
      `rows for a database stay in memory, because TMPDIR is not writable: ${messageOf(thrown).split(",")[0]}`,
    );
    return undefined;
  });
  if (file !== undefined) await unlink(name);
  return file;
}
