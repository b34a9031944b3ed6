/**
 * Position of an entry in the log. The high 32 bits are the epoch of the leader that proposed it; the low 32 bits count
 * its proposals from 1. Counter 0 marks the start of an epoch and is never an entry. `0n` is the empty log.
 */
export type Zxid = bigint;

/** Splits a position without arithmetic on bigints, which allocates. */
const halves = new DataView(new ArrayBuffer(8));

export function earlierOf(left: Zxid, right: Zxid): Zxid {
  return left < right ? left : right;
}

export function laterOf(left: Zxid, right: Zxid): Zxid {
  return left > right ? left : right;
}

/**
 * Joins an epoch and a counter.
 *
 * ```ts
 * import { zxidOf } from "@tutti/consensus";
 *
 * console.log(zxidOf(1, 2)); // => 4294967298n
 * ```
 */
export function zxidOf(epoch: number, counter: number): Zxid {
  return (BigInt(epoch) << 32n) | BigInt(counter);
}

/**
 * Returns the epoch of the leader that proposed the entry.
 *
 * ```ts
 * import { epochOf, zxidOf } from "@tutti/consensus";
 *
 * console.log(epochOf(zxidOf(7, 2))); // => 7
 * ```
 */
export function epochOf(zxid: Zxid): number {
  halves.setBigUint64(0, zxid);
  return halves.getUint32(0);
}

/**
 * Returns the number of the proposal within its epoch, from 1.
 *
 * ```ts
 * import { counterOf, zxidOf } from "@tutti/consensus";
 *
 * console.log(counterOf(zxidOf(7, 2))); // => 2
 * ```
 */
export function counterOf(zxid: Zxid): number {
  halves.setBigUint64(0, zxid);
  return halves.getUint32(4);
}

/** True if `next` may follow `previous` in a log: the next counter, or the first one of a later epoch. */
export function isSuccessor(previous: Zxid, next: Zxid): boolean {
  if (epochOf(previous) === epochOf(next)) return next === previous + 1n;
  return next > previous && counterOf(next) === 1;
}

/**
 * Formats a position as `epoch:counter`.
 *
 * ```ts
 * import { formatZxid, zxidOf } from "@tutti/consensus";
 *
 * console.log(formatZxid(zxidOf(7, 2))); // => 7:2
 * ```
 */
export function formatZxid(zxid: Zxid): string {
  return `${epochOf(zxid)}:${counterOf(zxid)}`;
}
