import { kinds, type OptionNames } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../call-checks.ts";
import { createExecutorFrom } from "./base-executor.ts";
import type { Executor } from "./executor.ts";
import { monitorNames, type MonitorOptions } from "../monitor/monitor-options.ts";
import { openInProcessParts } from "./in-process.ts";
import { openThreadParts, type ThreadExecutorOptions } from "./threads.ts";
import { poolRules } from "./option-checks.ts";
import { stateNames } from "../shipping/state/state-options.ts";

/** Options of {@link createExecutor}. */
export interface ExecutorOptions extends Omit<ThreadExecutorOptions, "threadsMax">, MonitorOptions {
  /**
   * Number of threads. 0 runs everything in the current thread. Default: one for each core, as far as they fit into
   * memory.
   */
  readonly threads?: number;
}

export const executorNames: OptionNames<ExecutorOptions> = {
  threads: true,
  memoryBytesMax: true,
  heapBytesMax: kinds.number(0),
  spillDirectory: kinds.text,
  ...stateNames,
  ...monitorNames,
};

/**
 * Creates an executor for functions and jobs, on threads of this process.
 *
 * ```ts
 * import { createExecutor } from "@tutti/runtime";
 *
 * const executor = createExecutor({ threads: 2 });
 * const square = (x: number) => x * x;
 * console.log(await executor.map([1, 2, 3], square)); // => [ 1, 4, 9 ]
 *
 * // Promises as arguments make a graph: both squares run at once, then the sum.
 * const sum = await executor.submit((a: number, b: number) => a + b, executor.submit(square, 3), executor.submit(square, 4));
 * console.log(sum); // => 25
 * await executor.close();
 * ```
 */
export function createExecutor(options: ExecutorOptions = {}): Executor {
  checkArguments("createExecutor", arguments, 1);
  checkOptions("createExecutor", options, executorNames, poolRules("threads"));
  const { threads, ...others } = options ?? {};
  if (threads === 0) return createExecutorFrom(openInProcessParts(others), others);
  const sized = threads === undefined ? others : { ...others, threadsMax: threads };
  return createExecutorFrom(openThreadParts(sized, "threads"), others);
}
