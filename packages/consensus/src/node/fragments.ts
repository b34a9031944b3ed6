import { malformed } from "../wire/byte-cursor.ts";

/** First byte of every frame: a whole message, or a fragment of one. */
export const wholeMark = 0;
const moreMark = 1;
const lastMark = 2;
/**
 * Each fragment that passes its check is a sign of life. So a link must carry this much within the limit for silence,
 * however large the messages are.
 */
const fragmentBytesMax = 64 * 1024;

/**
 * Splits a message into frames. The message starts with `wholeMark`.
 */
export function* fragmentsOf(marked: Uint8Array): Generator<Uint8Array> {
  if (marked.length <= fragmentBytesMax) {
    yield marked;
    return;
  }
  for (let start = 1; start < marked.length; start += fragmentBytesMax) {
    const end = Math.min(start + fragmentBytesMax, marked.length);
    const frame = new Uint8Array(1 + end - start);
    frame[0] = end === marked.length ? lastMark : moreMark;
    frame.set(marked.subarray(start, end), 1);
    yield frame;
  }
}

/** Joins the fragments of one link. */
export class FragmentJoiner {
  readonly #messageBytesMax: number;
  #parts: Uint8Array[] = [];
  #bytes = 0;

  constructor(messageBytesMax: number) {
    this.#messageBytesMax = messageBytesMax;
  }

  /**
   * Adds a frame and returns the message that it completes; undefined if there is none yet. Throws `malformed-message`.
   */
  add(frame: Uint8Array): Uint8Array | undefined {
    const [mark] = frame;
    const part = frame.subarray(1);
    if (mark === wholeMark && this.#parts.length === 0) return part;
    if (mark !== moreMark && (mark !== lastMark || this.#parts.length === 0)) {
      throw malformed(`unexpected fragment mark ${mark} after ${this.#parts.length} fragments`);
    }
    this.#parts.push(part);
    this.#bytes += part.length;
    if (this.#bytes > this.#messageBytesMax) {
      throw malformed(`message exceeds the limit of ${this.#messageBytesMax} bytes`);
    }
    if (mark === moreMark) return undefined;
    const message = new Uint8Array(this.#bytes);
    let offset = 0;
    for (const one of this.#parts) {
      message.set(one, offset);
      offset += one.length;
    }
    this.#parts = [];
    this.#bytes = 0;
    return message;
  }
}
