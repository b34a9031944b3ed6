import type { AsyncResource } from "node:async_hooks";
import { startDeadline } from "@tutti/stdx";
import { RuntimeError } from "../runtime-error.ts";
import { afterMicrotasks } from "../after-microtasks.ts";
import type { CallArguments } from "./call-arguments.ts";
import type { CallEnd, LateCalls } from "./call-loop.ts";
import { isThenable } from "./call-notes.ts";
import { followSignals } from "./follow-signals.ts";
import { errorOfItem } from "./item-error.ts";
import { ItemSlice, SliceCutter, SlicedCollection } from "./item-slices.ts";
import { ReadAhead } from "./read-ahead.ts";
import type { ItemOutcome, MapProgress } from "./submitter.ts";

export type Items = Iterable<unknown> | AsyncIterable<unknown>;
type Outcome = ItemOutcome<unknown, unknown>;

interface OnOutcomes {
  /** If it throws, the run ends with that error. */
  readonly each: (outcome: Outcome) => void;
  /** Called after the outcomes that have arrived together. */
  readonly after: (count: number) => void;
}

/** The calls of one map. Dispose it when they have ended. */
export interface OpenMap extends Disposable {
  /** The items, of which some may be in slices already. */
  readonly items: Items;
  /** undefined: the source is no collection. */
  readonly itemCount: number | undefined;
  readonly arguments: CallArguments;
  readonly sliceItemsMax: number;
  /** The asynchronous context of the caller. */
  readonly context: AsyncResource;
  /** Returns the id of the first item. The others have the following ids. */
  readonly start: (slice: ItemSlice, end: CallEnd) => number;
  readonly cancel: (id: number, error: RuntimeError) => void;
  readonly slotCount: number;
  readonly concurrency: number | undefined;
  /** The time limit of an item. */
  readonly timeoutMs: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: MapProgress) => void) | undefined;
}

/**
 * A map that has failed waits this long for a read of its source, because callers may free what the source uses
 * afterwards.
 */
const quietAfterMs = 1_000;

/** Receives the outcomes of the items of a slice. A promise for each would cost more than a short call. */
class SliceCall implements CallEnd {
  /** undefined: it has not started. */
  id: number | undefined;
  openCount: number;
  readonly index: number;
  readonly items: readonly unknown[];
  readonly late: LateCalls;
  readonly #onEnd: (outcome: Outcome, call: SliceCall) => void;

  constructor({ index, items }: ItemSlice, onEnd: (outcome: Outcome, call: SliceCall) => void, late: LateCalls) {
    this.openCount = items.length;
    this.index = index;
    this.items = items;
    this.late = late;
    this.#onEnd = onEnd;
  }

  resolve(value: unknown, index: number): void {
    this.#onEnd({ index, item: this.items[index - this.index], status: "fulfilled", value }, this);
  }

  reject(reason: unknown, index: number): void {
    this.#onEnd({ index, item: this.items[index - this.index], status: "rejected", reason }, this);
  }
}

/**
 * Starts a call for each slice of the items, and reports the outcome of each item. An item is in flight until it is
 * released. A late item also takes room until its function has ended.
 */
class MapRun {
  readonly #plan: OpenMap;
  readonly #onOutcomes: OnOutcomes;
  readonly #cutter: SliceCutter;
  readonly #readAhead: ReadAhead;
  /** The slices with items that have no outcome. */
  readonly #calls = new Set<SliceCall>();
  /** Outcomes that are not reported yet. */
  #arrived: Outcome[] = [];
  readonly #ended = Promise.withResolvers<void>();
  #readCount = 0;
  #inFlightCount = 0;
  /** Number of failed items whose functions still run, and of those among them that nothing can end. */
  #lateCount = 0;
  #abandonedCount = 0;
  #doneCount = 0;
  #failure: { readonly error: unknown } | undefined;
  #change: PromiseWithResolvers<void> | undefined;
  #isReading = false;
  #quietTimer: NodeJS.Timeout | undefined;

  constructor(plan: OpenMap, onOutcomes: OnOutcomes) {
    this.#plan = plan;
    this.#onOutcomes = onOutcomes;
    this.#cutter = new SliceCutter(plan.arguments, plan.sliceItemsMax, this.#start);
    this.#readAhead = new ReadAhead(plan.slotCount);
  }

