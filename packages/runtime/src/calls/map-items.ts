import type { AsyncResource } from "node:async_hooks";
import { inspect } from "node:util";
import { ownDetailsOf, startDeadline, withDetails } from "@tutti/stdx";
import { RuntimeError } from "../runtime-error.ts";
import type { CallEnd, LateCalls } from "./call-loop.ts";
import { isThenable } from "./call-notes.ts";
import { followSignals } from "./follow-signals.ts";
import type { ItemOutcome, MapProgress } from "./submitter.ts";

export type Items = Iterable<unknown> | AsyncIterable<unknown>;
type Outcome = ItemOutcome<unknown, unknown>;

/** The calls of one map. Dispose it when they have ended. */
export interface OpenMap extends Disposable {
  readonly items: Items;
  /** The asynchronous context of the caller. */
  readonly context: AsyncResource;
  /** Returns the id of the item's call. */
  readonly start: (item: unknown, index: number, end: CallEnd) => number;
  readonly cancel: (id: number, error: RuntimeError) => void;
  readonly inFlightMax: number;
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

/** The call of one item. A promise for each would cost more than a short call. */
class ItemCall implements CallEnd {
  /** undefined: it has not started, or has ended. */
  id: number | undefined;
  readonly late: LateCalls;
  readonly #item: unknown;
  readonly #index: number;
  readonly #onEnd: (outcome: Outcome) => void;

  constructor(item: unknown, index: number, onEnd: (outcome: Outcome) => void, late: LateCalls) {
    this.late = late;
    this.#item = item;
    this.#index = index;
    this.#onEnd = onEnd;
  }

  resolve(value: unknown): void {
    this.id = undefined;
    this.#onEnd({ index: this.#index, item: this.#item, status: "fulfilled", value });
  }

  reject(reason: unknown): void {
    this.id = undefined;
    this.#onEnd({ index: this.#index, item: this.#item, status: "rejected", reason });
  }
}

/**
 * Starts a call for each item, and reports each outcome. An item is in flight until it is released. A late item also
 * takes room until its function has ended.
 */
class MapRun {
  readonly #plan: OpenMap;
  readonly #onOutcome: (outcome: Outcome) => void;
  /** The calls in flight, and some that have ended. */
  #calls: ItemCall[] = [];
  /** Outcomes that are not reported yet. */
  readonly #arrived: Outcome[] = [];
  readonly #ended = Promise.withResolvers<void>();
  #inFlightCount = 0;
  /** Number of failed items whose functions still run, and of those among them that nothing can end. */
  #lateCount = 0;
  #abandonedCount = 0;
  #doneCount = 0;
  #totalCount = 0;
  #failure: { readonly error: unknown } | undefined;
  #change: PromiseWithResolvers<void> | undefined;
  #isReading = false;
  #quietTimer: NodeJS.Timeout | undefined;

  /** If `onOutcome` throws, the run ends with that error. */
  constructor(plan: OpenMap, onOutcome: (outcome: Outcome) => void) {
    this.#plan = plan;
    this.#onOutcome = onOutcome;
  }

