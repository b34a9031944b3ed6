import { createTaskRegistry, type TaskRegistry } from "../../base/task-registry.ts";
import { blockOperator } from "../kernels/feature-block.ts";
import { runKernel } from "../kernels/kernels.ts";

/** Functions of this folder that RDD steps call in tasks. */
export interface TaskTools {
  readonly blockOperator: typeof blockOperator;
  readonly runKernel: typeof runKernel;
}

export const mlTools: TaskRegistry<TaskTools> = createTaskRegistry("tutti.dataset.ml");

export function registerMlTools(): void {
  mlTools.register({ blockOperator, runKernel });
}
