import { createHook } from "node:async_hooks";
import { batchLateMs } from "../../calls/call-notes.ts";
import { runningCalls, type CallStop } from "../../calls/call-signal.ts";
import { sharedNowMs } from "../../calls/call-times.ts";
import { runningBatchWord, turnedAtWord, type ThreadWords } from "../thread-words.ts";

/**
 * Shows the parent which batch is executing, and when the event loop last turned (`pool/hold-watch.ts`). A function may
 * block after an `await`, so only a hook can know the batch. Hooks slow down promises, so this one is enabled only
 * while calls that `canBeHeld` run.
 */
export class RunningMarker {
  readonly #words: ThreadWords;
  readonly #batchIds = new WeakMap<CallStop, number>();
  /** The marks of the callbacks around the present one. */
  readonly #outer: number[] = [];
  readonly #hook = createHook({
    before: () => this.#enter(this.#batchIds.get(runningCalls.shared.getStore()!) ?? 0),
    after: () => this.#leave(),
  });
  #callCount = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(words: ThreadWords) {
    this.#words = words;
  }

  /** Calls a function, and marks its code until it has settled. `call` must run it in the context of `stop`. */
  async run(batchId: number, stop: CallStop, call: () => unknown): Promise<unknown> {
    this.#batchIds.set(stop, batchId);
    if ((this.#callCount += 1) === 1) this.#enable();
    try {
      return await this.#callMarked(batchId, call);
    } finally {
      if ((this.#callCount -= 1) === 0) this.#disable();
    }
  }

  #callMarked(batchId: number, call: () => unknown): unknown {
    this.#enter(batchId);
    try {
      return call();
    } finally {
      this.#leave();
    }
  }

  #enter(batchId: number): void {
    this.#outer.push(Atomics.exchange(this.#words, runningBatchWord, batchId));
  }

  #leave(): void {
    Atomics.store(this.#words, runningBatchWord, this.#outer.pop() ?? 0);
  }

  #enable(): void {
    const noteTurn = (): unknown => Atomics.store(this.#words, turnedAtWord, sharedNowMs());
    noteTurn();
    this.#timer = setInterval(noteTurn, batchLateMs / 2).unref();
    this.#hook.enable();
  }

  #disable(): void {
    this.#hook.disable();
    clearInterval(this.#timer);
    this.#outer.length = 0;
    Atomics.store(this.#words, runningBatchWord, 0);
  }
}
