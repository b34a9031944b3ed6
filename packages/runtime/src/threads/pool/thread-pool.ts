import { timerMsMax } from "@tutti/stdx";
import { RuntimeError } from "../../runtime-error.ts";
import { MadeSettings } from "./made-settings.ts";
import { checkThreadsStart, startThread, type Thread, type ThreadOptions } from "./thread.ts";
import { fitsProfile, type ThreadProfile } from "../../shipping/state/thread-profile.ts";

export interface ThreadPoolOptions extends Omit<ThreadOptions, "onEnd"> {
  readonly threadsMax: number;
  /** A thread ends after this time without work. undefined: it stays. */
  readonly idleMs?: number | undefined;
}

/**
 * A pool replaces this many retired threads, or as many as it has threads. Each further one takes the place of a
 * working thread.
 */
const replacedCountMin = 4;

/** How long work waits if retired threads have taken all places. */
const blockedMsMax = 10_000;

/**
 * A thread with this many projects is full, and loads no other one. Node.js never unloads a module, so the thread of a
 * standing worker would otherwise grow with each version of a program.
 */
const projectsMax = 3;

interface Waiter extends Omit<PromiseWithResolvers<Thread>, "promise"> {
  readonly profile: ThreadProfile;
  readonly slot: number | undefined;
}

/**
 * Starts threads when they are needed, lends each to one task at a time, and replaces threads that ended. At most
 * `threadsMax` threads are lent at once. Full threads stay beside the others while a driver uses one of their projects.
 */
