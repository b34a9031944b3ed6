import { setMaxListeners } from "node:events";
import { DatasetError } from "../dataset-error.ts";
import { QueryChanges } from "./query-changes.ts";
import type { QueryProfiler } from "./query-profiler.ts";
import { TableReads } from "./table-reads.ts";

/** The waits of a query for the engine. */
export interface QueryWaits {
  /** These two count the waits for admission. */
  pendingCount: number;
  totalMs: number;
  /** Called if the engine goes on with a call that was aborted. */
  readonly onStuck?: () => void;
}

/** The parts that a query adds to the scope of its caller. */
interface Additions {
  /** Stands for the context of the query. */
  readonly turn?: object;
  readonly waits?: QueryWaits;
  readonly timeoutMs?: number | undefined;
}

/** Sources and sinks get only the signal of a scope, and pass it to the actions that they call. */
const scopes = new WeakMap<AbortSignal, QueryScope>();

/** The state that all work for one query shares. Work with a signal of its own runs in a `child`. */
export class QueryScope {
  readonly signal: AbortSignal;
  /** In milliseconds since 1970, for work that blocks timers. Infinity: there is no timeout. */
  readonly deadline: number;
  /**
   * The contexts in which this work has its turn. Its actions do not queue behind their commands, which may wait for
   * this work.
   */
  readonly turns: readonly object[];
  /** The table versions that this work has read. undefined: nothing depends on them. */
  reads: TableReads | undefined;
  /** Gets the profiles of this work and its later children. undefined: nobody shows them. */
  profiler: QueryProfiler | undefined;
  /** The action and its call site, for the jobs that it starts. undefined: each job takes its own stack trace. */
  label: string | undefined;
  readonly changes: QueryChanges;
  /** The waits of each query that this work serves. */
  readonly #waits: readonly QueryWaits[];
  readonly #parent: QueryScope | undefined;
  /** The error of a web server whose retries the abort of `signal` has ended. undefined: there were none. */
  #retriedFailure: DatasetError | undefined;

  private constructor(signal: AbortSignal, parent?: QueryScope, { turn, waits, timeoutMs = Infinity }: Additions = {}) {
    this.signal = signal;
    this.#parent = parent;
    this.deadline = Math.min(parent?.deadline ?? Infinity, Date.now() + timeoutMs);
    this.turns = [...(parent?.turns ?? []), ...(turn ? [turn] : [])];
    this.reads = parent?.reads;
    this.profiler = parent?.profiler;
    this.label = parent?.label;
    this.changes = new QueryChanges(signal, parent?.changes);
    this.#waits = [...(parent ? parent.#waits : []), ...(waits ? [waits] : [])];
  }

  /** Creates the scope of work that is part of no action, such as a task or a shared upload. */
  static root(signal: AbortSignal = new AbortController().signal, additions?: Additions): QueryScope {
    return new QueryScope(signal, undefined, additions);
  }

  /** Returns the scope for the option `signal` of a public method. */
  static ofCaller(signal: AbortSignal | undefined): QueryScope {
    return signal ? (scopes.get(signal) ?? QueryScope.root(signal)) : QueryScope.root();
  }

  /**
   * Returns the scope of a part of this work. `signal` must be new, and its owner decides whether it aborts with this
   * scope.
   */
  child(signal: AbortSignal, additions?: Additions): QueryScope {
    const child = new QueryScope(signal, this, additions);
    setMaxListeners(0, signal);
    scopes.set(signal, child);
    return child;
  }

  /** Starts to collect the reads of this scope and its later children, apart from those of its parent. */
  collectReads(options: Pick<TableReads, "isRetained">): TableReads {
    return (this.reads = new TableReads(options));
  }

  /** Reports that the abort of this work, which may come from its callers, has ended the retries after a failure. */
  reportRetried(failure: DatasetError): void {
    if (!this.signal.aborted) return;
    this.#retriedFailure ??= failure;
    this.#parent?.reportRetried(failure);
  }

  /** Replaces a timeout by the failure whose retries have used up the time. Returns other errors as they are. */
  explainTimeout(thrown: unknown): unknown {
    return thrown instanceof DatasetError && thrown.code === "timeout" ? (this.#retriedFailure ?? thrown) : thrown;
  }

  /** Reports that the engine ignores the abort of this work, as it does while it plans. */
  reportStuck(): void {
    for (const { onStuck } of this.#waits) onStuck?.();
  }

  /** Counts a wait for admission. Returns the function that ends it. */
  beginWait(): () => void {
    const startedMs = performance.now();
    for (const one of this.#waits) one.pendingCount += 1;
    return () => {
      for (const one of this.#waits) {
        one.pendingCount -= 1;
        one.totalMs += performance.now() - startedMs;
      }
    };
  }
}
