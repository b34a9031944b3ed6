import { workerData } from "node:worker_threads";
import { unflatten, type FlatValue } from "../codec/flat-values.ts";
import type { LastStarted } from "./thread-messages.ts";

/** A distinct name, because user code may set `workerData`, too. */
const key = "tutti:board";

const boardBytes = 256 * 1024;

/** The first cell has the two words. */
const firstCell = 1;

/**
 * Shared memory for the answers of one batch of calls. An answer must leave its thread at once, because the next call may never return.
 * A message would take longer than a short call, and wake the receiver.
 *
 * An answer takes cells of 8 bytes: the count of its numbers, the length of its text, the numbers, and the text in UTF-16.
 */
export class AnswerBoard {
  readonly lastStarted: LastStarted;
  /** The entry of `workerData` that gives a thread this board. */
  readonly data: Readonly<Record<string, unknown>>;
  /** One word: the first free cell. */
  readonly #free: Int32Array;
  readonly #cells: Float64Array;
  readonly #bytes: Buffer;
  #unread = firstCell;

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(boardBytes)) {
    this.data = { [key]: memory };
    this.lastStarted = new Int32Array(memory, 0, 1);
    this.#free = new Int32Array(memory, 4, 1);
    this.#cells = new Float64Array(memory);
    this.#bytes = Buffer.from(memory);
  }

  static ofThisThread(): AnswerBoard {
    return new AnswerBoard((workerData as Readonly<Record<string, SharedArrayBuffer>>)[key]);
  }

  /** Prepares the board for a batch. No other batch may use it. */
  clear(): void {
    this.lastStarted[0] = 0;
    this.#unread = this.#free[0] = firstCell;
  }

  /** Returns false if the answer does not fit. */
  write(flat: FlatValue): boolean {
    const [numbers, text = ""] = flat;
    const start = this.#free[0]!;
    const textCell = start + 2 + numbers.length;
    const end = textCell + Math.ceil(text.length / 4);
    if (flat.length > 2 || end > this.#cells.length) return false;
    this.#cells[start] = numbers.length;
    this.#cells[start + 1] = text.length;
    this.#cells.set(numbers, start + 2);
    if (text !== "") this.#bytes.write(text, textCell * 8, "utf16le");
    Atomics.store(this.#free, 0, end);
    return true;
  }

  /** Returns the values that were written since the last call. */
  read(): readonly unknown[] {
    const values: unknown[] = [];
    for (const end = Atomics.load(this.#free, 0); this.#unread < end;) {
      const start = this.#unread;
      const [textCell, units] = [start + 2 + this.#cells[start]!, this.#cells[start + 1]!];
      const text = units === 0 ? "" : this.#bytes.toString("utf16le", textCell * 8, textCell * 8 + units * 2);
      values.push(unflatten([this.#cells.subarray(start + 2, textCell), text]));
      this.#unread = textCell + Math.ceil(units / 4);
    }
    return values;
  }
}