export class ThreadPool {
  readonly #options: ThreadPoolOptions;
  /** All threads, each with the hashes of the projects that it has loaded. */
  readonly #all: Map<Thread, Set<string>> = new Map();
  /** Only threads of workers have an entry. */
  readonly #settings: WeakMap<Thread, MadeSettings> = new WeakMap();
  readonly #idle: Thread[] = [];
  readonly #idleSinceMs: WeakMap<Thread, number> = new WeakMap();
  readonly #waiting: Waiter[] = [];
  /** Busy threads that end after their work. */
  readonly #outdated: WeakSet<Thread> = new WeakSet();
  readonly #closing: Set<Promise<void>> = new Set();
  #isClosed: boolean = false;
  /** Number of stopped threads that may still be inside a native addon. */
  #retiredCount: number = 0;
  /** Number of calls of `onEach` in progress. They use idle threads. */
  #onEachCount: number = 0;
  #blockedTimer: NodeJS.Timeout | undefined;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(options: ThreadPoolOptions) {
    checkThreadsStart();
    this.#options = options;
  }

  /**
   * Waits for a free thread, first come, first served. It prefers the thread of `slot`, but does not wait for it.
   * Rejects with `executor-closed` after `close`.
   */
  borrow(profile: ThreadProfile = this.#options.profile, slot?: number): Promise<Thread> {
    if (this.#isClosed) return Promise.reject(new RuntimeError("executor-closed", "the thread pool is closed"));
    const { promise, resolve, reject } = Promise.withResolvers<Thread>();
    this.#waiting.push({ resolve, reject, profile, slot });
    this.#serve();
    return promise;
  }

  giveBack(thread: Thread): void {
    if (!this.#all.has(thread)) return;
    if (this.#outdated.has(thread)) this.#dismiss(thread);
    else this.#rest(thread);
    this.#serve();
  }

  /** Returns the thread of a slot. Slots number the threads by their age. */
  threadOf(slot: number): Thread | undefined {
    return [...this.#all.keys()][slot];
  }

  /** True if a call of `borrow` waits. */
  hasWaiters(): boolean {
    return this.#waiting.length > 0;
  }

  /** Starts a thread ahead of its work, if the pool has none. */
  startOne(): void {
    if (this.#all.size > 0 || this.#isClosed || this.#capacity() <= 0) return;
    try {
      this.#rest(this.#start(this.#options.profile));
    } catch {
      // `borrow` tries again, and reports the error.
    }
  }

  /** Starts all threads, and runs `work` on each, also beside its other work. */
  async onEach(work: (thread: Thread) => Promise<void>): Promise<void> {
    while (this.#all.size < this.#capacity()) this.#rest(this.#start(this.#options.profile));
    this.#onEachCount += 1;
    try {
      await Promise.all([...this.#all.keys()].map(work));
    } finally {
      this.#onEachCount -= 1;
      for (const thread of this.#idle.splice(0)) this.#rest(thread);
    }
  }

  /** Returns the number of threads. */
  size(): number {
    return this.#all.size;
  }

  /** Ends idle threads. New ones start when they are needed. */
  endIdle(): void {
    for (const thread of [...this.#idle]) this.#dismiss(thread);
  }

  /**
   * Cleans up after a driver. It ends the threads that have values of `perThread` or of recipes, and the full ones that
   * have none of `usedProjects`. Busy threads end after their work. Resolves when the idle ones have ended.
   */
  async dispose(usedProjects: ReadonlySet<string>): Promise<void> {
    for (const [thread, projects] of this.#all) {
      const isUseless = this.#isFull(thread) && ![...projects].some((project) => usedProjects.has(project));
      if (isUseless || thread.hasValues()) this.#outdated.add(thread);
    }
    for (const thread of this.#idle.filter((one) => this.#outdated.has(one))) this.#dismiss(thread);
    await Promise.all(this.#closing);
  }

  /** Makes all threads forget what was announced under these keys. */
  forget(keys: readonly string[]): void {
    for (const thread of this.#all.keys()) thread.forget(keys);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#idleTimer);
    clearTimeout(this.#blockedTimer);
    const closed = new RuntimeError("executor-closed", "the executor was closed");
    for (const waiter of this.#waiting.splice(0)) waiter.reject(closed);
    for (const thread of [...this.#all.keys()]) this.#dismiss(thread);
    await Promise.all(this.#closing);
  }

  #capacity(): number {
    const { threadsMax } = this.#options;
    return threadsMax - Math.max(0, this.#retiredCount - Math.max(replacedCountMin, threadsMax));
  }

  #isFull(thread: Thread): boolean {
    return (this.#all.get(thread)?.size ?? 0) >= projectsMax;
  }

  #serve(): void {
    while (this.#waiting.length > 0 && this.#all.size - this.#idle.length < this.#capacity()) {
      const { profile, slot, resolve, reject } = this.#waiting.shift()!;
      try {
        const thread = this.#takeIdle(profile, slot) ?? this.#startInstead(profile);
        if (profile.project !== undefined) this.#all.get(thread)?.add(profile.project);
        if (profile.settings !== undefined) {
          if (!this.#settings.has(thread)) this.#settings.set(thread, new MadeSettings());
          this.#settings.get(thread)?.add(profile.settings);
        }
        resolve(thread);
      } catch (thrown) {
        reject(thrown);
      }
    }
    if (this.#waiting.length > 0 && this.#all.size === this.#idle.length)
      this.#blockedTimer ??= setTimeout(() => this.#rejectBlocked(), blockedMsMax);
    else {
      clearTimeout(this.#blockedTimer);
      this.#blockedTimer = undefined;
    }
  }

  /** Returns an idle thread with this profile, preferably one that has loaded its project. undefined: there is none. */
  #takeIdle(profile: ThreadProfile, slot: number | undefined): Thread | undefined {
    const { project } = profile;
    const idle = this.#idle;
    const isReady = (one: Thread): boolean => project === undefined || this.#all.get(one)?.has(project) === true;
    const fits = (one: Thread): boolean => isReady(one) && this.#canRun(one, profile);
    const preferred = slot === undefined ? undefined : this.threadOf(slot);
    let position = preferred !== undefined && fits(preferred) ? idle.indexOf(preferred) : -1;
    if (position < 0) position = idle.findLastIndex(fits);
    if (position < 0) position = idle.findLastIndex((one) => !this.#isFull(one) && this.#canRun(one, profile));
    return position < 0 ? undefined : idle.splice(position, 1)[0];
  }

  /** False if the thread has another profile, or if another program has configured a package there. */
  #canRun(thread: Thread, profile: ThreadProfile): boolean {
    return fitsProfile(thread.profile, profile) && this.#settings.get(thread)?.allows(profile.settings) !== false;
  }

  /** Starts a thread. If the pool has no room, it ends its oldest idle thread that is not full. */
  #startInstead(profile: ThreadProfile): Thread {
    const isOpen = (thread: Thread): boolean => !this.#isFull(thread);
    if ([...this.#all.keys()].filter(isOpen).length >= this.#capacity()) this.#dismiss(this.#idle.find(isOpen)!);
    return this.#start(profile);
  }

  #start(profile: ThreadProfile): Thread {
    const onEnd = (exited: Promise<void> | undefined): void => {
      this.#remove(thread);
      if (exited !== undefined) this.#retiredCount += 1;
      void exited?.then(() => {
        this.#retiredCount -= 1;
        this.#serve();
      });
      queueMicrotask(() => this.#serve());
    };
    const thread = startThread({ ...this.#options, profile, onEnd });
    this.#all.set(thread, new Set());
    return thread;
  }

  #rejectBlocked(): void {
    const what = `no thread can start, because ${this.#retiredCount} stopped functions that use native addons have not returned`;
    for (const { reject } of this.#waiting.splice(0))
      reject(new RuntimeError("queue-full", `${what}; try again later, or restart the process`));
    this.#serve();
  }

  #remove(thread: Thread): void {
    this.#all.delete(thread);
    if (this.#idle.includes(thread)) this.#idle.splice(this.#idle.indexOf(thread), 1);
  }

  #dismiss(thread: Thread): void {
    this.#remove(thread);
    const closed = thread.close().finally(() => this.#closing.delete(closed));
    this.#closing.add(closed);
  }

  #rest(thread: Thread): void {
    const { idleMs } = this.#options;
    this.#idle.push(thread);
    if (idleMs === undefined) return;
    this.#idleSinceMs.set(thread, performance.now());
    this.#endIdleAfter(idleMs);
  }

  /** One timer serves all threads, because a timer for each rest would take as long as a short call. */
  #endIdleAfter(delayMs: number): void {
    this.#idleTimer ??= setTimeout(() => this.#endLongIdle(), Math.min(Math.max(1, delayMs), timerMsMax)).unref();
  }

  #endLongIdle(): void {
    const { idleMs } = this.#options;
    this.#idleTimer = undefined;
    if (idleMs === undefined || this.#onEachCount > 0) return;
    const leftMs = (thread: Thread): number => this.#idleSinceMs.get(thread)! + idleMs - performance.now();
    for (const thread of this.#idle.filter((one) => leftMs(one) <= 0)) this.#dismiss(thread);
    if (this.#idle.length > 0) this.#endIdleAfter(Math.min(...this.#idle.map(leftMs)));
  }
}
