/** A canceled call has this time to end. A late call may also block the other calls of its thread this long. */
const stopGraceMs = 1_000;

/** A batch whose calls are all canceled. */
export interface UnwantedBatch {
  /** Ends its thread, if that is possible. */
  readonly abandon: () => void;
  /** True if `abandon` also ends the other batches of the slot. */
  readonly endsThread: boolean;
  /** True if the wait for its end keeps the program alive. */
  readonly keepsAlive: boolean;
}

interface SlotBatch {
  /** `ending`: it is unwanted, and within its grace. `overdue`: it has outlived the grace. */
  state: "wanted" | "ending" | "overdue" | "abandoned";
  /** Identifies the period in which it is held up (the note `held`). undefined: it can make progress. */
  hold: object | undefined;
  unwanted?: UnwantedBatch;
  timer?: NodeJS.Timeout;
}

/**
 * A thread, or a slot of a worker. It computes one batch at a time, but may hold others that wait for I/O.
 *
 * It ends its thread for an overdue batch only if no other batch can still finish there: the others have ended, are
 * overdue too, or have been held up for a whole grace. Until then it takes no new batch.
 */
export class CallSlot {
  readonly overlapGroup: object | undefined;
  readonly #batches = new Map<string, SlotBatch>();
  /** Id of the batch that has not begun to wait for I/O. undefined: all wait. */
  #computing: string | undefined;
  /** Number of batches that are overdue or abandoned. */
  #overdueCount = 0;

  constructor(overlapGroup: object | undefined) {
    this.overlapGroup = overlapGroup;
  }

  get batchCount(): number {
    return this.#batches.size;
  }

  /** True if it can take another batch of its group. */
  get isOpen(): boolean {
    return this.#computing === undefined && this.#overdueCount === 0;
  }

  has(id: string): boolean {
    return this.#batches.has(id);
  }

  /** Adds a batch, and returns the id of one whose thread it shares. */
  add(id: string): string | undefined {
    const beside = [...this.#batches.keys()].at(-1);
    this.#batches.set(id, { state: "wanted", hold: undefined });
    this.#computing = id;
    return beside;
  }

  /** Records that a batch waits for I/O. */
  setWaiting(id: string): void {
    if (this.#computing === id) this.#computing = undefined;
  }

  setHeld(id: string, isHeld: boolean): void {
    this.#batches.get(id)!.hold = isHeld ? {} : undefined;
  }

  remove(id: string): void {
    const { state, timer } = this.#batches.get(id)!;
    clearTimeout(timer);
    if (state === "overdue" || state === "abandoned") this.#overdueCount -= 1;
    this.#batches.delete(id);
    this.setWaiting(id);
    if (this.#overdueCount === this.#batches.size) this.#abandonOverdue();
  }

  /** Starts the grace of a batch. Does nothing if it has started. */
  stop(id: string, unwanted: UnwantedBatch): void {
    const batch = this.#batches.get(id)!;
    if (batch.state !== "wanted") return;
    batch.state = "ending";
    batch.unwanted = unwanted;
    this.#waitGrace(batch);
  }

  #waitGrace(batch: SlotBatch): void {
    const earlierHolds = new Set([...this.#batches.values()].flatMap(({ hold }) => hold ?? []));
    const isStuck = ({ state, hold }: SlotBatch): boolean =>
      state === "overdue" || state === "abandoned" || (hold !== undefined && earlierHolds.has(hold));
    // A promise that never settles does not keep the program alive for the calls that wait, so the timer does.
    batch.timer = setTimeout(() => {
      if (batch.state === "ending") this.#overdueCount += 1;
      batch.state = "overdue";
      if (this.#overdueCount === this.#batches.size) this.#abandonOverdue();
      else if (!batch.unwanted!.endsThread || (batch.hold === undefined && [...this.#batches.values()].every(isStuck)))
        abandon(batch);
      else this.#waitGrace(batch);
    }, stopGraceMs);
    if (!batch.unwanted!.keepsAlive) batch.timer.unref();
  }

  #abandonOverdue(): void {
    for (const batch of this.#batches.values()) if (batch.state === "overdue") abandon(batch);
  }
}

function abandon(batch: SlotBatch): void {
  clearTimeout(batch.timer);
  batch.state = "abandoned";
  batch.unwanted!.abandon();
}
