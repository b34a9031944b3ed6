/** Runs asynchronous work one at a time, in the order of the calls. It is not reentrant. */
export interface Mutex {
  /** Starts `work` once all earlier work has ended, even with an error. It never starts within this call. */
  run<T>(work: () => T | PromiseLike<T>): Promise<T>;
  /** Waits for the mutex, and returns the function that releases it. */
  acquire(): Promise<() => void>;
  /** Resolves when the work that was queued before this call has ended. Never rejects. */
  settled(): Promise<void>;
}

const ignore = (): void => undefined;

export function createMutex(): Mutex {
  let last = Promise.resolve();
  return {
    run(work) {
      const result = last.then(work);
      last = result.then(ignore, ignore);
      return result;
    },
    acquire() {
      const previous = last;
      const { promise, resolve } = Promise.withResolvers<void>();
      last = promise;
      return previous.then(() => resolve);
    },
    settled: () => last,
  };
}
