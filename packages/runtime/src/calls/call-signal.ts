import { AsyncLocalStorage } from "node:async_hooks";
import type { RuntimeError } from "../runtime-error.ts";

/** The signal of a running call. Most calls never ask for it, so it is created on demand. */
export class CallStop {
  /** undefined: the call is not aborted. */
  reason: RuntimeError | undefined;
  #controller: AbortController | undefined;
  readonly #poll: (() => void) | undefined;

  /** `poll` delivers the aborts that wait, because a function that computes does not turn its event loop. */
  constructor(poll?: () => void) {
    this.#poll = poll;
  }

  abort(reason: RuntimeError): void {
    this.reason = reason;
    this.#controller?.abort(reason);
  }

  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController();
      if (this.reason !== undefined) this.#controller.abort(this.reason);
      if (this.#poll !== undefined) pollAtEachRead(this.#controller.signal, this.#poll);
    }
    return this.#controller.signal;
  }
}

function pollAtEachRead(signal: AbortSignal, poll: () => void): void {
  for (const name of ["aborted", "throwIfAborted"]) {
    const get = (): unknown => {
      poll();
      return Reflect.get(AbortSignal.prototype, name, signal);
    };
    Object.defineProperty(signal, name, { get, configurable: true });
  }
}

interface RunningCalls {
  /** The calls that share their thread with other code. */
  readonly shared: AsyncLocalStorage<CallStop>;
  /** The call that has its thread alone. An asynchronous context would slow down all its promises in Node.js 22. */
  alone: CallStop | undefined;
}

/** On the global object, because a function in a thread may see another copy of this module than the thread itself. */
export const runningCalls: RunningCalls = ((globalThis as Record<symbol, RunningCalls | undefined>)[
  Symbol.for("tutti.runningCalls")
] ??= { shared: new AsyncLocalStorage(), alone: undefined });

/**
 * Returns the signal of the running call, inside a function of `submit` or `map`. It is aborted when the call is
 * canceled or times out, and its reason has the code of the caller's error. The function then has a second to clean up
 * and return, before its thread may be ended. On a thread, `aborted` and `throwIfAborted()` also work in a loop that
 * never awaits. Outside a call, the signal is never aborted.
 *
 * ```ts
 * import { setTimeout } from "node:timers/promises";
 * import { callSignal, createExecutor, type RuntimeError } from "@tutti/runtime";
 *
 * const executor = createExecutor({ threads: 1 });
 * const call = executor.withOptions({ timeoutMs: 500 }).submit(() => setTimeout(60_000, "late", { signal: callSignal() }));
 * console.log(await call.catch((error: RuntimeError) => error.code)); // => timeout
 * await executor.close();
 * ```
 */
export function callSignal(): AbortSignal {
  return (runningCalls.shared.getStore() ?? runningCalls.alone ?? new CallStop()).signal;
}
