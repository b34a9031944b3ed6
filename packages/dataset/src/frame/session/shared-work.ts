import { throwIfAborted } from "../../base/aborted.ts";
import { createQueryController, deadlineOf, untilAborted } from "./query-signal.ts";

interface Attempt<T> {
  readonly controller: AbortController;
  readonly promise: Promise<T>;
  waiterCount: number;
}

/**
 * Work that several queries need, and that runs once. Each waiter leaves by its own signal, and the last one to leave aborts the work.
 * A failure is not remembered.
 */
export class SharedWork<T> {
  readonly #work: (signal: AbortSignal) => Promise<T>;
  #attempt: Attempt<T> | undefined;
  #done: { readonly value: T } | undefined;

  constructor(work: (signal: AbortSignal) => Promise<T>) {
    this.#work = work;
  }

  /** undefined: the work has not succeeded yet. */
  get done(): { readonly value: T } | undefined {
    return this.#done;
  }

  /** Makes the next call of `result` run the work again. */
  forget(): void {
    this.#done = undefined;
  }

  async result(signal: AbortSignal | undefined): Promise<T> {
    while (this.#done === undefined) {
      throwIfAborted(signal);
      const attempt = (this.#attempt ??= this.#start(signal));
      const own = attempt.controller.signal;
      attempt.waiterCount += 1;
      try {
        return await untilAborted(() => attempt.promise, signal);
      } catch (thrown) {
        // Regular expressions stop at the deadline of the query that started the work.
        const deadline = deadlineOf(own) ?? Infinity;
        const isOthersTimeout =
          (thrown as { code?: unknown })?.code === "timeout" && deadline < (deadlineOf(signal) ?? Infinity);
        if (!own.aborted && !isOthersTimeout) throw thrown;
      } finally {
        attempt.waiterCount -= 1;
        if (attempt.waiterCount === 0 && this.#attempt === attempt) {
          attempt.controller.abort(signal?.reason);
          await attempt.promise.catch(() => undefined);
        }
      }
    }
    return this.#done.value;
  }

  #start(first: AbortSignal | undefined): Attempt<T> {
    const controller = createQueryController(first);
    const run = async (): Promise<T> => (this.#done = { value: await this.#work(controller.signal) }).value;
    return { controller, waiterCount: 0, promise: run().finally(() => (this.#attempt = undefined)) };
  }
}
