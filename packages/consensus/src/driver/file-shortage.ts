import { isOutOfFiles } from "../log/is-shortage.ts";

const retryMs = 50;

interface Waiting {
  readonly after: (delayMs: number, run: () => void) => unknown;
  readonly warn: (message: string) => void;
}

/**
 * Lets operations wait until a file descriptor is free. An open that fails has changed nothing, so unlike a write or a
 * sync it is safe to repeat.
 * @internal
 */
export class FileShortage {
  /** undefined: operations fail instead, as they should at a start and at a stop. */
  waiting: Waiting | undefined;
  #waitingCount = 0;

  /** Runs an operation that opens a file before it does anything else. */
  async run<Result>(operation: () => Promise<Result>): Promise<Result> {
    let hasWaited = false;
    try {
      for (;;) {
        try {
          return await operation();
        } catch (thrown) {
          const { waiting } = this;
          if (waiting === undefined || !isOutOfFiles(thrown)) throw thrown;
          if (!hasWaited && (this.#waitingCount += 1) === 1)
            waiting.warn("no file descriptor is free, so calls wait; close some, or raise the limit (ulimit -n)");
          hasWaited = true;
          await new Promise<void>((resolve) => waiting.after(retryMs, resolve));
        }
      }
    } finally {
      if (hasWaited) this.#waitingCount -= 1;
    }
  }
}
