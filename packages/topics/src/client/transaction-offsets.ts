import type { PendingOffset } from "../core/transaction.ts";
import type { Backend } from "./backend.ts";

/**
 * Keeps a consumer from committing an offset before one of a transaction. Resolves when none of its commits is in flight, with a
 * function that ends the hold.
 */
export type HoldOffset = (offset: PendingOffset) => Promise<() => void>;

const holders = new WeakMap<Backend, Set<HoldOffset>>();

/** Returns the set in which the running consumers of a backend register, so that its transactions find them. */
export function offsetHolders(backend: Backend): Set<HoldOffset> {
  const found = holders.get(backend) ?? new Set<HoldOffset>();
  holders.set(backend, found);
  return found;
}
