import { workerData } from "node:worker_threads";
import { FlatCells } from "../codec/flat-cells.ts";
import { flatten, unflatten, WrittenShapes, type ReadShapes } from "../codec/flat-values.ts";
import type { LastStarted } from "./thread-messages.ts";

/** A distinct name, because user code may set `workerData`, too. */
const key = "tutti:board";

const boardBytes = 1024 * 1024;

/** The first cell has the two words. */
const firstCell = 1;

/**
 * Shared memory for the answers of one batch of calls. An answer must leave its thread at once, because the next call
 * may never return. A message would take longer than a short call, and wake the receiver.
 */
export class AnswerBoard {
  readonly lastStarted: LastStarted;
  /** The entry of `workerData` that gives a thread this board. */
  readonly data: Readonly<Record<string, unknown>>;
  /** One word: the first free cell. */
  readonly #free: Int32Array;
  readonly #cells: FlatCells;
  #unread = firstCell;
  /** The answers of a batch share their shapes. */
  #written = new WrittenShapes();
  #read: ReadShapes = [];

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(boardBytes)) {
    this.data = { [key]: memory };
    this.lastStarted = new Int32Array(memory, 0, 1);
    this.#free = new Int32Array(memory, 4, 1);
    this.#cells = new FlatCells(memory);
  }

  static ofThisThread(): AnswerBoard {
    return new AnswerBoard((workerData as Readonly<Record<string, SharedArrayBuffer>>)[key]);
  }

  /** Prepares the board for a batch. No other batch may use it. */
  clear(): void {
    this.lastStarted[0] = 0;
    this.#unread = this.#free[0] = firstCell;
    this.#read = [];
  }

  /** Returns false if the value is no plain data, or does not fit. Its batch must then write no further one. */
  write(value: unknown): boolean {
    const start = this.#free[0]!;
    if (start === firstCell) this.#written = new WrittenShapes();
    const flat = flatten(value, Infinity, this.#written);
    const end = flat && this.#cells.write(flat, start);
    if (end !== undefined) Atomics.store(this.#free, 0, end);
    return end !== undefined;
  }

  /** Returns the values that were written since the last call. */
  read(): readonly unknown[] {
    const values: unknown[] = [];
    for (const end = Atomics.load(this.#free, 0); this.#unread < end; this.#unread = this.#cells.endOf(this.#unread))
      values.push(unflatten(this.#cells.read(this.#unread), this.#read));
    return values;
  }
}
