import type { FlatValue } from "./flat-values.ts";

/**
 * Flat values in shared memory. Each takes cells of 8 bytes: the count of its numbers, the length of its text, the
 * numbers, and the text in UTF-16.
 */
export class FlatCells {
  readonly #cells: Float64Array;
  readonly #bytes: Buffer;

  constructor(memory: SharedArrayBuffer) {
    this.#cells = new Float64Array(memory);
    this.#bytes = Buffer.from(memory);
  }

  /** Returns the cell after the value. undefined: the value does not fit. */
  write(flat: FlatValue, start: number): number | undefined {
    const numbers = flat[0];
    const text = flat[1] ?? "";
    const textCell = start + 2 + numbers.length;
    const end = textCell + Math.ceil(text.length / 4);
    if (flat.length > 2 || end > this.#cells.length) return undefined;
    this.#cells[start] = numbers.length;
    this.#cells[start + 1] = text.length;
    // `set` is slow for a short array.
    if (!Array.isArray(numbers)) this.#cells.set(numbers, start + 2);
    else
      for (let index = 0; index < numbers.length; index += 1) this.#cells[start + 2 + index] = numbers[index] as number;
    if (text !== "") this.#bytes.write(text, textCell * 8, "utf16le");
    return end;
  }

  /** The result is valid until its cells are written again. */
  read(start: number): FlatValue {
    const textCell = start + 2 + this.#cells[start]!;
    const units = this.#cells[start + 1]!;
    const text = units === 0 ? "" : this.#bytes.toString("utf16le", textCell * 8, textCell * 8 + units * 2);
    return [this.#cells.subarray(start + 2, textCell), text];
  }

  /** Returns the cell after a value. */
  endOf(start: number): number {
    return start + 2 + this.#cells[start]! + Math.ceil(this.#cells[start + 1]! / 4);
  }
}
