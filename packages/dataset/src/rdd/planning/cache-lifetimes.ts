// Decides when the executor frees the blocks of a persisted RDD.
//
//     const request = table.collect();   // reads the cache
//     table.unpersist();
//     const later = table.collect();     // fills it again
//
// `request` must keep the old blocks, and `later` must not see them. So `unpersist` leaves the executor's key to the
// running actions, and gives the RDD a new one. The last of those actions frees the old blocks. The key in the lineage
// never changes, and `keyOf` translates it. The mark of `persist` also stays until then, because an action that was
// planned with a cache has not opened the sources behind it.
import type { Executor, JobResult, Stage } from "@tutti/runtime";
import { CollectionPacer } from "@tutti/runtime/internal";
import type { CacheVersions } from "./cache-versions.ts";
import { addMark, nodesOf, removeMark, withCache, type Lineage, type Persisted } from "./lineage.ts";
import { FillHistory } from "./repeated-fills.ts";

/** The caches as one action sees them, from its call to the end of its last job. It takes the keys of the lineage. */
export interface RunningAction {
  /** Returns the executor's key. */
  readonly keyOf: (key: string) => string;
  readonly isKept: (key: string) => boolean;
  /** Further calls do nothing. */
  readonly end: () => void;
}

interface Reader {
  /** Weak, because its functions may reach the iterator that reads it. The action's handle keeps it alive. */
  readonly lineage: WeakRef<Lineage>;
  /** The executor's keys of the caches that were unpersisted during the action. */
  readonly oldKeys: Map<string, string>;
}

interface LifetimeParts {
  readonly executor: Pick<Executor, "release" | "sharesRows">;
  /** See `RddHost.kept`. */
  readonly kept: Map<string, number>;
  readonly cacheVersions: CacheVersions | undefined;
  readonly newKey: () => string;
}

/** The size of a row for executors that report none. */
const guessedRowBytes = 100;

export class CacheLifetimes {
  readonly #parts: LifetimeParts;
  /** The running actions. */
  readonly #readers: Set<Reader> = new Set();
  readonly #renamed: Map<string, string> = new Map();
  /** The caches whose marks go when no action reads them any more. */
  readonly #retiring: Set<Persisted> = new Set();
  readonly #history: FillHistory = new FillHistory();
  readonly #pacer: CollectionPacer = new CollectionPacer();
  /** The sizes of the caches, by the executor's key. */
  readonly #storedBytes: Map<string, number> = new Map();
  /** A global registry would keep a closed context alive: its callbacks reach the logger, and so the program's RDDs. */
  readonly #registry: FinalizationRegistry<() => void> = new FinalizationRegistry((free) => free());

  constructor(parts: LifetimeParts) {
    this.#parts = parts;
  }

  /** Returns a new cache, which is freed when no RDD and no action reaches its node. */
  persist(fields: Omit<Persisted, "kind" | "key">): Persisted {
    const key = this.#parts.newKey();
    const cache: Persisted = { kind: "persist", key, ...fields };
    this.whenUnreachable(cache, () => {
      this.#freeIfStored(this.keyOf(key));
      this.#renamed.delete(key);
    });
    return cache;
  }

  /** Gives a node a cache, unless it has one. Returns the cache that it had; undefined: it had none. */
  mark(fields: Omit<Persisted, "kind" | "key">): Persisted | undefined {
    const present = withCache(fields.input);
    if (present.kind === "persist") return this.#retiring.delete(present) ? undefined : present;
    addMark(this.persist(fields));
    return undefined;
  }

