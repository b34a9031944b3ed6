import { RuntimeError, type RuntimeErrorCode } from "../runtime-error.ts";

/** Says that the caller has given up a call. `index` is its position in its batch, and the rest describes its error. */
export interface CallAbort {
  readonly index: number;
  /** Number of items of a slice, from that position. Default: 1. */
  readonly count?: number;
  readonly code: RuntimeErrorCode;
  readonly message: string;
}

export function coversPosition({ index, count = 1 }: CallAbort, position: number): boolean {
  return index <= position && position < index + count;
}

export function errorOfAbort({ code, message }: CallAbort): RuntimeError {
  return new RuntimeError(code, message);
}

/** The aborts of one batch. It holds them while the batch waits for a thread or a worker. */
export class BatchAborts {
  readonly #held: CallAbort[];
  #send: ((abort: CallAbort) => void) | undefined;

  constructor(earlier: readonly CallAbort[] = []) {
    this.#held = [...earlier];
  }

  add(abort: CallAbort): void {
    if (this.#send === undefined) this.#held.push(abort);
    else this.#send(abort);
  }

  /** Passes all later aborts to `send`. Returns the earlier ones, which must arrive no later than the batch. */
  follow(send: (abort: CallAbort) => void): readonly CallAbort[] {
    this.#send = send;
    return this.#held;
  }
}
