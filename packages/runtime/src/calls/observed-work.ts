import { whenUnreachable } from "@tutti/stdx";
import { callSiteOutside, foldersOfPackage, labelAt } from "@tutti/stdx/call-site";
import type { EventEmitter } from "eventemitter3";
import type { JobEvents, WorkCounts } from "../core/job-events.ts";
import { describeFailure } from "../jobs/job-errors.ts";
import { RuntimeError } from "../runtime-error.ts";

type WorkKind = JobEvents["workStarted"][0]["kind"];

const inside: readonly string[] = foldersOfPackage("runtime", import.meta.url);
const framesMax = 12;
const reportEveryMs = 250;

/** Executors can share listeners, so ids are unique in the thread. */
let workCount = 0;

/** Returns the name of work in events, such as `map(resize)`. */
export function workName(method: string, fn: unknown): string {
  return typeof fn === "function" && fn.name !== "" ? `${method}(${fn.name})` : method;
}

/**
 * Emits the events of one call, map, actor or generator. Create it only if `workStarted` has a listener, because the
 * call site costs a stack trace. It keeps no errors, whose stacks could keep an actor's handle alive.
 */
export class ObservedWork {
  readonly #emitter: EventEmitter<JobEvents>;
  readonly #workId: number = (workCount += 1);
  #counts: WorkCounts = { doneCount: 0, failedCount: 0 };
  #timer: NodeJS.Timeout | undefined;
  #unstarted: Pick<JobEvents["workStarted"][0], "kind" | "name" | "label"> | undefined;
  #isEnded: boolean = false;

  /** `isLazy`: the work starts when its first value is asked for. */
  constructor(emitter: EventEmitter<JobEvents>, kind: WorkKind, name: string, isLazy: boolean = false) {
    this.#emitter = emitter;
    this.#unstarted = { kind, name, label: labelAt(name, callSiteOutside(inside, framesMax)) };
    if (!isLazy) this.#start();
  }

  #start(): void {
    const about = this.#unstarted;
    this.#unstarted = undefined;
    if (about !== undefined)
      this.#emitter.emit("workStarted", { workId: this.#workId, ...about, atMs: performance.now() });
  }

  /** Sets the counts that have changed. */
  advance(counts: Partial<WorkCounts>): void {
    if (this.#isEnded) return;
    this.#counts = { ...this.#counts, ...counts };
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#emitter.emit("workProgressed", { workId: this.#workId, ...this.#counts, atMs: performance.now() });
    }, reportEveryMs).unref();
  }

  /** Counts an item, a call or a value. */
  count(failure?: { readonly error: unknown }): void {
    const { doneCount, failedCount } = this.#counts;
    const failed = failure && { failedCount: failedCount + 1, error: errorOf(failure.error) };
    this.advance({ doneCount: doneCount + 1, ...failed });
  }

  /** Further calls do nothing. */
  end(failure?: { readonly error: unknown }): void {
    if (this.#isEnded || this.#unstarted !== undefined) return;
    this.#isEnded = true;
    clearTimeout(this.#timer);
    this.#emitter.emit("workFinished", {
      workId: this.#workId,
      ...this.#counts,
      outcome: failure === undefined ? "succeeded" : "failed",
      ...(failure && { error: errorOf(failure.error) }),
      atMs: performance.now(),
    });
  }

  /** Ends with a promise, and counts it for `parent`. The caller must get the returned one, which may be unhandled. */
  endWith<T>(result: Promise<T>, parent?: ObservedWork): Promise<T> {
    const end = (failure?: { readonly error: unknown }): void => {
      this.end(failure);
      parent?.count(failure);
    };
    return result.then(
      (value) => (end(), value),
      (error: unknown) => (end({ error }), Promise.reject(error)),
    );
  }

  /** Counts the values of an iterator, and ends with it. `failureOf` returns the failure that a value stands for. */
  endWithValues<T, Values extends AsyncIterable<T>>(
    values: Values & AsyncIterable<T>,
    failureOf?: (value: T) => { readonly error: unknown } | undefined,
  ): Values {
    const iterator = values[Symbol.asyncIterator]();
    for (const name of ["next", "return", "throw"] as const) {
      const call = iterator[name]?.bind(iterator);
      if (call === undefined) continue;
      iterator[name] = (value?: unknown) => {
        if (name === "next") this.#start();
        return call(value).then(
          (step) => (step.done === true ? this.end() : this.count(failureOf?.(step.value)), step),
          (error: unknown) => (this.end({ error }), Promise.reject(error)),
        );
      };
    }
    whenUnreachable(iterator, this.end.bind(this, undefined));
    return iterator as unknown as Values;
  }
}

function errorOf(thrown: unknown): NonNullable<WorkCounts["error"]> {
  return { code: thrown instanceof RuntimeError ? thrown.code : "task-failed", ...describeFailure(thrown) };
}
