import { blockOperator } from "../kernels/feature-block.ts";
import { runKernel } from "../kernels/kernels.ts";

/** Functions of this folder that RDD steps call in tasks. */
export interface TaskTools {
  readonly blockOperator: typeof blockOperator;
  readonly runKernel: typeof runKernel;
}

/**
 * Functions are sent to workers as text, and a worker on another machine cannot import this file by its path. It has loaded the file with
 * the worker module. So the steps find the functions by a registered symbol on the global object.
 */
export function offerMlTools(): void {
  const tools: TaskTools = { blockOperator, runKernel };
  (globalThis as Record<symbol, unknown>)[Symbol.for("tutti.dataset.ml")] = tools;
}

/** Returns a function that finds the tools in a task. It uses nothing of this file, so that it can travel. */
export function toolFinder(): () => TaskTools {
  return () => (globalThis as Record<symbol, unknown>)[Symbol.for("tutti.dataset.ml")] as TaskTools;
}
