import type { TaskContext, TaskInput, TaskMeter } from "@tutti/runtime";

/** Returns a context whose inputs add their rows to the task's meter, each row once. */
export function withCountedInputs(context: TaskContext): TaskContext {
  const { meter, inputs } = context;
  if (meter === undefined) return context;
  // An input without blocks is an empty array, which readers recognize.
  return { ...context, inputs: inputs.map((input) => (Array.isArray(input) ? input : counted(input, meter))) };
}

function counted(input: TaskInput, meter: TaskMeter): TaskInput {
  let countedBlockCount = 0;
  const count = (block: readonly unknown[], index: number): void => {
    if (index < countedBlockCount) return;
    countedBlockCount += 1;
    meter.addRows(block.length);
  };
  const { keepIndexed } = input;
  return {
    *[Symbol.iterator]() {
      let index = 0;
      for (const block of input) {
        count(block, index++);
        yield block;
      }
    },
    ...(keepIndexed && {
      keepIndexed(bytesPerRow: number) {
        const blocks = keepIndexed(bytesPerRow);
        blocks?.forEach(count);
        return blocks;
      },
    }),
  };
}
