import type { DatasetError } from "../../base/dataset-error.ts";
import type { FileReader } from "../file-access.ts";
import { bodyOf, type HttpStream } from "./http-client.ts";

/** Ranges from this size on are read by the client for large bodies. */
const largeBytesMin = 1024 * 1024;

export interface HttpSource {
  readonly open: (headers: Readonly<Record<string, string>>, isLarge?: boolean) => Promise<HttpStream>;
  /** The error for an unexpected status. */
  readonly refusal: (status: number) => DatasetError;
}

/**
 * Reads a file by ranges. Some servers ignore ranges and send the whole file each time. Then one answer stays open, and reads take
 * turns: those that follow each other cost nothing more, and one further ahead or back starts again.
 */
export function createHttpReader({ open, refusal }: HttpSource): FileReader {
  let hasRanges: boolean | undefined;
  let whole: WholeBody | undefined;
  let last: Promise<unknown> = Promise.resolve();

  const readRange = async (position: number, length: number): Promise<Buffer> => {
    const answer = await open({ range: `bytes=${position}-${position + length - 1}` });
    if (answer.status === 206) {
      hasRanges = true;
      return await bodyOf(answer.body);
    }
    if (answer.status === 200) {
      whole?.close();
      whole = createWholeBody(answer);
      hasRanges = false;
      return await whole.read(position, length);
    }
    answer.body.resume();
    if (answer.status === 416) return Buffer.alloc(0);
    throw refusal(answer.status);
  };
  const readInTurn = async (position: number, length: number): Promise<Buffer> =>
    whole !== undefined && position >= whole.position
      ? await whole.read(position, length)
      : await readRange(position, length);

  return {
    async *stream(start, end) {
      if (start >= end) return;
      const range = `bytes=${start}-${Number.isFinite(end) ? end - 1 : ""}`;
      const answer = await open({ range }, end - start >= largeBytesMin);
      if (answer.status === 206) {
        yield* answer.body;
        return;
      }
      if (answer.status === 416) {
        answer.body.resume();
        return;
      }
      if (answer.status !== 200) {
        answer.body.resume();
        throw refusal(answer.status);
      }
      let position = 0;
      for await (const chunk of answer.body) {
        const part = chunk.subarray(Math.max(0, start - position), Math.max(0, end - position));
        position += chunk.length;
        if (part.length > 0) yield part;
        if (position >= end) return;
      }
    },
    async read(position, length) {
      if (hasRanges === true) return await readRange(position, length);
      const turn = last.then(() => readInTurn(position, length));
      last = turn.catch(() => undefined);
      return await turn;
    },
    close() {
      whole?.close();
      return Promise.resolve();
    },
  };
}

interface WholeBody {
  /** Position of the next byte. */
  readonly position: number;
  read(position: number, length: number): Promise<Buffer>;
  close(): void;
}

function createWholeBody({ body }: HttpStream): WholeBody {
  const chunks = body[Symbol.asyncIterator]();
  let position = 0;
  let rest: Buffer = Buffer.alloc(0);
  return {
    get position() {
      return position;
    },
    async read(start, length) {
      const found: Buffer[] = [];
      while (position < start + length) {
        if (rest.length === 0) {
          const next = await chunks.next();
          if (next.done === true) break;
          rest = next.value;
        }
        const skipped = Math.min(rest.length, Math.max(0, start - position));
        const taken = rest.subarray(skipped, skipped + start + length - Math.max(start, position));
        if (taken.length > 0) found.push(taken);
        position += skipped + taken.length;
        rest = rest.subarray(skipped + taken.length);
      }
      return Buffer.concat(found);
    },
    close: () => body.destroy(),
  };
}
