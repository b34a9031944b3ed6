import { getEventListeners } from "node:events";

/** The cost of calls on one signal. */
export interface SignalWork {
  /** Listeners that Node.js has visited. It walks through all of them to add one. Linear work is at most one a call. */
  readonly stepsPerCall: number;
  readonly listenersLeft: number;
}

/** Starts `count` calls with one signal, and waits for all. */
export async function countSignalWork(
  count: number,
  call: (signal: AbortSignal, index: number) => Promise<unknown>,
): Promise<SignalWork> {
  const { signal } = new AbortController();
  const add = signal.addEventListener.bind(signal);
  let steps = 0;
  signal.addEventListener = (...args: Parameters<typeof add>): void => {
    steps += 1 + getEventListeners(signal, "abort").length;
    // Quadratic work would take minutes.
    if (steps <= 2 * count) add(...args);
  };
  await Promise.all(Array.from({ length: count }, (_, index) => call(signal, index)));
  await new Promise((resolve) => setImmediate(resolve));
  return { stepsPerCall: steps / count, listenersLeft: getEventListeners(signal, "abort").length };
}
