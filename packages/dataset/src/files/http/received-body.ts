import type { HttpBody } from "./http-client.ts";

/** Size of the buffers that the system fills. */
const bufferBytes = 256 * 1024;
/** Buffers that wait for the reader before the connection pauses. */
const waitingMax = 3;

/**
 * Buffers for reuse. New ones cost more time than the bytes in them, because the system clears them and they burden the
 * collector.
 */
const free: ArrayBuffer[] = [];
const freeMax = 32;

/** Returns a buffer that came from a body, when its bytes are no longer needed. It must not be used afterwards. */
export function recycle({ buffer }: Buffer): void {
  if (buffer.byteLength === bufferBytes && free.length < freeMax) free.push(buffer as ArrayBuffer);
}

/** A body of known length that a socket writes straight into buffers, and that one reader takes from there. */
export interface ReceivedBody extends HttpBody {
  /** Number of bytes that have not arrived. */
  readonly missing: number;
  /** The place for the next bytes. */
  buffer(): Buffer;
  /** Takes over bytes that were written into `buffer()`. Returns false if the connection should pause. */
  receive(length: number): boolean;
  fail(error: Error): void;
}

export interface ReceivedBodyOptions {
  readonly length: number;
  /** Bytes that arrived with the head. */
  readonly first: Buffer;
  /** Continues after a pause. */
  readonly resume: () => void;
  /** Called if nobody reads the rest. */
  readonly cancel: () => void;
}

export function createReceivedBody({ length, first, resume, cancel }: ReceivedBodyOptions): ReceivedBody {
  const waiting: Buffer[] = first.length > 0 ? [first] : [];
  let missing = length - first.length;
  let buffer: Buffer = Buffer.alloc(0);
  let filled = 0;
  let isPaused = false;
  let failure: Error | undefined;
  let wake = (): void => undefined;

  // The rest is not worth its transfer.
  const drop = (): void => {
    if (missing > 0) cancel();
  };
  const chunks = async function* (): AsyncGenerator<Buffer> {
    try {
      for (;;) {
        const chunk = waiting.shift();
        if (chunk !== undefined) {
          if (isPaused) {
            isPaused = false;
            resume();
          }
          yield chunk;
        } else if (missing === 0) return;
        else if (failure === undefined) {
          await new Promise<void>((resolve) => {
            wake = resolve;
          });
        } else throw failure;
      }
    } finally {
      drop();
    }
  };

  return {
    get missing() {
      return missing;
    },
    buffer() {
      if (filled === buffer.length) {
        buffer = Buffer.from(free.pop() ?? new ArrayBuffer(bufferBytes), 0, Math.min(bufferBytes, missing));
        filled = 0;
      }
      return buffer.subarray(filled);
    },
    receive(count) {
      filled += count;
      missing -= count;
      if (filled < buffer.length) return true;
      waiting.push(buffer);
      isPaused = missing > 0 && waiting.length >= waitingMax;
      wake();
      return !isPaused;
    },
    fail(error) {
      // The bytes that came are progress, after which the next request continues.
      if (failure === undefined && filled < buffer.length) waiting.push(buffer.subarray(0, filled));
      failure ??= error;
      wake();
    },
    [Symbol.asyncIterator]: chunks,
    resume: drop,
    destroy: drop,
  };
}