  /** Frees the cache of a node, and ends its caching. */
  unmark(cache: Persisted): void {
    this.unpersist(cache);
    if (this.#readersOf(cache).length === 0) removeMark(cache);
    else this.#retiring.add(cache);
  }

  /** Calls `free` after the garbage collector has removed `owner`, unless it has removed the context, too. */
  whenUnreachable(owner: object, free: () => void): void {
    this.#registry.register(owner, free);
  }

  /** Returns the executor's key for actions that start now. */
  keyOf(key: string): string {
    return this.#renamed.get(key) ?? key;
  }

  startAction(lineage: Lineage): RunningAction {
    const reader: Reader = { lineage: new WeakRef(lineage), oldKeys: new Map() };
    this.#readers.add(reader);
    const keyOf = (key: string): string => reader.oldKeys.get(key) ?? this.keyOf(key);
    return { keyOf, isKept: (key) => this.#parts.kept.has(keyOf(key)), end: () => this.#end(reader) };
  }

  unpersist(cache: Persisted): void {
    const { key } = cache;
    this.#history.forget(cache);
    const readers = this.#readersOf(cache).filter(({ oldKeys }) => !oldKeys.has(key));
    if (readers.length === 0) return this.#free(this.keyOf(key));
    for (const { oldKeys } of readers) oldKeys.set(key, this.keyOf(key));
    this.#renamed.set(key, this.#parts.newKey());
  }

  /** Takes the caches that a job has computed. */
  noteFills(caches: readonly Persisted[], { keyOf, isKept }: RunningAction): void {
    const current = caches.filter(({ key }) => keyOf(key) === this.keyOf(key));
    // A cache that has not fitted into memory is not lost.
    this.#history.record(current.filter(({ key, keepIn }) => keepIn !== "memory" || isKept(key)));
  }

  /** Takes the sizes of the outputs that a job has kept, and asks for a collection if caches pile up. */
  noteSizes(stages: readonly Stage[], result: JobResult): void {
    const { executor, kept } = this.#parts;
    if (executor.sharesRows === true) return;
    for (const { stage, keptBytes, rowCount } of result.stages) {
      const key = stages[stage]?.keepAs;
      if (key !== undefined) this.#storedBytes.set(key, keptBytes ?? rowCount * guessedRowBytes);
    }
    let bytes = 0;
    for (const [key, own] of this.#storedBytes) {
      if (kept.has(key)) bytes += own;
      else this.#storedBytes.delete(key);
    }
    this.#pacer.note(this.#storedBytes.size, bytes);
  }

  /** Frees the caches that would make a job mix the old rows of a lost cache with its new ones. */
  freeOutdated(lineage: Lineage, { keyOf, isKept }: RunningAction): void {
    for (;;) {
      const outdated = this.#history.findOutdated(lineage, isKept);
      if (outdated === undefined) return;
      this.#free(keyOf(outdated.key));
    }
  }

  freeAll(): void {
    const { kept, cacheVersions } = this.#parts;
    for (const key of new Set([...kept.keys(), ...(cacheVersions?.keys() ?? [])])) this.#free(key);
  }

  /** An action may need any cache of its lineage, because the ones above it can be lost. */
  #readersOf(cache: Persisted): readonly Reader[] {
    return [...this.#readers].filter((reader) => {
      const lineage = reader.lineage.deref();
      return lineage !== undefined && nodesOf(lineage, () => false).includes(cache);
    });
  }

  #end(reader: Reader): void {
    if (!this.#readers.delete(reader)) return;
    for (const [key, oldKey] of reader.oldKeys) {
      if (![...this.#readers].some(({ oldKeys }) => oldKeys.get(key) === oldKey)) this.#freeIfStored(oldKey);
    }
    for (const cache of this.#retiring) {
      if (this.#readersOf(cache).length > 0) continue;
      this.#retiring.delete(cache);
      this.#history.forget(cache);
      removeMark(cache);
      this.#freeIfStored(this.keyOf(cache.key));
    }
  }

  #freeIfStored(key: string): void {
    if (this.#parts.kept.has(key) || this.#parts.cacheVersions?.has(key) === true) this.#free(key);
  }

  #free(key: string): void {
    const { executor, kept, cacheVersions } = this.#parts;
    kept.delete(key);
    cacheVersions?.forget(key);
    executor.release(key);
  }
}
