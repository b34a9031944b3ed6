import { getEnvironmentData, isMainThread, setEnvironmentData, threadId } from "node:worker_threads";
import { threadPoolSize } from "@tutti/runtime/internal";

/**
 * Counts the engine calls of all threads that cannot be restarted. A slot in shared memory holds 0, or the id of its
 * thread plus 1.
 */
export class PinnedSlots {
  readonly #slots: Int32Array;
  readonly #owner: number;

  constructor(slots: Int32Array, thread: number = threadId) {
    this.#slots = slots;
    this.#owner = thread + 1;
  }

  get isFull(): boolean {
    return !this.#slots.includes(0);
  }

  /** Number of slots that other threads hold. */
  get foreignCount(): number {
    return this.#slots.reduce((count, owner) => count + Number(owner !== 0 && owner !== this.#owner), 0);
  }

  /** Returns false if no slot is free. */
  take(): boolean {
    return this.#exchange(0, this.#owner);
  }

  /** Returns false if the thread holds no slot. */
  release(): boolean {
    return this.#exchange(this.#owner, 0);
  }

  #exchange(from: number, to: number): boolean {
    return this.#slots.some((_, index) => Atomics.compareExchange(this.#slots, index, from, to) === from);
  }
}

/**
 * Returns the number of engine calls that may run at once. A quarter of libuv's pool stays free for files, DNS and
 * crypto.
 */
export function engineCallsMax(): number {
  return Math.max(1, Math.floor(threadPoolSize() * 0.75));
}

const key = "tutti.pinnedSlots";

/**
 * Returns the slots of the process. The main thread creates them, and threads that start later inherit them. undefined:
 * the main thread has no context, as in a worker of a cluster.
 */
export function sharePinnedSlots(): PinnedSlots | undefined {
  const inherited = getEnvironmentData(key) as Int32Array | undefined;
  if (inherited !== undefined || !isMainThread) return inherited && new PinnedSlots(inherited);
  // One call always stays restartable, so that it can make room for a short query.
  const slots = new Int32Array(new SharedArrayBuffer(Math.max(1, engineCallsMax() - 1) * Int32Array.BYTES_PER_ELEMENT));
  setEnvironmentData(key, slots);
  process.on("worker", (worker) => {
    const ofWorker = new PinnedSlots(slots, worker.threadId);
    worker.once("exit", () => {
      while (ofWorker.release());
    });
  });
  return new PinnedSlots(slots);
}