  /** Resolves when all items are released. If the source fails and `drains` is true, the started items end first. */
  async run({ drains }: { readonly drains: boolean }): Promise<void> {
    const { items } = this.#plan;
    this.#totalCount = Array.isArray(items) ? items.length : 0;
    const stop = followSignals({ signal: this.#plan.signal }, this.end);
    try {
      this.#readAll(items, drains).then(this.#ended.resolve, this.#ended.reject);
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

  release(count: number = 1): void {
    this.#inFlightCount -= count;
    this.#change?.resolve();
  }

  readonly end = (error: unknown): void => {
    // The source is closed before the map ends, unless it stays quiet. Then it is closed at its next item.
    if (this.#isReading) this.#quietTimer ??= setTimeout(this.#ended.reject, quietAfterMs, error);
    this.#failure ??= { error };
    const reason = new RuntimeError("canceled", "canceled because its map has ended");
    for (const { id } of this.#calls) if (id !== undefined) this.#plan.cancel(id, reason);
    this.#change?.resolve();
  };

  async #readAll(items: Items, drains: boolean): Promise<void> {
    let index = 0;
    try {
      this.#isReading = true;
      // `for await` would take longer than a short call for each item of an array.
      if (Array.isArray(items)) {
        for (const given of items as readonly unknown[]) {
          const room = this.#offer(isThenable(given) ? await given : given, index++);
          if (room !== undefined) await room;
          this.#beginRead();
        }
      } else {
        for await (const item of items) {
          await this.#offer(item, index++);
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
    return this.#inFlightCount + this.#lateCount >= this.#plan.inFlightMax;
  }

  /** Rejects if abandoned functions take all the room for another timeout. */
  async #untilRoom(): Promise<void> {
    const { inFlightMax, timeoutMs = 0 } = this.#plan;
    while (this.#isFull() && this.#failure === undefined) {
      const change = Promise.withResolvers<void>();
      this.#change = change;
      const isStuck = this.#abandonedCount >= inFlightMax;
      const cancel = isStuck ? startDeadline(timeoutMs, () => change.reject(stuckError(inFlightMax))) : undefined;
      await change.promise;
      cancel?.();
    }
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** Starts the call of an item. Returns a promise if it must wait for room. Throws if the map has failed. */
  #offer(item: unknown, index: number): Promise<void> | undefined {
    this.#isReading = false;
    const { inFlightMax } = this.#plan;
    if (this.#isFull()) return this.#untilRoom().then(() => this.#offer(item, index));
    if (this.#failure !== undefined) throw this.#failure.error;
    this.#totalCount = Math.max(this.#totalCount, index + 1);
    this.#inFlightCount += 1;
    const call = new ItemCall(item, index, this.#receive, this.#late);
    try {
      call.id = this.#plan.start(item, index, call);
    } catch (thrown) {
      call.reject(thrown);
    }
    if (this.#calls.push(call) > 2 * inFlightMax) this.#calls = this.#calls.filter(({ id }) => id !== undefined);
    return undefined;
  }

  #beginRead(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    this.#isReading = true;
  }

  /** The outcomes of a batch are reported together, outside of the call loop and in the context of the caller. */
  readonly #receive = (outcome: Outcome): void => {
    if (this.#arrived.push(outcome) === 1)
      void this.#plan.context.runInAsyncScope(() => Promise.resolve().then(this.#report));
  };

  readonly #report = (): void => {
    try {
      for (const outcome of this.#arrived.splice(0)) {
        if (this.#failure !== undefined) return;
        this.#onOutcome(outcome.status === "fulfilled" ? outcome : { ...outcome, reason: errorOfItem(outcome) });
        this.#doneCount += 1;
        this.#plan.onProgress?.({ doneCount: this.#doneCount, totalCount: this.#totalCount });
      }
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

/** Returns an error that names its item. Throws the errors that would fail all further items, too. */
export function errorOfItem({
  item,
  index,
  reason,
}: Pick<Outcome, "item" | "index"> & { reason: unknown }): RuntimeError {
  const error = RuntimeError.from(reason);
  if (error.code === "executor-closed" || error.code === "no-workers" || error.code === "no-master") throw error;
  const shown = inspect(item, { depth: 0, breakLength: Infinity, maxArrayLength: 3, maxStringLength: 80 });
  const message = `${error.plainMessage}; in item ${index}, ${shown.length > 100 ? `${shown.slice(0, 100)}…` : shown}`;
  const { code, refusal } = error;
  const options = { itemIndex: index, ...("cause" in error && { cause: error.cause }), ...(refusal && { refusal }) };
  return withDetails(new RuntimeError(code, message, options), ...ownDetailsOf(error));
}

/** Returns the results in the order of the items. The first failure or the signal ends all calls. */
export async function mapItems(plan: OpenMap): Promise<unknown[]> {
  const results: unknown[] = [];
  const run: MapRun = new MapRun(plan, (outcome) => {
    if (outcome.status === "rejected") throw outcome.reason;
    results[outcome.index] = outcome.value;
    run.release();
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
  const run = new MapRun(plan, (outcome) => {
    waiting.push(outcome);
    wake?.();
  });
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
