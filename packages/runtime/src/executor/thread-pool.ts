import { RuntimeError } from "../runtime-error.ts";
import { checkThreadsStart, startThread, type Thread, type ThreadOptions } from "./thread.ts";
import { fitsProfile, type ThreadProfile } from "./thread-profile.ts";

/** Starts threads when they are needed, lends each to one task at a time, and replaces threads that ended. */
export interface ThreadPool {
  /** Waits for a free thread, first come, first served. Rejects with `executor-closed` after `close`. */
  readonly borrow: (profile?: ThreadProfile) => Promise<Thread>;
  readonly giveBack: (thread: Thread) => void;
  /** True if a call of `borrow` waits. */
  readonly hasWaiters: () => boolean;
  /** Ends idle threads. New ones start when they are needed. */
  endIdle(): void;
  /** Ends the threads that have values of `perThread`: busy ones after their work. Resolves when the idle ones have ended. */
  disposeValues(): Promise<void>;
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
  const waiting: (PromiseWithResolvers<Thread> & { readonly profile: ThreadProfile })[] = [];
  const outdated = new WeakSet<Thread>();
  const closing = new Set<Promise<void>>();
  let isClosed = false;

  const remove = (thread: Thread): void => {
    all.delete(thread);
    if (idle.includes(thread)) idle.splice(idle.indexOf(thread), 1);
  };

  const retire = (thread: Thread): void => {
    remove(thread);
    const closed = thread.close().finally(() => closing.delete(closed));
    closing.add(closed);
  };

  /** Returns an idle thread with this profile, or a new one. A full pool ends its oldest idle thread for it. */
  const take = (profile: ThreadProfile): Thread => {
    const position = idle.findLastIndex((one) => fitsProfile(one.profile, profile));
    if (position >= 0) return idle.splice(position, 1)[0]!;
    if (all.size >= threadsMax) retire(idle[0]!);
    const onEnd = (): void => {
      remove(thread);
      queueMicrotask(serve);
    };
    const thread = startThread({ ...limits, profile, onEnd });
    all.add(thread);
    return thread;
  };

  const serve = (): void => {
    while (waiting.length > 0 && (idle.length > 0 || all.size < threadsMax)) {
      const { profile, resolve, reject } = waiting.shift()!;
      try {
        resolve(take(profile));
      } catch (thrown) {
        reject(thrown);
      }
    }
  };

  return {
    borrow(profile = limits.profile) {
      if (isClosed) return Promise.reject(new RuntimeError("executor-closed", "the thread pool is closed"));
      const waiter = { ...Promise.withResolvers<Thread>(), profile };
      waiting.push(waiter);
      serve();
      return waiter.promise;
    },
    giveBack(thread) {
      if (!all.has(thread)) return;
      if (outdated.has(thread)) retire(thread);
      else idle.push(thread);
      serve();
    },
    hasWaiters: () => waiting.length > 0,
    endIdle() {
      for (const thread of [...idle]) retire(thread);
    },
    async disposeValues() {
      for (const thread of all) if (thread.hasValues()) outdated.add(thread);
      for (const thread of idle.filter((one) => outdated.has(one))) retire(thread);
      await Promise.all(closing);
    },
    forget(keys) {
      for (const thread of all) thread.forget(keys);
    },
    async close() {
      isClosed = true;
      const closed = new RuntimeError("executor-closed", "the executor was closed");
      for (const waiter of waiting.splice(0)) waiter.reject(closed);
      for (const thread of [...all]) retire(thread);
      await Promise.all(closing);
    },
  };
}
