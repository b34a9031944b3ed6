import { warnLate } from "@tutti/stdx";

const wordBytes = 8;

/**
 * The highest sequence of each client whose answers were evicted, so that its retries are not taken for new requests.
 *
 * Above the limit, the lowest quarter of the ids expires for good. All unknown ids up to them are then rejected,
 * because a new client cannot be told from a dropped one. Ids that increase over time are never affected.
 */
export class EvictedClients {
  /** Unknown clients up to this id are expired. */
  floor = 0n;
  readonly #sequences: Map<bigint, number> = new Map<bigint, number>();
  readonly #countMax: number;

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  /** undefined if the client is not in the table. */
  sequenceOf(client: bigint): number | undefined {
    return this.#sequences.get(client);
  }

  /** `active`: the clients that still have answers. They stay in the table. */
  add(client: bigint, sequence: number, active: { has(client: bigint): boolean }): void {
    const sequences = this.#sequences;
    sequences.set(client, Math.max(sequence, sequences.get(client) ?? 0));
    if (sequences.size >= this.#countMax / 2) {
      const effect = `above ${this.#countMax}, requests of the lowest ids end with proposal-expired`;
      warnLate(
        "TUTTI_OPERATION",
        `request.client has had ${this.#countMax / 2} values or more; ${effect}. Reuse ids, or let them increase`,
      );
    }
    if (sequences.size <= this.#countMax) return;
    for (const id of BigUint64Array.from(sequences.keys())
      .toSorted()
      .subarray(0, Math.ceil(sequences.size / 4))) {
      if (id > this.floor) this.floor = id;
      if (!active.has(id)) sequences.delete(id);
    }
  }

  /** Returns the floor, then each client with its sequence, as 64-bit words. */
  encode(): Uint8Array {
    const view = new DataView(new ArrayBuffer((1 + 2 * this.#sequences.size) * wordBytes));
    view.setBigUint64(0, this.floor, true);
    let offset = wordBytes;
    for (const [client, sequence] of this.#sequences) {
      view.setBigUint64(offset, client, true);
      view.setFloat64(offset + wordBytes, sequence, true);
      offset += 2 * wordBytes;
    }
    return new Uint8Array(view.buffer);
  }

  /** No bytes: an empty table. */
  decode(bytes: Uint8Array): void {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#sequences.clear();
    this.floor = bytes.length === 0 ? 0n : view.getBigUint64(0, true);
    for (let offset = wordBytes; offset < bytes.length; offset += 2 * wordBytes)
      this.#sequences.set(view.getBigUint64(offset, true), view.getFloat64(offset + wordBytes, true));
  }
}
