/**
 * A set of integers from 0 to 2^53 - 1. Uses 8 bytes for each, and half as much free space. Open addressing, doubled
 * when full.
 */
export class FingerprintSet {
  #slots: Float64Array = new Float64Array(1024).fill(-1);
  size = 0;

  /** Adds a number. Returns false if it is already in the set. */
  add(fingerprint: number): boolean {
    if (!insert(this.#slots, fingerprint)) return false;
    this.size += 1;
    if (this.size * 3 < this.#slots.length * 2) return true;
    const larger = new Float64Array(this.#slots.length * 2).fill(-1);
    for (const known of this.#slots) if (known >= 0) insert(larger, known);
    this.#slots = larger;
    return true;
  }
}

function insert(slots: Float64Array, fingerprint: number): boolean {
  for (let at = fingerprint % slots.length; ; at = (at + 1) % slots.length) {
    const there = slots[at];
    if (there === fingerprint) return false;
    if (there !== -1) continue;
    slots[at] = fingerprint;
    return true;
  }
}
