import { isMainThread } from "node:worker_threads";
import {
  checkNumber,
  kinds,
  messageOf,
  offAbort,
  onAbort,
  startDeadline,
  type WarningSink,
  withWarningSink,
} from "@tutti/stdx";
import { contextClosed, throwIfAborted } from "../../base/aborted.ts";
import type { ContextWarnings } from "../../base/warnings/context-warnings.ts";
import { DatasetError, invalidArgument } from "../../base/dataset-error.ts";
import { QueryScope, type QueryWaits } from "../../base/queries/query-scope.ts";
import type { PlanNode } from "../../plan/nodes/plan-node.ts";
import type { QueryOptions } from "../data-frame.ts";

/** An action on a frame. */
export interface QueryCall {
  /** The name of its method. */
  readonly name: string;
  /** The name with its call site. Default: that of the start of the query. */
  readonly label?: string | undefined;
  /** It keeps the functions and the rows of the query alive. undefined: the action creates a frame. */
  readonly plan?: PlanNode;
  readonly options: { readonly [Name in keyof QueryOptions]?: QueryOptions[Name] | undefined };
  /** The work that the action is a part of. It replaces the option `signal`. */
  readonly parent?: QueryScope | undefined;
}

/** One action from its start to its end. All that it opens follows its signal. */
export class RunningQuery {
  readonly call: QueryCall;
  /** True if it is a part of work that has its turn in this context. */
  readonly isNested: boolean;
  readonly scope: QueryScope;
  /** The signal of `scope`. It aborts with the caller's signal, at the timeout, and when the context closes. */
  readonly signal: AbortSignal;
  readonly waits: QueryWaits = { pendingCount: 0, totalMs: 0, onStuck: () => this.#leaveBehind() };
  /** Rows that it has returned or written. */
  rowCount: number = 0;
  /** Cached frames that were released after its start. It must not cache them again. */
  readonly unpersisted: Set<string> = new Set();
  /** While it is set, it gets the cancellation and the timeout, and `signal` does not abort for them. */
  onCancel: ((reason: unknown) => void) | undefined;
  readonly #warningSink: WarningSink | undefined;
  /** The option `onProgress`. Its error fails the query, because a timer calls it. */
  readonly onProgress: QueryOptions["onProgress"] | undefined;
  /** The error of `onProgress`, or of the first warning that the context fails on. */
  #ownError: DatasetError | undefined;
  readonly #parent: QueryScope;
  readonly #controller: AbortController = new AbortController();
  readonly #cancelDeadline: () => void;
  /** True if the caller does not wait for the end of the query. */
  isLeftBehind: boolean = false;
  /** Rejects the step that the caller waits for. */
  #rejectStep: ((reason: unknown) => void) | undefined;
  readonly #ended: PromiseWithResolvers<void> = Promise.withResolvers();

  constructor(call: QueryCall, turn: object, warnings: ContextWarnings) {
    const { timeoutMs } = call.options;
    if (timeoutMs !== undefined) checkNumber("timeoutMs", timeoutMs, kinds.duration, invalidArgument);
    this.call = call;
    this.#warningSink = warnings.sinkOfQuery((error) => this.#controller.abort((this.#ownError ??= error)));
    const { onProgress } = call.options;
    this.onProgress =
      onProgress &&
      ((progress) => {
        try {
          onProgress(progress);
        } catch (cause) {
          const error = new DatasetError("task-failed", `onProgress has failed: ${messageOf(cause)}`, { cause });
          this.#controller.abort((this.#ownError ??= error));
        }
      });
    this.#parent = call.parent ?? QueryScope.ofCaller(call.options.signal);
    this.isNested = this.#parent.turns.includes(turn);
    this.signal = this.#controller.signal;
    this.scope = this.#parent.child(this.signal, { turn, waits: this.waits, timeoutMs });
    if (this.#parent.signal.aborted) this.#followCaller();
    else onAbort(this.#parent.signal, this.#followCaller);
    const timeOut = (): void => this.cancel(new DOMException("the query timed out", "TimeoutError"));
    this.#cancelDeadline = startDeadline(timeoutMs, timeOut, { unref: true });
  }

  /** Resolves after `end`. */
  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  /** Runs a step of the query. */
  around<T>(step: () => T): T {
    return withWarningSink(this.#warningSink, step);
  }

  /**
   * Waits for a step, unless the query is aborted while the engine is stuck in it. The step then ends and cleans up in
   * the background.
   */
  unlessStuck<T>(step: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#rejectStep = reject;
      step.then(resolve, reject);
    });
  }

  /**
   * No commit can begin after the abort, but the caller must learn the outcome of one that has begun. A program may
   * terminate its worker thread after the call, and that would abort the process during a native call.
   */
  #leaveBehind(): void {
    this.isLeftBehind = this.signal.aborted && !this.scope.changes.maybeApplied && isMainThread;
    if (this.isLeftBehind) this.#rejectStep?.(this.errorOf(this.signal.reason));
  }

  cancel(reason: unknown): void {
    if (this.onCancel === undefined) this.#controller.abort(reason);
    else this.onCancel(reason);
  }

  abort(reason: "closed" | "abandoned"): void {
    this.#controller.abort(reason === "closed" ? contextClosed() : undefined);
  }

  /** Returns the error for the caller. Jobs and stores call every abort a cancellation, whatever its reason was. */
  errorOf(thrown: unknown): unknown {
    if (this.#ownError !== undefined) return this.scope.changes.errorOf(this.#ownError);
    try {
      if (thrown === this.signal.reason || (thrown instanceof DatasetError && thrown.code === "canceled"))
        throwIfAborted(this.signal);
      return this.scope.changes.errorOf(this.scope.explainTimeout(thrown));
    } catch (aborted) {
      return this.scope.changes.errorOf(this.scope.explainTimeout(aborted));
    }
  }

  end(): void {
    this.#cancelDeadline();
    offAbort(this.#parent.signal, this.#followCaller);
    this.#ended.resolve();
  }

  readonly #followCaller = (): void => this.cancel(this.#parent.signal.reason);
}
