import { RuntimeError } from "../runtime-error.ts";
import { checkThreadsStart, startThread, type Thread, type ThreadOptions } from "./thread.ts";

/** Starts threads when they are needed, lends each to one task at a time, and replaces threads that ended. */
export interface ThreadPool {
  /** Waits for a free thread, first come, first served. Rejects with `executor-closed` after `close`. */
  readonly borrow: () => Promise<Thread>;
  readonly giveBack: (thread: Thread) => void;
  /** True if a call of `borrow` waits. */
  readonly hasWaiters: () => boolean;
  /** Ends idle threads. New ones start when they are needed. */
  endIdle(): void;
  /** Makes all threads forget what was announced under these keys. */
  forget(keys: readonly string[]): void;
  close(): Promise<void>;
}

export interface ThreadPoolOptions extends Omit<ThreadOptions, "onEnd"> {
  readonly threadsMax: number;
}

export function createThreadPool({ threadsMax, ...limits }: ThreadPoolOptions): ThreadPool {
  checkThreadsStart();
  const all = new Set<Thread>();
  const idle: Thread[] = [];
  const waiting: PromiseWithResolvers<Thread>[] = [];
  let isClosed = false;

  const add = (): Thread => {
    const onEnd = (): void => {
      all.delete(thread);
      const position = idle.indexOf(thread);
      if (position >= 0) idle.splice(position, 1);
      // The next task in the queue gets a new thread.
      if (!isClosed) waiting.shift()?.resolve(add());
    };
    const thread = startThread({ ...limits, onEnd });
    all.add(thread);
    return thread;
  };

  return {
    borrow() {
      if (isClosed) return Promise.reject(new RuntimeError("executor-closed", "the thread pool is closed"));
      const free = idle.pop();
      if (free !== undefined) return Promise.resolve(free);
      if (all.size < threadsMax) return Promise.resolve(add());
      const waiter = Promise.withResolvers<Thread>();
      waiting.push(waiter);
      return waiter.promise;
    },
    giveBack(thread) {
      if (!all.has(thread)) return;
      const waiter = waiting.shift();
      if (waiter === undefined) idle.push(thread);
      else waiter.resolve(thread);
    },
    hasWaiters: () => waiting.length > 0,
    endIdle() {
      for (const thread of [...idle]) void thread.terminate();
    },
    forget(keys) {
      for (const thread of all) thread.forget(keys);
    },
    async close() {
      isClosed = true;
      const closed = new RuntimeError("executor-closed", "the executor was closed");
      for (const waiter of waiting.splice(0)) waiter.reject(closed);
      await Promise.all([...all].map((thread) => thread.terminate()));
    },
  };
}
