/** Longer texts are hashed by their ends. */
const hashedMax = 64;

/** A text that needs more steps than this has an unlucky hash, by chance or on purpose. */
const stepsMax = 256;

/** Marks a slot that is in use. A hash has the 30 bits below. */
const usedBit = 0x40000000;

/**
 * Values by text, in the order of arrival. For words that were just cut from a line, this is about twice as fast as a
 * `Map`, which leaves compiled code to hash each of them (`npm run bench -- wordcount`). If many texts have the same
 * hash, a `Map` takes over.
 */
export class TextTable {
  readonly keys: string[] = [];
  /** Values by the position that `find` returns. */
  readonly values: unknown[] = [];
  /** Open addressing with pairs of numbers: a hash and a position. Their count is a power of two. */
  #slots: Int32Array = new Int32Array(2 * 4);
  #positions: Map<string, number> | undefined;
  /** The hash of the last text that `find` did not find. */
  #missedHash: number = 0;

  /** Returns the position of a text, or -1. */
  find(text: string): number {
    if (this.#positions !== undefined) return this.#positions.get(text) ?? -1;
    const slots = this.#slots;
    const last = slots.length - 2;
    const hash = hashOf(text);
    let slot = (hash * 2) & last;
    for (let steps = 0; steps < stepsMax; steps += 1) {
      const found = slots[slot] as number;
      if (found === 0) {
        this.#missedHash = hash;
        return -1;
      }
      const position = slots[slot + 1] as number;
      if (found === hash && this.keys[position] === text) return position;
      slot = (slot + 2) & last;
    }
    this.#positions = new Map(this.keys.map((key, position) => [key, position]));
    return this.find(text);
  }

  /** Adds the text that the last `find` did not find. */
  add(text: string, value: unknown): void {
    const position = this.keys.push(text) - 1;
    this.values.push(value);
    if (this.#positions !== undefined) this.#positions.set(text, position);
    else {
      if (position * 4 > this.#slots.length) this.#grow();
      this.#place(this.#missedHash, position);
    }
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(old.length * 4);
    for (let slot = 0; slot < old.length; slot += 2)
      if (old[slot] !== 0) this.#place(old[slot] as number, old[slot + 1] as number);
  }

  #place(hash: number, position: number): void {
    const last = this.#slots.length - 2;
    let slot = (hash * 2) & last;
    while (this.#slots[slot] !== 0) slot = (slot + 2) & last;
    this.#slots[slot] = hash;
    this.#slots[slot + 1] = position;
  }
}

/** FNV-1a over UTF-16 units. Never 0. */
function hashOf(text: string): number {
  const { length } = text;
  let hash = length;
  const headEnd = length <= hashedMax ? length : hashedMax / 2;
  for (let index = 0; index < headEnd; index += 1) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  for (let index = Math.max(headEnd, length - hashedMax / 2); index < length; index += 1)
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return ((hash ^ (hash >>> 15)) & (usedBit - 1)) | usedBit;
}