  /** Resolves when all items are released. If the source fails and `drains` is true, the started items end first. */
  async run({ drains }: { readonly drains: boolean }): Promise<void> {
    const stop = followSignals({ signal: this.#plan.signal }, this.end);
    try {
      this.#readAll(this.#plan.items, drains).then(this.#ended.resolve, this.#ended.reject);
      await this.#ended.promise;
    } catch (thrown) {
      // The iterable itself may have failed.
      this.end(thrown);
      throw thrown;
    } finally {
      clearTimeout(this.#quietTimer);
      stop();
    }
  }

  release(count: number): void {
    this.#inFlightCount -= count;
    this.#readAhead.finish(count);
    this.#change?.resolve();
  }

  readonly end = (error: unknown): void => {
    // The source is closed before the map ends, unless it stays quiet. Then it is closed at its next item.
    if (this.#isReading) this.#quietTimer ??= setTimeout(this.#ended.reject, quietAfterMs, error);
    this.#failure ??= { error };
    const reason = new RuntimeError("canceled", "canceled because its map has ended");
    // The loop may have divided a slice.
    for (const { id, items } of [...this.#calls])
      if (id !== undefined) for (const offset of items.keys()) this.#plan.cancel(id + offset, reason);
    this.#change?.resolve();
  };

  async #readAll(items: Items, drains: boolean): Promise<void> {
    try {
      this.#isReading = true;
      if (Symbol.asyncIterator in Object(items)) {
        for await (const item of items) {
          const room = this.#offer(item);
          if (room !== undefined) await room;
          this.#beginRead();
        }
      } else {
        // `for await` would take longer than a short call for each item.
        for (const given of items as Iterable<unknown>) {
          const room = this.#offer(isThenable(given) ? await given : given);
          if (room !== undefined) await room;
          this.#beginRead();
        }
      }
    } catch (thrown) {
      this.#isReading = false;
      if (drains) await this.#untilReleased();
      throw thrown;
    }
    this.#isReading = false;
    await this.#untilReleased();
  }

  async #untilReleased(): Promise<void> {
    this.#cutter.flush();
    while (this.#inFlightCount > 0 && this.#failure === undefined) {
      this.#change = Promise.withResolvers<void>();
      await this.#change.promise;
    }
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  readonly #late: LateCalls = {
    add: () => void (this.#lateCount += 1),
    abandon: () => {
      this.#abandonedCount += 1;
      this.#change?.resolve();
    },
    remove: (wasAbandoned) => {
      this.#lateCount -= 1;
      if (wasAbandoned) this.#abandonedCount -= 1;
      this.#change?.resolve();
    },
  };

  #isFull(): boolean {
    const { concurrency, items, arguments: copies } = this.#plan;
    // The items of a sliced collection are copied already.
    const isLarge = copies.areLarge && !(items instanceof SlicedCollection);
    return this.#inFlightCount + this.#lateCount >= (concurrency ?? this.#readAhead[isLarge ? "countMin" : "count"]);
  }

  /** Ends the map if abandoned functions take all the room for another timeout. */
  async #untilRoom(): Promise<void> {
    const { concurrency = Infinity, timeoutMs = 0 } = this.#plan;
    this.#cutter.flush();
    while (this.#isFull() && this.#failure === undefined) {
      const change = Promise.withResolvers<void>();
      this.#change = change;
      const isStuck = this.#abandonedCount >= concurrency;
      const cancel = isStuck ? startDeadline(timeoutMs, () => this.end(stuckError(concurrency))) : undefined;
      await change.promise;
      cancel?.();
    }
  }

  /** Takes an item or a slice. Returns a promise if the source must wait. Throws if the map has failed. */
  #offer(given: unknown): Promise<void> | undefined {
    this.#isReading = false;
    if (this.#isFull() && this.#failure === undefined) return this.#untilRoom().then(() => this.#offer(given));
    const slice = given instanceof ItemSlice ? given : undefined;
    if (this.#failure !== undefined) {
      if (slice !== undefined) this.#plan.arguments.release(slice.taken);
      throw this.#failure.error;
    }
    const index = this.#readCount;
    this.#readCount += slice?.items.length ?? 1;
    this.#inFlightCount += slice?.items.length ?? 1;
    if (slice !== undefined) {
      this.#cutter.flush();
      this.#start(slice);
    } else this.#addItem(given, index);
    // A source may compute long for each item, so each thread gets its first item before the next one is read.
    const isFirst = this.#plan.itemCount === undefined && index < this.#plan.slotCount;
    return isFirst ? new Promise(afterMicrotasks) : undefined;
  }

  #addItem(item: unknown, index: number): void {
    const wasOpen = this.#cutter.isOpen;
    try {
      this.#cutter.add(item, index);
    } catch (reason) {
      this.#receive({ index, item, status: "rejected", reason });
    }
    // A slice takes the items that the source has at hand.
    if (!wasOpen && this.#cutter.isOpen) afterMicrotasks(this.#cutter.flush);
  }

  readonly #start = (slice: ItemSlice): void => {
    if (this.#failure !== undefined) return this.#plan.arguments.release(slice.taken);
    const call = new SliceCall(slice, this.#receive, this.#late);
    this.#calls.add(call);
    try {
      call.id = this.#plan.start(slice, call);
    } catch (thrown) {
      for (const offset of slice.items.keys()) call.reject(thrown, slice.index + offset);
    }
  };

  #beginRead(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    this.#isReading = true;
  }

  /** The outcomes of a batch are reported together, outside of the call loop and in the context of the caller. */
  readonly #receive = (outcome: Outcome, call?: SliceCall): void => {
    if (call !== undefined && (call.openCount -= 1) === 0) this.#calls.delete(call);
    if (this.#arrived.push(outcome) === 1)
      void this.#plan.context.runInAsyncScope(() => Promise.resolve().then(this.#report));
  };

  readonly #report = (): void => {
    const outcomes = this.#arrived;
    this.#arrived = [];
    try {
      for (const outcome of outcomes) {
        if (this.#failure !== undefined) return;
        this.#onOutcomes.each(outcome.status === "fulfilled" ? outcome : { ...outcome, reason: errorOfItem(outcome) });
        this.#doneCount += 1;
        this.#plan.onProgress?.({ doneCount: this.#doneCount, totalCount: this.#plan.itemCount ?? this.#readCount });
      }
      this.#onOutcomes.after(outcomes.length);
    } catch (thrown) {
      this.end(thrown);
    }
  };
}

function stuckError(concurrency: number): RuntimeError {
  return new RuntimeError(
    "timeout",
    `the map cannot continue, because late items that do not return take its whole concurrency of ${concurrency}; ` +
      "pass callSignal() to what the function awaits, or use threads, which can be ended",
  );
}

/** Returns the results in the order of the items. The first failure or the signal ends all calls. */
export async function mapItems(plan: OpenMap): Promise<unknown[]> {
  const results: unknown[] = [];
  const run: MapRun = new MapRun(plan, {
    each(outcome) {
      if (outcome.status === "rejected") throw outcome.reason;
      // A gap would turn the array into a slow dictionary.
      while (results.length < outcome.index) results.push(undefined);
      results[outcome.index] = outcome.value;
    },
    after: (count) => run.release(count),
  });
  await run.run({ drains: false });
  return results;
}

/** Yields the outcomes as they come. Those that wait for the loop are in flight, so a slow loop slows the source. */
export async function* eachOutcome(open: () => OpenMap): AsyncGenerator<Outcome, void> {
  const plan = open();
  let waiting: Outcome[] = [];
  let wake: (() => void) | undefined;
  let isOver = false;
  const run = new MapRun(plan, { each: (outcome) => waiting.push(outcome), after: () => wake?.() });
  const running = run.run({ drains: true });
  const onEnd = (): void => {
    isOver = true;
    wake?.();
  };
  const ended = running.then(onEnd, onEnd);
  try {
    while (waiting.length > 0 || !isOver) {
      if (waiting.length === 0) await new Promise<void>((resolve) => (wake = resolve));
      const outcomes = waiting;
      waiting = [];
      // One release for all lets the next calls start together, in a batch.
      run.release(outcomes.length);
      for (const outcome of outcomes) yield outcome;
    }
    await running;
  } finally {
    if (!isOver) run.end(new RuntimeError("canceled", "the loop over mapEach has ended"));
    await ended;
    plan[Symbol.dispose]();
  }
}
