import { workerData } from "node:worker_threads";

/** Memory that a task thread shares with the thread that started it. */
export type ThreadWords = Int32Array<SharedArrayBuffer>;

/** Position of a word that is 1 once the thread must end. It then refuses native calls and interrupts pending ones. */
export const endingWord = 0;

/** Position of the number of pending native calls. */
export const callsWord = 1;

/** Position of a word that is 1 while a native call waits for a function of the user. */
export const callbackWord = 2;

/** Position of a counter that grows with each turn of the thread's event loop while calls are pending. */
export const beatWord = 3;

/** Position of a word that is 1 once code of the user has loaded a native addon, whose calls nothing counts. */
export const addonWord = 4;

/** Position of the number of running tasks, batches of calls and imports. */
export const workWord = 5;

/** Position of a word that is 1 once a retired thread can be ended. */
export const drainedWord = 6;

/** Position of the number of calls whose function is running. */
export const functionsWord = 7;

/** Position of the number of imports of the user's modules in progress. The start of the thread counts as one. */
export const importsWord = 8;

/** Position of the number of aborts that were sent to the thread. */
export const abortsWord = 9;

/** Position of the length of the output that the parent has not printed yet. */
export const outputWord = 10;

/** Position of the id of the last batch of calls that the thread has begun. */
export const begunBatchWord = 11;

/** Position of the id of the actor's order that is executing, or of the batch if that `canBeHeld`. */
export const runningBatchWord = 12;

/** Position of the `sharedNowMs` of a recent turn of the event loop, while such calls run. */
export const turnedAtWord = 13;

export function createThreadWords(): ThreadWords {
  return new Int32Array(new SharedArrayBuffer(14 * Int32Array.BYTES_PER_ELEMENT));
}

/** A distinct name, because user code may set `workerData`, too. */
const key = "tutti:thread";

/** Returns the `workerData` that gives the words to every copy of this module in the thread. */
export function threadData(words: ThreadWords): Readonly<Record<string, unknown>> {
  return { [key]: words };
}

/** Returns the words of this thread. undefined: it is not a task thread of this package. */
export function ownThreadWords(): ThreadWords | undefined {
  const data = workerData as Readonly<Record<string, unknown>> | null | undefined;
  const words = typeof data === "object" ? data?.[key] : undefined;
  return words instanceof Int32Array ? (words as ThreadWords) : undefined;
}

let freeWords = new Int32Array(new SharedArrayBuffer(0));

/** Words share their memory, because creating it for each task would take longer than an empty task. */
export function newSharedWord(): Int32Array<SharedArrayBuffer> {
  if (freeWords.length === 0) freeWords = new Int32Array(new SharedArrayBuffer(4096));
  const word = freeWords.subarray(0, 1);
  freeWords = freeWords.subarray(1);
  return word;
}
