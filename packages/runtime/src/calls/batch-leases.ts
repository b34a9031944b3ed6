import type { CallNote } from "./call-notes.ts";

/** A pool that lends threads or slots of workers. */
export interface Lender<Item> {
  readonly borrow: (batchId: string) => Promise<Item>;
  readonly giveBack: (item: Item) => void;
  /** True if others wait for an item. */
  readonly hasWaiters: () => boolean;
}

/** A batch, and the running batch whose thread it may share because that one waits for I/O. */
export interface BatchPlace {
  readonly id: string;
  readonly beside?: string | undefined;
}

interface LeaseRequest extends BatchPlace {
  /** Receives `held` if the batch waits for the pool instead of sharing. It may be waiting for a late call's thread. */
  readonly onNote?: (note: Extract<CallNote, { kind: "held" }>) => void;
}

/** Runs a batch on an item of the pool. `isShared`: it is the item of `beside`. */
export type WithLease<Item> = <T>(
  request: LeaseRequest,
  run: (item: Item, isShared: boolean) => Promise<T>,
) => Promise<T>;

/**
 * Lends items to batches, and gives each back after its last batch. Nothing is shared while others wait for the pool,
 * so that a long map cannot keep an item from a job.
 */
export function createBatchLeases<Item>(lender: Lender<Item>): WithLease<Item> {
  const leases = new Map<string, { readonly item: Item; batchCount: number }>();
  return async ({ id, beside, onNote }, run) => {
    const shared = beside === undefined || lender.hasWaiters() ? undefined : leases.get(beside);
    const isHeld = beside !== undefined && shared === undefined;
    if (isHeld) onNote?.({ kind: "held", isHeld: true });
    const lease = shared ?? { item: await lender.borrow(id), batchCount: 0 };
    if (isHeld) onNote?.({ kind: "held", isHeld: false });
    lease.batchCount += 1;
    leases.set(id, lease);
    try {
      return await run(lease.item, shared !== undefined);
    } finally {
      leases.delete(id);
      lease.batchCount -= 1;
      if (lease.batchCount === 0) lender.giveBack(lease.item);
    }
  };
}
