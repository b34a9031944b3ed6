import { setMaxListeners } from "node:events";
import { warnOnce } from "@tutti/stdx";
import { contextClosed, throwIfAborted } from "../../base/aborted.ts";
import type { ContextWarnings } from "../../base/warnings/context-warnings.ts";
import type { Logger } from "../../base/warnings/logger.ts";
import { QueryScope } from "../../base/queries/query-scope.ts";
import { RunningQuery, type QueryCall } from "./running-query.ts";
import type { DetachedProgram } from "../../base/detached/detached-program.ts";

/** Watches the queries of a context. */
export interface QueryObserver {
  /** Returns the function to call at the end of the query. undefined as its argument: the query has succeeded. */
  readonly onStart: (query: RunningQuery) => (failure: { readonly error: unknown } | undefined) => void;
  /** Returns the label of an action that is called now. undefined: nobody shows it. */
  readonly labelOf: (name: string) => string | undefined;
  readonly logger: Logger | undefined;
}

/** A source or a sink of the program may ignore its signal. */
const closeWaitMsMax = 10_000;

interface IteratorState {
  /**
   * Set only while it runs, because the reason of an abort can lead back to the iterator, which would then never be
   * collected.
   */
  query?: RunningQuery;
  /** True while the caller waits for rows. */
  isWaiting: boolean;
  /** True if the caller has ended the iteration meanwhile. */
  hasLeft?: boolean;
}

/** Ends the query of an iterator that the program has dropped without `return`. */
const abandoned = new FinalizationRegistry<IteratorState>(({ query }) => query?.abort("abandoned"));

interface QueryParts {
  readonly observer?: QueryObserver;
  readonly warnings: ContextWarnings;
  readonly detached?: DetachedProgram | undefined;
}

/** The queries of one context that have not ended. */
export class RunningQueries {
  readonly #observer: QueryObserver | undefined;
  readonly #warnings: ContextWarnings;
  readonly #detached: DetachedProgram | undefined;
  readonly #turnOf: (query: RunningQuery) => Promise<void> | undefined;
  readonly #running: Set<RunningQuery> = new Set();
  readonly #closing: AbortController = new AbortController();
  /** For work that belongs to no action. It aborts when the context closes. */
  readonly scope: QueryScope = this.scopeWith(this.#closing.signal);

  /** `turnOf` returns what a query must wait for. */
  constructor(
    { observer, warnings, detached }: QueryParts,
    turnOf: (query: RunningQuery) => Promise<void> | undefined,
  ) {
    this.#turnOf = turnOf;
    this.#detached = detached;
    this.#observer = observer;
    this.#warnings = warnings;
    setMaxListeners(0, this.#closing.signal);
  }

  /** Like `scope`, for work with a signal of its own, such as a stream. */
  scopeWith(signal: AbortSignal): QueryScope {
    return QueryScope.root(signal, { turn: this });
  }

  get all(): readonly RunningQuery[] {
    return [...this.#running];
  }

  async run<T>(call: QueryCall, work: (query: RunningQuery) => Promise<T>): Promise<T> {
    const { query, end } = this.#start(call);
    const runToEnd = async (): Promise<T> => {
      try {
        const turn = this.#turnOf(query);
        if (turn !== undefined) await turn;
        const result = await query.around(() => this.#detached?.action(() => work(query)) ?? work(query));
        end(undefined);
        return result;
      } catch (thrown) {
        const error = query.errorOf(thrown);
        end({ error });
        throw error;
      }
    };
    // An `await` would add a frame to the stacks of errors, and push the frame of the caller past the limit of ten.
    // oxlint-disable-next-line typescript/return-await
    return query.unlessStuck(runToEnd());
  }

  /**
   * Like `run` for a result that the caller iterates. An abort releases the query even while the caller does not ask
   * for more.
   */
  iterate<T>(call: QueryCall, open: (query: RunningQuery) => AsyncGenerator<T>): AsyncGenerator<T> {
    const state: IteratorState = { isWaiting: false };
    const iterator = this.#iterate(call, open, state);
    abandoned.register(iterator, state);
    // A generator would queue these calls until its next rows have come. A destroyed `Readable` makes them.
    for (const name of ["return", "throw"] as const) {
      const leave = iterator[name].bind(iterator);
      iterator[name] = (value: unknown) => {
        state.hasLeft ||= state.isWaiting;
        if (state.hasLeft) state.query?.abort("abandoned");
        return leave(value);
      };
    }
    return iterator;
  }

  /** Aborts all queries, and waits until they have released their resources. */
  async close(): Promise<void> {
    this.#closing.abort(contextClosed());
    for (const query of this.#running) query.abort("closed");
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, closeWaitMsMax);
    await Promise.race([Promise.all(this.all.map(({ ended }) => ended)), late.promise]);
    clearTimeout(timer);
    for (const { call } of this.#running)
      warnOnce(
        "TUTTI_OPERATION",
        `${call.name} has not ended ${closeWaitMsMax} ms after close(); a source or a sink may ignore its signal`,
      );
  }

  async *#iterate<T>(
    call: QueryCall,
    open: (query: RunningQuery) => AsyncGenerator<T>,
    state: IteratorState,
  ): AsyncGenerator<T> {
    const { query, end } = this.#start(call);
    state.query = query;
    const inner = open(query);
    let finishing: Promise<unknown> | undefined;
    const finish = (failure?: { readonly error: unknown }): Promise<unknown> =>
      (finishing ??= query
        .around(() => inner.return(undefined))
        .finally(() => {
          delete state.query;
          end(failure);
        }));
    // The caller gets the error at its next call.
    const onAbort = (): void => void finish({ error: query.errorOf(query.signal.reason) }).catch(() => undefined);
    query.signal.addEventListener("abort", onAbort);
    try {
      const turn = this.#turnOf(query);
      state.isWaiting = true;
      if (turn !== undefined) await turn;
      for (;;) {
        state.isWaiting = true;
        const step = await query.unlessStuck(query.around(() => inner.next()));
        state.isWaiting = false;
        throwIfAborted(query.signal);
        if (step.done === true) return;
        yield step.value;
      }
    } catch (thrown) {
      const error = query.errorOf(thrown);
      if (!query.isLeftBehind) await finish({ error });
      if (state.hasLeft !== true) throw error;
    } finally {
      query.signal.removeEventListener("abort", onAbort);
      if (!query.isLeftBehind) await finish();
    }
  }

  #start(call: QueryCall): { readonly query: RunningQuery; readonly end: ReturnType<QueryObserver["onStart"]> } {
    throwIfAborted(this.#closing.signal);
    const query = new RunningQuery(call, this, this.#warnings);
    this.#running.add(query);
    const report = this.#observer?.onStart(query);
    return {
      query,
      end: (failure) => {
        this.#running.delete(query);
        query.end();
        report?.(failure);
      },
    };
  }
}
