import { batchLateMs, type CallNote } from "../../calls/call-notes.ts";
import { sharedNowMs } from "../../calls/call-times.ts";
import { runningBatchWord, turnedAtWord, type ThreadWords } from "../thread-words.ts";

interface WatchedBatch {
  readonly onNote: (note: CallNote) => void;
  isHeld: boolean;
}

/** Tells the batches that share a thread when another one blocks it. It reads `inside/running-marker.ts`. */
export class HoldWatch {
  readonly #words: ThreadWords;
  readonly #batches = new Map<number, WatchedBatch>();
  #timer: NodeJS.Timeout | undefined;
  /** The batch that blocks the thread, and the last turn before that. undefined: none does. */
  #block: { readonly id: number; readonly turnedAtMs: number } | undefined;

  constructor(words: ThreadWords) {
    this.#words = words;
  }

  add(id: number, onNote: WatchedBatch["onNote"]): void {
    this.#batches.set(id, { onNote, isHeld: false });
    this.#timer ??= setInterval(() => this.#check(), batchLateMs).unref();
  }

  remove(id: number): void {
    if (!this.#batches.delete(id) || this.#batches.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #check(): void {
    const id = Atomics.load(this.#words, runningBatchWord);
    const turnedAtMs = Atomics.load(this.#words, turnedAtWord);
    // The word has only the low 32 bits of the time.
    const isBlocked = ((sharedNowMs() - turnedAtMs) | 0) > batchLateMs;
    // An endless chain of promises has no mark between its steps, so only a turn ends a block.
    if (isBlocked && id !== 0) this.#block = { id, turnedAtMs };
    else if (turnedAtMs !== this.#block?.turnedAtMs) this.#block = undefined;
    // Code that an ended call has left behind has no time limit, so the limits of the others must go on.
    const blocker = this.#block && this.#batches.get(this.#block.id);
    for (const batch of this.#batches.values()) {
      const isHeld = blocker !== undefined && blocker !== batch;
      if (isHeld === batch.isHeld) continue;
      batch.isHeld = isHeld;
      batch.onNote({ kind: "held", isHeld });
    }
  }
}
