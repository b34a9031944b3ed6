import { AsyncResource } from "node:async_hooks";
import { kinds, showValue, type OptionNames } from "@tutti/stdx";
import type { PoolSubmitter } from "../actors/actor.ts";
import { PoolActors } from "../actors/pool-actors.ts";
import { checkArguments, checkOptions } from "../call-checks.ts";
import { CallLoop } from "../calls/call-loop.ts";
import { CallTimes, type Durations } from "../calls/call-times.ts";
import type { CloseOptions } from "../calls/open-work.ts";
import type { AnyFunction } from "../core/job.ts";
import { RuntimeError } from "../runtime-error.ts";
import { createExecutorFrom, type LocalParts } from "./base-executor.ts";
import { executorNames, type ExecutorOptions } from "./create-executor.ts";
import type { Executor } from "./executor.ts";
import { openInProcessParts } from "./in-process.ts";
import { createJobEmitter } from "../jobs/job-emitter.ts";
import { poolRules } from "./option-checks.ts";
import { createPoolSubmitter } from "./pool-submitter.ts";
import { openThreadParts } from "./threads.ts";

/** Options of {@link createPool}. */
export interface PoolOptions extends ExecutorOptions {
  /**
   * Number of calls of `submit` that may wait, beyond one for each thread. Further ones fail with `queue-full`. The
   * items of `map` do not count. As many calls may wait for actors, and as many further streams may be open. Default: a
   * million. piscina: `maxQueue`.
   */
  readonly queuedMax?: number | undefined;
  /**
   * A thread ends after this time without work, and disposes its values of `perThread`. A new one starts on demand.
   * A thread with an actor or a stream stays. Default: threads stay until `close`. piscina: `idleTimeout`.
   */
  readonly idleMs?: number | undefined;
}

/**
 * The state of a pool, and totals from its start. Each item of `map`, stream and call of an actor counts, but only
 * calls and items have times.
 */
export interface PoolStats {
  /** Number of threads that exist now, including those of actors and streams. */
  readonly threadCount: number;
  /** Number of actors that have not stopped. */
  readonly actorCount: number;
  /** Number of calls that have a thread now. */
  readonly runningCount: number;
  /** Number of calls that wait for a thread now. piscina: `queueSize`. */
  readonly queuedCount: number;
  /** Number of calls that have returned a result. */
  readonly succeededCount: number;
  /** Number of accepted calls that have failed, timed out or were canceled. */
  readonly failedCount: number;
  /** Number of calls that `queuedMax` has rejected. */
  readonly rejectedCount: number;
  /** Times from entering the queue to the start of the function, for each attempt. piscina: `histogram.waitTime`. */
  readonly wait: Durations;
  /** Times until the function returned or threw, for each attempt. piscina: `histogram.runTime`. */
  readonly run: Durations;
}

/** An executor for a long-running service. */
export interface Pool extends Omit<Executor, "withOptions">, PoolSubmitter {
  /**
   * Starts all threads, and resolves when each has imported `setup` and the modules of these functions. It calls no
   * function, except for results of `perThread`, whose values it creates. Threads that start later, after a crash or
   * `idleMs`, load on demand.
   * @throws `task-failed` if an import or a value fails; `cannot-travel`, `worker-lost` or `executor-closed`.
   */
  warmUp(...functions: readonly AnyFunction[]): Promise<void>;
  /**
   * Resolves when `queuedMax` allows another call. Submit it at once: the place is kept only until the next turn of the
   * event loop. piscina: the event `drain`.
   *
   * A wait that began before `close()` can still resolve during `drainMs`, but the next `submit` then fails.
   *
   * @throws `canceled` or `executor-closed`.
   */
  waitForCapacity(options?: { readonly signal?: AbortSignal | undefined }): Promise<void>;
  /** Returns the numbers of threads and calls, and the times of waiting and running. */
  stats(): PoolStats;
}

const poolNames: OptionNames<PoolOptions> = { ...executorNames, queuedMax: kinds.limit(0), idleMs: kinds.duration };

/**
 * Creates an executor with what a service needs: a warm start, a bounded queue, statistics, and threads that end when
 * they are idle.
 *
 * ```ts
 * import { createPool } from "@tutti/runtime";
 *
 * const pool = createPool({ threads: 2, queuedMax: 100, idleMs: 60_000 });
 * await pool.warmUp();
 * await pool.submit((x: number) => x * x, 3);
 * const { threadCount, succeededCount } = pool.stats();
 * console.log(threadCount, succeededCount); // => 2 1
 * await pool.close();
 * ```
 */
export function createPool(options: PoolOptions = {}): Pool {
  checkArguments("createPool", arguments, 1);
  checkOptions("createPool", options, poolNames, poolRules("threads"));
  const { threads, queuedMax: _, idleMs, ...others } = options ?? {};
  const times = new CallTimes();
  if (threads === 0) return poolOf(openInProcessParts(others, times), times, options);
  const sized = threads === undefined ? others : { ...others, threadsMax: threads };
  return poolOf(openThreadParts(sized, "threads", { times, idleMs }), times, options ?? {});
}

function poolOf<Block, Code>(parts: LocalParts<Block, Code>, times: CallTimes, options: PoolOptions): Pool {
  const { queuedMax } = options;
  const emitter = createJobEmitter();
  const loop = new CallLoop(parts.calls, emitter, { queuedMax, isTimed: true });
  const executor = createExecutorFrom({ ...parts, emitter, loop, close: () => closeParts() }, options);
  const context = new AsyncResource("TuttiPool");
  let actors: PoolActors | undefined;
  let actorsClosed: Promise<void> | undefined;
  const openActors = (): PoolActors => {
    loop.work.checkOpen();
    return (actors ??= new PoolActors(parts.openActors(context), queuedMax, emitter));
  };
  // In process, actors use the state of the executor until they have ended.
  const closeParts = (): Promise<void> =>
    actors === undefined
      ? parts.close()
      : Promise.resolve()
          .then(() => actorsClosed)
          .then(() => parts.close());
  const close = (options?: CloseOptions): Promise<void> => {
    const closed = executor.close(options);
    if (loop.work.isClosing) actorsClosed = actors?.close(options?.drainMs ?? undefined);
    return closed;
  };
  return {
    ...executor,
    ...createPoolSubmitter(executor.withOptions({}), openActors),
    close,
    [Symbol.asyncDispose]: () => close(),
    warmUp: (...functions) =>
      loop.work.during(async () => {
        for (const fn of functions as readonly unknown[]) {
          if (typeof fn !== "function")
            throw new RuntimeError(
              "invalid-argument",
              `warmUp: each argument must be a function, got ${showValue(fn)}`,
            );
        }
        await parts.calls.warmUp(functions).catch((thrown: unknown) => Promise.reject(RuntimeError.from(thrown)));
      }),
    // It is not `async`, so that a waiter goes on before the caller whose call has ended can take its place.
    waitForCapacity(limits) {
      try {
        checkOptions("pool.waitForCapacity", limits, { signal: kinds.signal });
        loop.work.checkOpen();
        return loop.admission.wait(limits?.signal);
      } catch (thrown) {
        return Promise.reject(thrown);
      }
    },
    stats() {
      const counts = { threadCount: parts.threadCount(), actorCount: 0, ...loop.counts() };
      for (const [name, count] of Object.entries(actors?.stats() ?? {})) counts[name as keyof typeof counts] += count;
      return { ...counts, ...times.read() };
    },
  };
}
