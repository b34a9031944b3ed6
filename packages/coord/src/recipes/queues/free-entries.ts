import { compareEntries, type QueueEntry } from "./queue-layout.ts";

/** The entries that a taker accepts. */
export interface EntryFilter {
  /** Highest attempt in the name of an entry. */
  readonly attemptMax: number;
  /** True for the few entries that the taker passes for another reason. */
  readonly isPassed: (name: string) => boolean;
}

type Order = (left: QueueEntry, right: QueueEntry) => number;

const byTurn: Order = (left, right) =>
  compareEntries(left, right) || Number(left.name > right.name) - Number(left.name < right.name);
const byTime: Order = (left, right) => left.dueMs - right.dueMs || byTurn(left, right);

/** The unclaimed entries of a queue. The search for the first one visits neither delayed nor failed entries. */
export class FreeEntries {
  /** The entries that were not due at the last search, by time. */
  readonly #delayed: QueueEntry[] = [];
  /** The other entries by their attempt, each list in the order of taking. No list is empty. */
  readonly #due = new Map<number, QueueEntry[]>();

  /** Time at which the next delayed entry is due. undefined: there is none. */
  get nextDueMs(): number | undefined {
    return this.#delayed[0]?.dueMs;
  }

  /** Adds an entry that is not in the set. */
  add(entry: QueueEntry): void {
    this.#delayed.splice(positionOf(this.#delayed, entry, byTime), 0, entry);
  }

  delete(entry: QueueEntry): void {
    remove(this.#delayed, entry, byTime);
    const due = this.#due.get(entry.attempt) ?? [];
    remove(due, entry, byTurn);
    if (due.length === 0) this.#due.delete(entry.attempt);
  }

  /** Returns the first entry that is due and accepted; undefined if there is none. */
  first(nowMs: number, { attemptMax, isPassed }: EntryFilter): QueueEntry | undefined {
    const dueCount = this.#delayed.findIndex(({ dueMs }) => dueMs > nowMs);
    for (const entry of this.#delayed.splice(0, dueCount < 0 ? Infinity : dueCount)) {
      const due = this.#due.get(entry.attempt) ?? [];
      due.splice(positionOf(due, entry, byTurn), 0, entry);
      this.#due.set(entry.attempt, due);
    }
    return [...this.#due]
      .flatMap(([attempt, due]) => (attempt > attemptMax ? [] : (due.find(({ name }) => !isPassed(name)) ?? [])))
      .sort(byTurn)[0];
  }
}

function positionOf(sorted: readonly QueueEntry[], entry: QueueEntry, order: Order): number {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (order(sorted[middle]!, entry) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

function remove(sorted: QueueEntry[], entry: QueueEntry, order: Order): void {
  const position = positionOf(sorted, entry, order);
  if (sorted[position]?.name === entry.name) sorted.splice(position, 1);
}
